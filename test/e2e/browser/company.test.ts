import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { PageMesh } from '../../support/page/page-mesh.ts'

let mesh: PageMesh

beforeAll(async () => {
  mesh = await PageMesh.start(1)
})
afterEach(() => mesh?.closeTabs())
afterAll(() => mesh?.stop())

test('the first visit declares the environments, and the person on call finds the flag of another team', async () => {
  const page = await mesh.open(0, '/')
  await page.getByRole('button', { name: 'Set up environments' }).click()
  await page.getByRole('button', { name: 'Set up', exact: true }).click()
  await page.getByText('Created staging, production').waitFor()
  await mesh.call(0, 'POST', '/flags?namespace=billing', { key: 'express-pay' })
  await mesh.call(0, 'PATCH', '/flags/express-pay?namespace=billing&environment=production&hold=true', {
    enabled: false,
  })

  await page.keyboard.press('Control+k')
  await page.keyboard.type('express')
  await page.getByRole('option', { name: /express-pay.*billing/ }).click()
  await page.getByRole('heading', { name: 'express-pay' }).waitFor()
  const picker = page.getByLabel('Environment', { exact: true })
  expect(await picker.locator('option').allTextContents()).not.toContain('default')
  await mesh.call(0, 'PUT', '/environments/pr-1?namespace=billing&inherit=true')
  await page.reload()
  await picker.selectOption('default')
  await page.getByRole('switch').click()
  await expect.poll(() => mesh.call(0, 'GET', '/flags/express-pay?namespace=billing')).toMatchObject({ enabled: true })

  const onCall = await mesh.open(0, '/ui/now?namespace=default')
  const creation = onCall.getByRole('listitem').filter({ hasText: /express-pay created/ })
  await creation.waitFor()
  expect(await creation.getByRole('button').count()).toBe(0)
  await onCall.locator('.statusgrid').getByRole('link', { name: 'billing/express-pay' }).click()
  await onCall.getByRole('heading', { name: 'express-pay' }).waitFor()
  expect(new URL(onCall.url()).search).toBe('?namespace=billing&env=production')
})

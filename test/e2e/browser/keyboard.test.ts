import type { Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { PageMesh, phone } from '../../support/page/page-mesh.ts'

let mesh: PageMesh

beforeAll(async () => {
  mesh = await PageMesh.start(1)
  await mesh.importShop()
})
afterEach(() => mesh?.closeTabs())
afterAll(() => mesh?.stop())

/** Returns '' without a focus, because the body contains the text of all elements. */
const focused = (page: Page) =>
  page.evaluate('document.activeElement === document.body ? "" : document.activeElement.textContent') as Promise<string>
const isFocused = (page: Page, text: string) => expect.poll(() => focused(page)).toContain(text)

test('the keyboard alone finds, opens and turns on a flag, and the Back button returns to its row', async () => {
  const page = await mesh.open(0)
  await page.getByLabel('Environment', { exact: true }).selectOption('staging')
  await page.keyboard.press('Tab')
  await page.getByText('Skip to content').waitFor()
  await page.keyboard.press('/')
  await page.keyboard.type('checkout')
  await page.getByRole('row', { name: /dark-mode/ }).waitFor({ state: 'detached' })
  await page.keyboard.press('ArrowDown')
  const first = await focused(page)
  await page.keyboard.press('j')
  await expect.poll(() => focused(page)).not.toBe(first)
  await page.keyboard.press('k')
  await isFocused(page, first)

  // Space on the link of a row turns the flag off in the selected environment.
  const key = (await page.locator('tbody .key').first().textContent()) as string
  await page.keyboard.press('Space')
  await page.getByText(`${key} is off in staging`).waitFor()
  expect(await mesh.call(0, 'GET', `/flags/${key}?environment=staging`)).toMatchObject({ enabled: false })
  await page.keyboard.press('Enter')
  await isFocused(page, key)
  expect(await page.title()).toBe(`${key} · staging · Flags`)

  // `g n` must not run the shortcut `n` of the rollout screen.
  await page.goto(`${mesh.node(0).url}/ui/rollouts/new-checkout`)
  await page.getByRole('heading', { name: 'new-checkout' }).waitFor()
  // Both within a second, even if the page is slow.
  await Promise.all([page.keyboard.press('g'), page.keyboard.press('n')])
  await isFocused(page, 'Recent changes')
  expect(await page.title()).toBe('Recent changes · Flags')
  expect(await page.getByRole('dialog').count()).toBe(0)
  await page.goBack()
  await isFocused(page, 'new-checkout')
  expect(page.faults).toEqual([])
})

test('a dialog that closes as soon as it opens can be opened again', async () => {
  const page = await mesh.open(0)
  await page.evaluate(`new MutationObserver((_, closing) => {
    const dialog = document.querySelector('dialog[open]')
    if (!dialog) return
    closing.disconnect()
    dialog.close()
  }).observe(document.body, { subtree: true, childList: true, attributes: true })`)
  // The page has no shortcut for it until it knows the rights of the user.
  await page.getByRole('button', { name: 'New flag' }).waitFor()
  await page.keyboard.press('c')
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  await expect.poll(() => page.locator('dialog').count()).toBe(0)
  await page.keyboard.press('c')
  await page.getByRole('dialog', { name: 'New flag' }).waitFor()
})

test('C creates a flag while no row is visible, and a closed dialog returns the focus', async () => {
  const page = await mesh.open(0)
  await page.getByLabel('Filter by key').fill('nothing-has-this-name')
  await page.getByText('No flags match').waitFor()
  await page.getByRole('button', { name: 'Clear filters' }).focus()
  await page.keyboard.press('c')
  await page.getByRole('dialog', { name: 'New flag' }).waitFor()
  await page.getByRole('button', { name: /^Cancel/ }).click()
  await isFocused(page, 'Clear filters')
})

test('a phone shows the name of the selected tab', async () => {
  const page = await mesh.open(0, '/ui/flags/new-checkout/experiment', phone)
  const right = () => page.locator('.tabs [aria-current]').evaluate((tab) => tab.getBoundingClientRect().right)
  await expect.poll(right).toBeLessThanOrEqual(390)
})

test('a window at 200 % zoom has every screen, filter and setting', async () => {
  const page = await mesh.open(0, '/', { viewport: { width: 720, height: 450 } })
  await page.getByRole('button', { name: 'Filter', exact: true }).click()
  await page.getByLabel('Owner').selectOption('billing')
  await page.getByRole('row', { name: /dark-mode/ }).waitFor({ state: 'detached' })
  await page.getByRole('banner').getByLabel('Namespace').waitFor()
  await page.getByRole('button', { name: 'More', exact: true }).click()
  const dialog = page.getByRole('dialog', { name: 'More' })
  await dialog.getByRole('button', { name: 'Switch theme' }).waitFor()
  await dialog.getByText('No login required').waitFor()
  // The side bar of a wide window has the same links.
  expect(await dialog.getByRole('link').count()).toBe(await page.locator('nav.side a').count())
  await dialog.getByRole('link', { name: 'Rollouts' }).click()
  await isFocused(page, 'Rollouts')
  expect(await page.getByRole('dialog').count()).toBe(0)
  // Keys wrap, so that flags with the same prefix differ.
  const isCut = '[...document.querySelectorAll("main .key")].some((key) => key.scrollWidth > key.clientWidth + 1)'
  expect(await page.evaluate(isCut)).toBe(false)
})

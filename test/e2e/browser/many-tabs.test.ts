import type { Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { PageMesh } from '../../support/page/page-mesh.ts'

let mesh: PageMesh

beforeAll(async () => {
  mesh = await PageMesh.start(1)
})
afterAll(() => mesh?.stop())

/** Headless browsers report all tabs as visible. */
const hidden = `Object.defineProperty(document, 'hidden', { get: () => window.name !== 'shown' })`
const show = (page: Page) =>
  page.evaluate(`name = 'shown'; dispatchEvent.call(document, new Event('visibilitychange'))`)

test('eight tabs of one browser work, although it opens at most six connections to a node', async () => {
  await mesh.call(0, 'PUT', '/flags/checkout', { enabled: true })
  const context = (await mesh.open(0, '/')).context()
  await context.addInitScript(hidden)
  const pages: Page[] = []
  for (let i = 0; i < 8; i++) {
    const page = await context.newPage()
    await page.goto(`${mesh.node(0).url}/`)
    await page.getByText('checkout').first().waitFor()
    pages.push(page)
  }
  const [first] = pages as [Page]
  const rollout = first.getByText('62%', { exact: true })
  await mesh.call(0, 'POST', '/flags/checkout/rollout', { percentage: 62 })
  expect(await rollout.count()).toBe(0)
  await show(first)
  await rollout.first().waitFor()
})

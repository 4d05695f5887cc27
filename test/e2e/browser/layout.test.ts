import type { Locator, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { accessibilityFaults } from '../../support/page/browser.ts'
import { desktop, PageMesh, phone } from '../../support/page/page-mesh.ts'
import { startReleases } from '../../support/page/releases.ts'

let mesh: PageMesh

beforeAll(async () => {
  mesh = await PageMesh.start(1)
  await mesh.importShop()
  await mesh.call(0, 'PATCH', '/flags/dark-mode', {
    description: 'A description that is too long for a phone. '.repeat(3),
  })
  await startReleases(mesh)
})
afterEach(() => mesh?.closeTabs())
afterAll(() => mesh?.stop())

/** The properties of an element that the tests read. The types of the tests have no DOM. */
interface Measured {
  readonly scrollWidth: number
  readonly clientWidth: number
  readonly scrollHeight: number
  readonly clientHeight: number
  readonly ownerDocument: { readonly defaultView: { getComputedStyle(element: unknown): Record<string, string> } }
}

const styleOf = (locator: Locator, name: string) =>
  locator.evaluate((one: Measured, name) => one.ownerDocument.defaultView.getComputedStyle(one)[name], name)
const isCut = (locator: Locator) =>
  locator.evaluate((one: Measured) => one.scrollWidth > one.clientWidth || one.scrollHeight > one.clientHeight + 1)
const boxOf = async (locator: Locator) => (await locator.boundingBox()) ?? { x: 0, y: 0, width: 0, height: 0 }
const transparent = 'rgba(0, 0, 0, 0)'

async function checkAccessibility(page: Page): Promise<void> {
  await page.emulateMedia({ colorScheme: 'light' })
  expect(await accessibilityFaults(page)).toEqual([])
  await page.emulateMedia({ colorScheme: 'dark' })
  expect(await accessibilityFaults(page, ['color-contrast'])).toEqual([])
}

for (const [name, look] of Object.entries({ desktop, phone }))
  test(`a ${name} shows what a guard has stopped and why, and the dialog that resumes it`, async () => {
    const page = await mesh.open(0, '/ui/rollouts?env=production', look)
    await page.getByText(/^A guard turned off express-pay, .*payment-failed rate: .*% with on/).waitFor()
    await page.getByText(/^error: No regression among/).waitFor()
    expect(await isCut(page.getByText('Stopped at 25%').locator('..'))).toBe(false)
    expect(await isCut(page.locator('td.action').first())).toBe(false)
    await checkAccessibility(page)
    await page.getByRole('button', { name: 'Resume…' }).click()
    await page.getByText('Turn off if payment-failed events increase').waitFor()
    expect(await page.getByRole('dialog').evaluate((one: Measured) => one.scrollWidth - one.clientWidth)).toBe(0)
    await checkAccessibility(page)
    expect(page.faults).toEqual([])
  })

test('a dialog that opens in a row does not inherit the alignment of its cell', async () => {
  const page = await mesh.open(0, '/ui/rollouts?env=production')
  await page
    .getByRole('row', { name: /wishlist-share/ })
    .getByRole('button', { name: 'Release…' })
    .click()
  expect(await styleOf(page.getByRole('dialog'), 'textAlign')).toBe('start')
})

test('the screen of a stopped rollout has its guards, and a history whose buttons leave the width to the text', async () => {
  const page = await mesh.open(0, '/ui/rollouts/express-pay?env=production')
  await page.getByText('Turn off if payment-failed events increase', { exact: true }).waitFor()
  const entry = page.locator('.event').first()
  const [text, button] = [await boxOf(entry.locator('.about')), await boxOf(entry.getByRole('button'))]
  expect(button.y).toBeGreaterThanOrEqual(text.y + text.height)
  await checkAccessibility(page)
})

test('the list shows whole authors and rules, and a phone ends a description with an ellipsis', async () => {
  const page = await mesh.open(0, '/?env=production')
  const row = page.getByRole('row', { name: /new-checkout/ })
  expect(await row.locator('.changed').innerText()).toMatch(/(ago|now)\sby anonymous$/)
  expect(await isCut(row.locator('.changed > span'))).toBe(false)
  expect(await isCut(row.getByText('2 rules, then 50%'))).toBe(false)
  // Production is not protected.
  expect(await page.locator('.envbadge svg').count()).toBe(0)

  await page.setViewportSize({ width: 390, height: 844 })
  const description = page.getByText('A description that is too long')
  const [text, cell] = [await boxOf(description), await boxOf(page.locator('td', { has: description }))]
  expect([text.x + text.width <= cell.x + cell.width, await styleOf(description, 'textOverflow')]).toEqual([
    true,
    'ellipsis',
  ])
})

test('a segment explains its conditions above buttons with a border', async () => {
  const page = await mesh.open(0, '/ui/segments')
  await page.getByRole('button', { name: 'New segment' }).click()
  const text = await boxOf(page.getByText('Without a condition, only the included users are members.'))
  const button = page.getByRole('button', { name: 'Add condition' })
  expect([(await boxOf(button)).x, (await styleOf(button, 'borderTopColor')) === transparent]).toEqual([text.x, false])
})

test('a stale flag has its own button, and the most space for what blocks it', async () => {
  const page = await mesh.open(0, '/ui/stale')
  await page.getByRole('link', { name: 'holiday-banner' }).waitFor()
  expect(await page.getByRole('button', { name: 'Delete holiday-banner' }).count()).toBe(0)
  // Deletion is offered only after a week of observation.
  await page.route(/reports\/stale/, async (route) => {
    const report = await (await route.fetch()).text()
    await route.fulfill({ json: JSON.parse(report.replaceAll('"removable":false', '"removable":true')) })
  })
  await page.reload()
  await page.getByRole('button', { name: 'Delete holiday-banner' }).click()
  const widths = await Promise.all((await page.locator('.stale th').all()).map(async (one) => (await boxOf(one)).width))
  expect((await boxOf(page.locator('th', { hasText: 'Blocked by' }))).width).toBe(Math.max(...widths))
  await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
  await page.getByRole('button', { name: 'Delete holiday-banner' }).waitFor({ state: 'detached' })
  await page.getByText('Release finished').first().waitFor()
})

test('the screen of a flag has a styled confirmation, fields of one width, and JSON with colors', async () => {
  const page = await mesh.open(0, '/ui/flags/tax-service/experiment?env=production')
  await page.getByRole('button', { name: 'Kill switch' }).click()
  await page.getByRole('button', { name: /^Turn off in/ }).click()
  expect(await styleOf(page.getByText('In effect on 1 of 1 node'), 'backgroundColor')).not.toBe(transparent)
  const fields = await page.locator('form.experiment .input').all()
  expect(new Set(await Promise.all(fields.map(async (one) => Math.round((await boxOf(one)).width)))).size).toBe(1)

  await page.getByRole('link', { name: 'JSON' }).click()
  const colors = await Promise.all(
    ['name', 'string', 'literal'].map((kind) => styleOf(page.locator(`.jsoneditor .${kind}`).first(), 'color')),
  )
  expect(new Set(colors).size).toBe(3)
  // The text area must wrap as its colored copy does.
  const editor = page.getByLabel('Flag definition')
  await editor.fill(`{"description": "${'long text '.repeat(60)}"${'\n'.repeat(30)}}`)
  expect([await isCut(editor), await page.locator('.jsoneditor > div > div').count()]).toEqual([false, 31])
})

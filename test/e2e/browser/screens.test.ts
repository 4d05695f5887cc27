import type { Page, Request } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { untilTrue } from '../../support/cluster/until.ts'
import { accessibilityFaults } from '../../support/page/browser.ts'
import { PageMesh, phone } from '../../support/page/page-mesh.ts'
import { manyFlags } from '../../support/page/shop.ts'

const adminKey = 'an-admin-key-for-the-tests'
let mesh: PageMesh

beforeAll(async () => {
  mesh = await PageMesh.start(1)
  await mesh.importShop()
})
afterEach(() => mesh?.closeTabs())
afterAll(() => mesh?.stop())

const screens = [
  '/',
  '/ui/flags/new-checkout',
  '/ui/flags/new-checkout/try',
  '/ui/flags/new-checkout/use',
  '/ui/flags/new-checkout/history',
  '/ui/flags/new-checkout/experiment',
  '/ui/flags/new-checkout/usage',
  '/ui/flags/new-checkout/json',
  '/ui/user?user=user-1',
  '/ui/rollouts',
  '/ui/rollouts/new-checkout',
  '/ui/now',
  '/ui/mesh',
  '/ui/environments',
  '/ui/segments',
  '/ui/segments/beta-testers',
  '/ui/stale',
  '/ui/conflicts',
  '/ui/proposals',
  '/ui/audit',
  '/ui/keys',
  '/ui/people',
  '/ui/webhooks',
  '/ui/import',
]

/** Waits until the screen has loaded all data, and opens all of its forms. */
async function unfold(page: Page): Promise<void> {
  await page.locator('h1, .empty').first().waitFor()
  await page.locator('[aria-busy=true]').first().waitFor({ state: 'detached' })
  await page.evaluate('for (const part of document.querySelectorAll("details")) part.open = true')
}

const connected = (page: Page) => page.getByText('1 of 1 nodes in sync').waitFor({ state: 'attached' })

/** Opens a screen as a link does, which takes a fraction of the processor time of a reload. */
async function navigate(page: Page, path: string): Promise<void> {
  const requests = new Set<Request>()
  const add = (request: Request) => requests.add(request)
  const remove = (request: Request) => requests.delete(request)
  page.on('request', add).on('requestfinished', remove).on('requestfailed', remove)
  // The page renders the screen before the first frame, and sends its requests before the second one.
  await page.evaluate(`new Promise((resolve) => {
    history.pushState(null, '', ${JSON.stringify(path)})
    dispatchEvent(new PopStateEvent('popstate'))
    requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(resolve)))
  })`)
  await untilTrue(`${path} has its answers`, () => requests.size === 0)
  page.off('request', add).off('requestfinished', remove).off('requestfailed', remove)
}

test('axe finds no fault on any screen of a small laptop, in light and dark mode', async () => {
  const page = await mesh.open(0, '/', { viewport: { width: 1280, height: 800 } })
  await connected(page)
  const cut = `[...document.querySelectorAll('th, td:has(> .badge:only-child)')]
    .filter((cell) => cell.scrollWidth > cell.clientWidth && !cell.querySelector('.sr'))
    .map((cell) => cell.textContent)`
  for (const path of screens) {
    await navigate(page, path)
    await unfold(page)
    // Column headings and badges are shown in full.
    expect([path, await page.evaluate(cut)]).toEqual([path, []])
    await page.emulateMedia({ colorScheme: 'light' })
    expect([path, await accessibilityFaults(page)]).toEqual([path, []])
    await page.emulateMedia({ colorScheme: 'dark' })
    expect([path, 'dark', await accessibilityFaults(page, ['color-contrast'])]).toEqual([path, 'dark', []])
  }
  expect(page.faults).toEqual([])
})

test('a phone shows every screen without scrolling sideways', async () => {
  const page = await mesh.open(0, '/', phone)
  for (const path of screens) {
    // Each screen must also work as the first one of a tab, when the page has no data yet.
    await page.goto(mesh.node(0).url + path)
    await unfold(page)
    const widths =
      '[document.documentElement, document.querySelector("main")].map((one) => one.scrollWidth - one.clientWidth)'
    expect([path, await page.evaluate(widths)]).toEqual([path, [0, 0]])
    expect([path, await accessibilityFaults(page)]).toEqual([path, []])
  }
  expect(page.faults).toEqual([])
})

test('a phone shows dialogs without scrolling sideways', async () => {
  const page = await mesh.open(0, '/', phone)
  await connected(page)
  const check = async (path: string, button?: string) => {
    // The page reads the environment from the URL only when it loads.
    await (path.includes('env=') ? page.goto(mesh.node(0).url + path) : navigate(page, path))
    if (button !== undefined) await page.getByRole('button', { name: button }).first().click()
    const hidden = await page.getByRole('dialog').evaluate((dialog) => dialog.scrollWidth - dialog.clientWidth)
    expect([path, hidden]).toEqual([path, 0])
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
  }
  await check('/ui/flags/new-checkout', 'Schedule a change')
  await check('/', 'New flag')
  await check('/ui/environments', 'New environment')
  await check('/ui/keys', 'Create API key')
  await check('/ui/webhooks', 'New webhook')
  await check('/ui/flags/new-checkout/experiment?env=staging', 'Add guard')
})

test('a phone shows New flag in the first line, and the other actions in a menu', async () => {
  const page = await mesh.open(0, '/', phone)
  const top = async (name: string) => Math.round((await page.getByRole('button', { name }).boundingBox())?.y ?? -1)
  await page.getByRole('button', { name: 'New flag' }).waitFor()
  expect(await top('New flag')).toBe(await top('More actions'))
  await page.getByRole('button', { name: 'More actions' }).click()
  await page.getByRole('button', { name: 'Deleted flags' }).click()
  await page.getByText('No deleted flags in the audit log.').waitFor()
})

test('a screen without content has its buttons side by side', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'deleted' })
  await mesh.call(0, 'DELETE', '/flags/deleted')
  const page = await mesh.open(0, '/ui/flags/deleted')
  await page.getByRole('button', { name: 'Restore' }).waitFor()
  const [first, second] = await Promise.all(
    ['All flags', 'Restore'].map((name) => page.getByRole('button', { name }).boundingBox()),
  )
  expect([second?.y, (second?.x ?? 0) - (first?.x ?? 0) - (first?.width ?? 0)]).toEqual([first?.y, 8])
})

test('a heading that the page focuses after a keyboard action has no frame', async () => {
  const page = await mesh.open(0, '/ui/flags')
  await page.getByRole('link', { name: 'new-checkout' }).focus()
  await page.keyboard.press('Enter')
  await page.locator('h1:focus').waitFor()
  expect(await page.evaluate('getComputedStyle(document.activeElement).boxShadow')).toBe('none')
})

test('10,000 flags make no longer table than what is seen of it', async () => {
  await mesh.call(0, 'POST', '/import?namespace=many', manyFlags(10_000))
  const page = await mesh.open(0)
  await page.getByLabel('Namespace').selectOption('many')
  await page.getByText('10,000 flags').waitFor()
  await page.getByRole('button', { name: /^Flag/ }).click()
  await page.getByText('team-0.feature-0', { exact: true }).waitFor()
  await page.locator('main').evaluate((main) => main.scrollTo(0, main.scrollHeight))
  await page.getByText('team-9.feature-9969').waitFor()
  expect(await page.locator('tbody tr').count()).toBeLessThan(80)
})

async function login(page: Page, key: string): Promise<void> {
  await page.getByLabel('API key').fill(key)
  await page.getByRole('button', { name: 'Log in' }).click()
}

test('whoever has a key for one namespace sees only that, until the key is revoked', async () => {
  const keyed = await PageMesh.start(1, adminKey)
  try {
    await keyed.call(0, 'POST', '/flags?namespace=web', { key: 'dark-mode' })
    await keyed.call(0, 'POST', '/flags?namespace=billing', { key: 'tax-service' })
    const admin = await keyed.open(0)
    await login(admin, adminKey)
    await admin.getByRole('link', { name: 'API keys' }).click()
    await admin.getByRole('button', { name: 'Create API key' }).click()
    await admin.getByLabel('Name', { exact: true }).fill('reader')
    await admin.getByLabel('Role').selectOption('read')
    await admin.getByLabel('Namespaces').fill('web')
    await admin.getByRole('dialog').getByRole('button', { name: 'Create API key' }).click()
    const secret = await admin.getByRole('textbox', { name: 'API key created' }).inputValue()
    // Esc must not lose a secret that the user has not copied.
    await admin.keyboard.press('Escape')
    await admin.getByRole('dialog', { name: 'Close without copying?' }).getByRole('button', { name: 'Back' }).click()
    await admin.getByRole('button', { name: 'I saved it' }).click()

    const page = await keyed.open(0)
    await login(page, 'wrong')
    await page.getByText('Invalid API key').waitFor()
    expect(await accessibilityFaults(page)).toEqual([])
    await login(page, secret)
    await page.getByRole('link', { name: 'dark-mode' }).waitFor()
    expect(await page.getByLabel('Namespace').locator('option').allTextContents()).toEqual(['web'])
    expect(await page.getByRole('link', { name: 'API keys' }).count()).toBe(0)
    expect(await page.getByRole('button', { name: 'New flag' }).count()).toBe(0)
    expect(await page.getByRole('switch').first().getAttribute('aria-disabled')).toBe('true')

    await page.getByRole('button', { name: 'reader' }).click()
    await page.getByText('read', { exact: true }).waitFor()
    await page.getByRole('button', { name: 'Log out' }).click()
    await login(page, secret)
    await page.getByRole('link', { name: 'dark-mode' }).waitFor()

    await admin.getByRole('button', { name: 'Revoke reader' }).click()
    await admin.getByRole('dialog').getByRole('button', { name: 'Revoke' }).click()
    await page.getByText('Log in with an API key').waitFor()
  } finally {
    await keyed.stop()
  }
})

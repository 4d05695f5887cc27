import { globSync, statSync } from 'node:fs'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { FlagsClient } from '../../../src/sdk/client.ts'
import { accessibilityFaults } from '../../support/page/browser.ts'
import { desktop, PageMesh, type Tab } from '../../support/page/page-mesh.ts'

const adminKey = 'an-admin-key-for-tests'
const [tester, customer] = [{ targetingKey: 'tester' }, { targetingKey: 'customer' }]
const only = (condition: object) => ({
  enabled: true,
  rules: [{ if: condition, serve: { variation: 'on' } }],
  fallthrough: { variation: 'off' },
})
const flags = [
  ...['launch', 'preview', 'invite', 'billing'].map((key) => ({ key })),
  { key: 'beta-launch', environments: { production: only({ segment: 'beta' }) } },
  { key: 'reports', environments: { production: only({ attribute: 'company', op: 'in', values: ['acme'] }) } },
  ...['pay', 'search'].map((key) => ({ key, environments: { development: { enabled: true } } })),
]

let mesh: PageMesh
let production: FlagsClient

beforeAll(async () => {
  mesh = await PageMesh.start(1, adminKey)
  await mesh.call(0, 'POST', '/init', { environments: ['development', 'staging', 'production'] })
  await mesh.call(0, 'POST', '/import', { flags, segments: [{ key: 'beta', included: ['tester'] }] })
  production = await FlagsClient.connect({ urls: [mesh.node(0).url], apiKey: adminKey, environment: 'production' })
})
afterEach(() => mesh?.closeTabs())
afterAll(async () => {
  await production?.close()
  await mesh?.stop()
})

async function logIn(path: string, key = adminKey): Promise<Tab> {
  const page = await mesh.open(0, path, { ...desktop, timezoneId: 'UTC' })
  await page.getByLabel('API key').fill(key)
  await press(page, 'Log in')
  return page
}

function evaluateAt(key: string, nowMs: number, users = [tester, customer, {}]): boolean[] {
  vi.setSystemTime(nowMs)
  const results = users.map((user) => production.isEnabled(key, user))
  vi.useRealTimers()
  return results
}

const press = (page: Tab, name: string | RegExp) => page.getByRole('button', { name }).last().click()
const follow = (page: Tab, name: string) => page.getByRole('link', { name, exact: true }).first().click()
const expectServed = (key: string, toTester: boolean, toCustomer: boolean) =>
  expect.poll(() => [tester, customer].map((user) => production.isEnabled(key, user))).toEqual([toTester, toCustomer])

test.each([
  ['launch', false],
  ['beta-launch', true],
])('%s reaches everyone at the scheduled time, and no sooner', async (key, hasBeta) => {
  const page = await logIn(`/ui/flags/${key}?env=production`)
  await press(page, 'Schedule a change')
  const atMs = Date.parse(`${await page.getByLabel('When').inputValue()}Z`)
  expect(await accessibilityFaults(page)).toEqual([])
  await press(page, /^Schedule$/)
  await page.getByText(`Scheduled a change to ${key}`).waitFor()
  await follow(page, 'Rollouts')
  await page.getByRole('row', { name: new RegExp(`^${key} .*everyone`) }).waitFor()

  await expect.poll(() => evaluateAt(key, atMs + 10_000)).toEqual([true, true, true])
  expect(evaluateAt(key, atMs - 10_000)).toEqual([hasBeta, false, false])
  expect((await mesh.call(0, 'GET', '/status')).releases).toContainEqual(expect.objectContaining({ key }))
})

test.each([
  ['rule, schedule', [true, false]],
  ['schedule, narrow', [true, false]],
  ['schedule, early', [true, true]],
  ['schedule, exclusion', [false, true]],
  ['rule, schedule, schedule', [true, false]],
])('a launch reaches the intended users at the last date after: %s', async (steps, expected) => {
  const key = steps.replaceAll(', ', '-')
  await mesh.call(0, 'POST', '/flags', { key })
  const page = await logIn(`/ui/flags/${key}?env=production`)
  const readVersion = async () => (await mesh.call(0, 'GET', `/flags/${key}`)).version
  let atMs = 0
  for (const step of steps.split(', ')) {
    const version = await readVersion()
    if (step === 'schedule') {
      await press(page, 'Schedule a change')
      atMs = Date.parse(`${await page.getByLabel('When').inputValue()}Z`)
      await press(page, /^Schedule$/)
    } else {
      await press(page, 'Add rule')
      await press(page, 'Add segment')
      await page.getByLabel('In segment').fill('beta')
      await page.keyboard.press('Tab')
      if (step === 'exclusion') await page.getByLabel('Serve').first().selectOption('off')
      if (step === 'narrow') await press(page, 'Launch only to these users')
      if (step === 'early') await press(page, 'These users now')
      await press(page, /^Save .*production/)
    }
    await expect.poll(readVersion).not.toBe(version)
    await page.getByRole('button', { name: 'Discard' }).waitFor({ state: 'detached' })
  }
  await production.refresh()
  await expect.poll(() => evaluateAt(key, atMs + 10_000, [tester, customer])).toEqual(expected)
  expect(evaluateAt(key, atMs - 10_000, [tester, customer])).toEqual([steps.endsWith('early'), false])
})

test('a rule for a segment reaches its members, whatever the user has left blank', async () => {
  const page = await logIn('/ui/flags/preview?env=production')
  await press(page, 'Add rule')
  expect(await page.getByLabel('Attribute').inputValue()).toBe('')
  await press(page, 'Add segment')
  await page.getByLabel('In segment').fill('beta')
  await press(page, 'Add condition')
  await press(page, 'Add rule')
  await page.getByRole('switch').click()
  await press(page, 'Save and turn on in production')
  await expectServed('preview', true, false)
})

test('an individual target reaches only that user', async () => {
  const page = await logIn('/ui/flags/invite?env=production')
  await press(page, 'Add individual target')
  await page.getByRole('textbox', { name: 'Value' }).fill('customer')
  await page.getByRole('switch').click()
  await press(page, 'Save and turn on in production')
  await expectServed('invite', false, true)
})

test('support is asked for the company, and then sees what the application serves', async () => {
  const { secret } = await mesh.call(0, 'POST', '/keys', { name: 'support', role: 'read' })
  const page = await logIn('/', String(secret))
  await page.waitForURL(/env=production/)
  await follow(page, 'User')
  await page.getByLabel('User key').fill('customer')
  await press(page, 'Show flags')
  await page.getByLabel('Filter by flag').fill('reports')
  await page.getByRole('row', { name: /^reports Depends on company/ }).waitFor()
  expect(await accessibilityFaults(page)).toEqual([])
  await page.getByLabel('company', { exact: true }).fill('acme')
  await press(page, 'Update answers')
  await page.getByRole('row', { name: /^reports on Rule 1/ }).waitFor()
  expect(production.isEnabled('reports', { ...customer, company: 'acme' })).toBe(true)

  await page.getByLabel('User key').fill('another-customer')
  await press(page, 'Show flags')
  await page.getByRole('row', { name: /^reports Depends on company/ }).waitFor()
})

test('a visit to the User page does not leave an editor in production', async () => {
  const page = await logIn('/')
  await page.waitForURL(/env=development/)
  await follow(page, 'User')
  await page.waitForURL(/user\?env=production/)
  await follow(page, 'Rollouts')
  await page.waitForURL(/rollouts\?env=development/)
})

test("a new tab leads from what reached production to production's kill switch", async () => {
  await mesh.call(0, 'PATCH', '/flags/pay?environment=production&reason=go-live', { enabled: true })
  await mesh.call(0, 'PATCH', '/flags/pay?environment=staging&reason=rehearsal', { enabled: true })
  await expectServed('pay', true, true)
  const page = await logIn('/')
  await page.waitForURL(/env=development/)
  await follow(page, 'Recent changes')
  await page.getByText('go-live').waitFor()
  expect(await page.getByText('rehearsal').count()).toBe(0)
  await follow(page, 'pay')
  await press(page, 'Kill switch in production')
  await press(page, 'Turn off in production')
  await expectServed('pay', false, false)
  await follow(page, 'Recent changes')
  await press(page, 'Turn back on')
  await page
    .getByRole('dialog')
    .getByRole('button', { name: /^Turn on/ })
    .click()
  await expectServed('pay', true, true)
})

test("development's kill switch offers production while the flag is on there", async () => {
  await mesh.call(0, 'PATCH', '/flags/search?environment=production', { enabled: true })
  await expectServed('search', true, true)
  const page = await logIn('/ui/flags/search')
  await press(page, 'Kill switch in development')
  await press(page, 'Switch to production')
  await press(page, 'Turn off in production')
  await expectServed('search', false, false)
})

test('a new text flag serves its first variation, and says so', async () => {
  const page = await logIn('/')
  await press(page, 'New flag')
  await page.getByRole('dialog').getByLabel('Key').fill('headline')
  await page.getByLabel('Type').selectOption('Text')
  for (const [index, text] of ['control', 'treatment'].entries())
    for (const name of ['Variation', 'Value']) await page.getByRole('textbox', { name }).nth(index).fill(text)
  await press(page, 'Create flag')
  await page.getByRole('button', { name: 'production Off, serving control' }).waitFor()
  await expect.poll(() => production.evaluate('headline', customer).value).toBe('control')
})

test('a release by company gives colleagues the same result', async () => {
  const page = await logIn('/ui/flags/billing?env=production')
  await press(page, 'Release…')
  await page.getByLabel('Split by attribute').fill('company')
  await press(page, 'Start release')
  const companies = Array.from({ length: 1_000 }, (_, index) => `company-${index}`)
  const listServed = (user: object) =>
    companies.filter((company) => production.isEnabled('billing', { ...user, company }))
  await expect.poll(() => listServed(tester).length).toBeGreaterThan(0)
  expect(listServed(customer)).toEqual(listServed(tester))
  expect(listServed(tester).length).toBeLessThan(companies.length)
})

test('a launch can be scheduled after a switch-off, but not after the kill switch', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'retry', environments: { production: { enabled: true } } })
  await mesh.call(0, 'PATCH', '/flags/retry?environment=production', { enabled: false })
  const page = await logIn('/ui/flags/retry?env=production')
  await press(page, 'Schedule a change')
  await press(page, /^Schedule$/)
  await page
    .locator('.tile.selected')
    .getByText(/on from/)
    .waitFor()
  await mesh.call(0, 'PATCH', '/flags/retry?environment=production&hold=true', { enabled: false })
  await press(page, 'Schedule a change')
  await page.getByText('A schedule cannot override the kill switch').waitFor()
  expect(await page.getByRole('button', { name: /^Schedule$/ }).isDisabled()).toBe(true)
  await expectServed('retry', false, false)
})

test('one click saves a segment while its list of users still has the focus', async () => {
  await mesh.call(0, 'POST', '/segments', { key: 'pilots', included: ['tester'] })
  await mesh.call(0, 'POST', '/flags', { key: 'pilot', environments: { production: only({ segment: 'pilots' }) } })
  const page = await logIn('/ui/segments/pilots?env=production')
  await page.getByLabel('Included users').fill('tester, customer')
  await page.getByRole('button', { name: 'Save segment' }).hover()
  await page.mouse.down()
  await page.getByText('User customer gains the feature').waitFor()
  await page.mouse.up()
  await expectServed('pilot', true, true)
})

test('the first download stays under 70 kB, and is enough to turn a flag off', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'urgent', environments: { production: { enabled: true } } })
  await expectServed('urgent', true, true)
  const page = await logIn('/')
  await page.waitForURL(/env=development/)
  await page.route('**/later-*.js', () => {})
  await page.reload()
  await page.getByRole('switch', { name: /urgent.*production/ }).click()
  await expectServed('urgent', false, false)
  const files = globSync(`${import.meta.dirname}/../../../dist/dashboard/assets/first-*.br`)
  expect(files).toHaveLength(2)
  expect(files.reduce((bytes, file) => bytes + statSync(file).size, 0)).toBeLessThan(70_000)
})

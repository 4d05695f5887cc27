import type { Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest'
import { accessibilityFaults } from '../../support/page/browser.ts'
import { desktop, PageMesh, phone } from '../../support/page/page-mesh.ts'

let mesh: PageMesh

beforeAll(async () => {
  mesh = await PageMesh.start(3)
})
beforeEach(() => mesh?.importShop())
afterEach(() => mesh?.closeTabs())
afterAll(() => mesh?.stop())

const onAllDisks = (page: Page) => page.getByText(/Saved on 3 nodes/).first()

test('a user creates a flag, rolls it out, and sees when it is on every disk', async () => {
  const page = await mesh.open(0, '/?env=production')
  await page.getByRole('button', { name: 'New flag' }).click()
  await page.getByRole('dialog').getByLabel('Key').fill('quick-search')
  await page.getByRole('button', { name: 'Create flag' }).click()
  await page.getByRole('heading', { name: 'quick-search' }).waitFor()
  // An edit while the switch request is still pending must not conflict with it.
  const edited = Promise.withResolvers<void>()
  await page.route(/\/flags\/quick-search\?/, (route) => edited.promise.then(() => route.continue()))
  await page.getByRole('switch').click()
  await page.getByRole('button', { name: 'Turn on' }).click()
  await page.getByRole('button', { name: 'Roll out to a percentage' }).click()
  await page.getByRole('slider').fill('40')
  edited.resolve()
  await page.getByText(/Everyone gets 40% on/).waitFor()
  await page.getByLabel('Reason').fill('first step')
  await page.getByRole('button', { name: 'Save to production' }).click()
  await page.getByRole('button', { name: 'Discard' }).waitFor({ state: 'detached' })
  await onAllDisks(page).waitFor()
  const flag = await mesh.call(1, 'GET', '/flags/quick-search?environment=production')
  expect(flag).toMatchObject({
    enabled: true,
    fallthrough: { rollout: { weights: [{ variation: 'on', weight: 4_000 }, { weight: 6_000 }] } },
  })
  await page.getByRole('link', { name: 'History' }).click()
  await page.getByText('“first step”').waitFor()
})

test('the tab keeps its icon after a navigation', async () => {
  const page = await mesh.open(0, '/')
  await page.getByRole('link', { name: 'Recent changes' }).click()
  await page.getByRole('heading', { name: 'Recent changes' }).waitFor()
  const typeOfIcon = `fetch(document.querySelector('link[rel=icon]').href).then((r) => r.headers.get('content-type'))`
  expect(await page.evaluate(typeOfIcon)).toBe('image/svg+xml')
})

test('a change at another node is seen without a reload, and rows stay where they are', async () => {
  const page = await mesh.open(0, '/?env=production')
  const row = page.getByRole('row', { name: /^Select tax-service/ })
  await row.getByText('5%', { exact: true }).waitFor()
  const before = await page.locator('tbody .key').allTextContents()
  await mesh.call(2, 'POST', '/flags/tax-service/rollout?environment=production', { percentage: 62 })
  await row.getByText('62%').waitFor()
  expect(await page.locator('tbody .key').allTextContents()).toEqual(before)
  await page.getByRole('button', { name: '1 updated. Refresh' }).click()
  expect(await page.locator('tbody .key').first().textContent()).toBe('tax-service')
})

test('two users who edit the same flag keep their changes', async () => {
  const [one, two] = [
    await mesh.open(0, '/ui/flags/new-checkout?env=production'),
    await mesh.open(1, '/ui/flags/new-checkout?env=production'),
  ]
  await one.getByRole('slider').fill('60')
  await two.getByRole('button', { name: /^1 If country/ }).click()
  await two.getByRole('button', { name: 'Remove rule' }).click()
  await two.getByRole('button', { name: 'Save to production' }).click()
  await onAllDisks(two).waitFor()
  await one.getByText('Newer version available').waitFor()
  await one.getByRole('button', { name: 'Save to production' }).click()
  const dialog = one.getByRole('dialog', { name: /changed this flag while you were editing$/ })
  await dialog.getByText('if country is one of "DE", "AT", "CH" and plan is "pro", serve on').waitFor()
  expect(await accessibilityFaults(one)).toEqual([])
  await dialog.getByRole('button', { name: 'Merge changes' }).click()
  await one.getByRole('button', { name: 'Save to production' }).click()
  await onAllDisks(one).waitFor()
  const { rules, fallthrough } = await mesh.call(2, 'GET', '/flags/new-checkout?environment=production')
  expect(rules).toHaveLength(1)
  expect(fallthrough).toMatchObject({ rollout: { weights: [{ weight: 6_000 }, { weight: 4_000 }] } })
})

test('recent changes on a phone show the author, and can be reverted with one tap', async () => {
  await mesh.call(1, 'PATCH', '/flags/dark-mode?environment=production&reason=timeouts', { enabled: false })
  const page = await mesh.open(0, '/ui/now', phone)
  const change = page.getByRole('listitem').filter({ hasText: 'dark-mode' }).first()
  await change.getByText('“timeouts”').waitFor()
  await change.getByRole('button', { name: 'Undo' }).tap()
  await page.getByText('Change undone: dark-mode').waitFor()
  // The response waits at most a second for the other nodes.
  await expect
    .poll(() => mesh.call(2, 'GET', '/flags/dark-mode?environment=production'))
    .toMatchObject({ enabled: true })
  expect(await page.evaluate('document.querySelector("main").scrollWidth <= innerWidth')).toBe(true)
})

test('texts from users are never interpreted as HTML', async () => {
  const script = '<img src=x onerror="document.title=1"><script>document.title=2</script>'
  const key = 'ключ'.repeat(16)
  const rule = { id: script, if: { attribute: script, op: 'eq', values: [script] }, serve: { variation: 'on' } }
  await mesh.call(0, 'POST', `/flags?reason=${encodeURIComponent(script)}`, {
    key,
    name: script,
    description: script,
    owner: script,
    tags: [script],
    rules: [rule],
  })
  const page = await mesh.open(0)
  for (const path of ['/', `/ui/flags/${encodeURIComponent(key)}`, '/ui/now', '/ui/audit']) {
    await page.goto(mesh.node(0).url + path)
    await page.getByText(key).first().waitFor()
    expect(await page.title()).toMatch(/Flags$/)
    expect(await page.locator('img, main script').count()).toBe(0)
  }
  expect(page.faults).toEqual([])
})

test('invalid JSON and 10,000 rules are rejected with a message, and the page continues to work', async () => {
  const page = await mesh.open(0, '/ui/flags/new-checkout/json?env=production')
  const field = page.getByLabel('Flag definition')
  await field.fill('{"rules": 5, "variations": null}')
  await page.locator('.savebar .bad-t').waitFor()
  await page.getByRole('link', { name: 'Targeting' }).click()
  await page.getByText('Something went wrong').waitFor()
  await page.getByRole('link', { name: 'JSON' }).click()
  const rule = { if: { attribute: 'country', op: 'in', values: ['DE'] }, serve: { variation: 'on' } }
  await field.fill(JSON.stringify({ variations: { on: true, off: false }, rules: Array(10_000).fill(rule) }))
  await page.getByRole('button', { name: 'Review' }).click()
  await page
    .getByText(/^Rule 1001: /)
    .first()
    .waitFor()
  expect(await page.getByRole('button', { name: /^Save to/ }).isDisabled()).toBe(true)
  await page.getByRole('button', { name: 'Discard' }).click()
  await page.getByRole('link', { name: 'Targeting' }).click()
  await page.getByText('beta-testers').waitFor()
})

test('a scheduled rollout can be paused, and moved to its next step', async () => {
  const share = (weight: number) => [
    { variation: 'on', weight },
    { variation: 'off', weight: 10_000 - weight },
  ]
  const later = (hours: number) => new Date(Date.now() + hours * 3_600_000).toISOString()
  const schedule = [
    { at: later(1), weights: share(5_000) },
    { at: later(2), weights: share(10_000) },
  ]
  const fallthrough = { rollout: { weights: share(1_000), schedule } }
  await mesh.call(1, 'PATCH', '/flags/tax-service?environment=production', { fallthrough })
  const page = await mesh.open(0, '/ui/rollouts?env=production')
  const row = page.getByRole('row', { name: /^tax-service/ })
  await row.getByRole('button', { name: 'Next step' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Next step' }).click()
  await page.getByText('tax-service is at 50%').waitFor()
  await row.getByRole('link', { name: 'tax-service' }).click()
  await page.getByText('next: 100%').waitFor()
  await page.keyboard.press('p')
  await page.getByText('next: 100%').waitFor({ state: 'detached' })
  await page.getByText('“paused”').waitFor()
  const stored = async () => (await mesh.call(2, 'GET', '/flags/tax-service?environment=production')).fallthrough
  await expect.poll(stored).toEqual({ rollout: { weights: share(5_000) } })
})

test('a new user finds the last author of a flag, and the reason for a current and a past result', async () => {
  const before = new Date().toISOString().slice(0, -1)
  const overrides = { targetingKey: { 'user-7': 'on' } }
  await mesh.call(1, 'PATCH', '/flags/new-checkout?environment=production&reason=he%20complained', { overrides })
  const page = await mesh.open(0, '/?env=production', { ...desktop, timezoneId: 'UTC' })
  await page.getByRole('link', { name: 'new-checkout' }).waitFor()
  await page.keyboard.press('Control+k')
  await page.keyboard.type('one-page')
  await page.getByRole('option', { name: 'new-checkout' }).waitFor()
  await page.keyboard.press('Enter')
  await page.getByRole('link', { name: 'History' }).click()
  await page.getByText('anonymous, “he complained”').waitFor()
  await page.getByRole('link', { name: 'Playground' }).click()
  await page.getByLabel('User key').fill('user-7')
  await page.getByRole('button', { name: 'Evaluate' }).click()
  await page.getByText('user-7 gets the variation on').waitFor()
  await page.getByLabel('Date and time').fill(before)
  await page.getByRole('button', { name: 'Evaluate' }).click()
  await page.getByText('user-7 gets the variation off').waitFor()
})

test('the page of a flag shows the results of its experiment and the state of its guards', async () => {
  const events = [{ name: 'purchase', kind: 'conversion', better: 'up' }]
  await mesh.call(0, 'PATCH', '/flags/image-lazy-load', { experiment: { control: 'off', events } })
  const weights = ['on', 'off'].map((variation) => ({ variation, weight: 5_000 }))
  // The linter treats an object with `then` as a promise.
  const action = 'then'
  const guards = [{ event: 'error', against: 'off', [action]: 'off' }]
  const scope = '?environment=production'
  await mesh.call(0, 'PATCH', `/flags/image-lazy-load${scope}`, { fallthrough: { rollout: { weights, guards } } })
  const contexts = Array.from({ length: 100 }, (_, index) => ({ targetingKey: `user-${index}` }))
  const requests = contexts.map((context) => ({ flagKey: 'image-lazy-load', context }))
  await mesh.call(0, 'POST', `/evaluate/batch${scope}`, { requests })
  await mesh.call(0, 'POST', `/track${scope}`, { events: contexts.map((context) => ({ event: 'purchase', context })) })
  const page = await mesh.open(0, '/ui/flags/image-lazy-load/experiment?env=production')
  await page.getByText(/^100 users/).waitFor()
  await page.getByRole('row', { name: /^on \d+ 100%/ }).waitFor()
  await page.getByText('Turn off if error events increase').waitFor()
  await page.getByText('on: No error event among 100 users').waitFor()
})

test('the page of a flag shows its evaluations by variation', async () => {
  const path = '/flags/dark-mode/evaluate?environment=production&user_id='
  for (const user of ['user-1', 'user-2', 'user-3']) await mesh.call(0, 'GET', path + user)
  const page = await mesh.open(0, '/?env=production')
  const row = page.getByRole('row', { name: /^Select dark-mode/ })
  await row.getByRole('img', { name: '3 evaluations' }).waitFor()
  await row.getByRole('link', { name: 'dark-mode' }).click()
  await page.getByRole('link', { name: 'Usage' }).click()
  await page.getByText('3 evaluations').waitFor()
  await page.getByText('Used by').waitFor()
})

import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import type { Experiment } from '../../../src/evaluation/model/model.ts'
import { PageMesh } from '../../support/page/page-mesh.ts'

let mesh: PageMesh

beforeAll(async () => {
  mesh = await PageMesh.start(1)
  await mesh.importShop()
})
afterEach(() => mesh?.closeTabs())
afterAll(() => mesh?.stop())

test('Environments finds differences, and copies several flags as one change', async () => {
  const page = await mesh.open(0, '/ui/environments')
  await page.getByText(/^\d+ of 22 flags differ$/).waitFor()
  await page.getByLabel('Filter by key').fill('gift')
  await page.getByText(/^1 of \d+ differences$/).waitFor()
  await page.getByRole('row', { name: /gift-cards On for 20% Off/ }).waitFor()
  await page.getByLabel('Filter by key').fill('')
  await page.getByRole('checkbox', { name: 'Select gift-cards' }).check()
  await page.getByRole('checkbox', { name: 'Select express-pay' }).check()
  await page.getByRole('button', { name: 'Copy 2 to production' }).click()
  await page.getByLabel('Reason').fill('tested in staging')
  await page.getByRole('button', { name: 'Copy to production' }).click()
  await page.getByText('Copied 2 flags to production').waitFor()
  const { fallthrough, enabled } = await mesh.call(0, 'GET', '/flags/gift-cards?environment=production')
  expect([enabled, fallthrough]).toMatchObject([true, { rollout: { weights: [{ weight: 2_000 }, { weight: 8_000 }] } }])
  const { entries } = (await mesh.call(0, 'GET', '/audit?limit=2')) as {
    entries: { version: string; reason: string }[]
  }
  expect(new Set(entries.map(({ version, reason }) => `${version} ${reason}`)).size).toBe(1)
})

test('Environments names the difference of a flag that is off in both', async () => {
  const staging = { enabled: false, fallthrough: { rollout: { weights: [{ variation: 'on', weight: 2_500 }] } } }
  staging.fallthrough.rollout.weights.push({ variation: 'off', weight: 7_500 })
  await mesh.call(0, 'POST', '/flags', { key: 'not-yet', environments: { staging, production: { enabled: false } } })
  const page = await mesh.open(0, '/ui/environments')
  await page.getByRole('row', { name: /not-yet Off Off Everyone else/ }).waitFor()
  await mesh.call(0, 'DELETE', '/flags/not-yet')
})

test('an experiment and a guard start from forms, and the code names the event', async () => {
  const page = await mesh.open(0, '/ui/flags/new-checkout/experiment?env=production')
  await page.getByLabel('Event').fill('order-paid')
  await page.getByText("flags.track('order-paid', { targetingKey: 'user-7' })").waitFor()
  await page.getByRole('button', { name: 'Start experiment' }).click()
  await page.getByText('Saved the experiment on new-checkout').waitFor()
  await page.getByRole('button', { name: 'Add guard' }).click()
  const dialog = page.getByRole('dialog', { name: 'Add guard' })
  await dialog.getByLabel('Event', { exact: true }).fill('error')
  await dialog.getByRole('button', { name: 'Add guard' }).click()
  await page.getByText('Turn off if error events increase', { exact: true }).waitFor()
  expect(await mesh.call(0, 'GET', '/flags/new-checkout?environment=production')).toMatchObject({
    experiment: { control: 'off', events: [{ name: 'order-paid', kind: 'conversion', better: 'up' }] },
    fallthrough: { rollout: { guards: [{ event: 'error', against: 'off' }] } },
  })
  const guard = page.getByRole('button', { name: 'Remove the guard for error' })
  await guard.click()
  await guard.waitFor({ state: 'detached' })
  // The page remembers the language.
  await page.getByRole('link', { name: 'Code' }).click()
  await page.getByText(/^curl -fO http\S*client\.tgz && npm install \.\/client\.tgz$/).waitFor()
  await page.getByLabel('Language').selectOption('Go (OpenFeature)')
  await page.reload()
  await page.getByText('openfeature.NewClient').waitFor()
})

test('the chart of evaluations reads its bars to the keyboard, and marks changes', async () => {
  const evaluate = '/flags/price-rounding/evaluate?environment=production&user_id='
  for (const user of ['user-1', 'user-2']) await mesh.call(0, 'GET', evaluate + user)
  const page = await mesh.open(0)
  // The last bar contains the evaluations even if another hour begins.
  await page.clock.setFixedTime(Date.now())
  await page.goto(`${mesh.node(0).url}/ui/flags/price-rounding/usage?env=production`)
  const chart = page.getByRole('slider', { name: 'Evaluations by hour' })
  await expect.poll(() => chart.getAttribute('aria-valuetext')).toMatch(/total 2/)
  await chart.press('ArrowLeft')
  expect(await chart.getAttribute('aria-valuetext')).toMatch(/total 0$/)
  await page.getByText('100% · 2').waitFor()
  await page.getByRole('button', { name: '7 days' }).click()
  await page.getByRole('slider', { name: 'Evaluations by day' }).waitFor()
  await page.locator('.markers a').click()
  await page.getByRole('listitem').filter({ hasText: 'imported' }).first().waitFor()
})

test('an import shows what it removes, and its button warns of production', async () => {
  const page = await mesh.open(0, '/ui/import')
  const text = JSON.stringify({ flags: [{ key: 'dark-mode', enabled: true }] })
  const file = { name: 'flags.json', mimeType: 'application/json', buffer: Buffer.from(text) }
  await page.getByLabel('Choose file').setInputFiles(file)
  await page.getByText('0 created, 1 changed').waitFor()
  await page.getByText('Owner').waitFor()
  await page.getByLabel('Reason').fill('clean up')
  const button = page.getByRole('button', { name: 'Import', exact: true })
  expect(await button.getAttribute('class')).toContain('prod')
  await page.route('**/import?*', async (route) => {
    await page.getByText('Importing ...').waitFor()
    await route.continue()
  })
  await button.click()
  await page.getByText('1 change imported').waitFor()
  await page.unroute('**/import?*')
  await page.getByRole('button', { name: 'Undo' }).click()
  await page.getByText('Change undone').waitFor()
  expect(await mesh.call(0, 'GET', '/flags/dark-mode')).toHaveProperty('owner')
  const held = await mesh.call(0, 'GET', '/flags/tax-service')
  const environments = held.environments as { staging: object }
  const preview = async (more: object) => {
    await page.getByLabel('Or paste JSON or YAML').fill(JSON.stringify({ flags: [{ ...held, ...more }] }))
    await page.getByRole('button', { name: 'Preview changes' }).click()
    return button.getAttribute('class')
  }
  const staging = { ...environments.staging, enabled: false }
  expect(await preview({ environments: { ...environments, staging } })).not.toContain('prod')
  // All environments share the values.
  expect(await preview({ variations: { on: false, off: true } })).toContain('prod')
  expect(page.faults).toEqual([])
})

test('metrics that another user adds during an edit of the experiment are kept', async () => {
  const [one, two] = [
    await mesh.open(0, '/ui/flags/gift-cards/experiment?env=staging'),
    await mesh.open(0, '/ui/flags/gift-cards/experiment?env=staging'),
  ]
  const eventsNow = async () => {
    const { experiment } = await mesh.call(0, 'GET', '/flags/gift-cards')
    return (experiment as Experiment).events.map(({ name }) => name)
  }
  await one.getByLabel('Event').fill('mine')
  await two.getByLabel('Event').fill('theirs')
  await two.getByRole('button', { name: 'Start experiment' }).click()
  await two.getByRole('button', { name: 'Edit' }).waitFor()
  await one.getByRole('button', { name: 'Save' }).click()
  const dialog = one.getByRole('dialog', { name: /changed this flag while you were editing$/ })
  await dialog.getByLabel('Use theirs').check()
  await dialog.getByRole('button', { name: 'Merge changes' }).click()
  expect(await eventsNow()).toEqual(['theirs'])
  await one.getByRole('button', { name: 'Add metric' }).click()
  await one.getByLabel('Event').last().fill('mine')
  // Changes of other settings do not concern the experiment, even if the page has not read them yet.
  await one.route(/\/flags\/gift-cards\?/, async (route) => {
    if (route.request().method() !== 'GET') await mesh.call(0, 'PATCH', '/flags/gift-cards', { owner: 'shop' })
    await route.continue()
  })
  await one.getByRole('button', { name: 'Save' }).click()
  await one.getByText('Saved the experiment on gift-cards').waitFor()
  expect(await eventsNow()).toEqual(['theirs', 'mine'])
  expect(await mesh.call(0, 'GET', '/flags/gift-cards')).toHaveProperty('owner', 'shop')
})

test('a webhook is created and deleted on the page', async () => {
  const page = await mesh.open(0, '/ui/webhooks')
  await page.getByRole('button', { name: 'New webhook' }).first().click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('URL').fill('https://ci.example/flags')
  await dialog.getByLabel('Changed flags').uncheck()
  await dialog.getByRole('button', { name: 'Create webhook' }).click()
  await dialog.getByText('Select at least one event.').waitFor()
  await dialog.getByLabel('Changed flags').check()
  await dialog.getByRole('button', { name: 'Create webhook' }).dblclick()
  expect(await page.getByRole('textbox', { name: 'Webhook secret' }).inputValue()).toMatch(/^whsec_/)
  await page.getByRole('button', { name: 'I saved it' }).click()
  expect((await mesh.call(0, 'GET', '/hooks')).hooks).toHaveLength(1)
  await page.route('**/hooks/*/test', (route) => route.fulfill({ json: { delivered: false, status: 404 } }))
  await page.getByRole('button', { name: 'Send test https://ci.example/flags' }).click()
  await page.getByText('The receiver responded with 404').waitFor()
  await page.getByRole('button', { name: 'Delete https://ci.example/flags' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
  await page.getByText('No webhooks').waitFor()
})

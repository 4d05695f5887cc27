import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { PageMesh } from '../../support/page/page-mesh.ts'

let mesh: PageMesh

beforeAll(async () => {
  mesh = await PageMesh.start(1)
})
afterEach(() => mesh?.closeTabs())
afterAll(() => mesh?.stop())

test('a tab keeps its environment when others create production, and shares it by URL', async () => {
  await mesh.call(0, 'POST', '/flags?namespace=billing', { key: 'tax-service', enabled: true, rolloutPercentage: 20 })
  const page = await mesh.open(0, '/ui/flags/tax-service?namespace=billing')
  await page.getByRole('slider').fill('30')
  await mesh.call(0, 'POST', '/flags?namespace=billing', {
    key: 'new-invoice',
    environments: { production: { enabled: false } },
  })
  await page.getByLabel('Environment').getByText('production').waitFor({ state: 'attached' })
  // Production inherits the rollout of default, so the button names both.
  await page.getByRole('button', { name: 'Save to default and production' }).waitFor()
  await page.getByLabel('Environment').selectOption('production')
  await page.getByRole('slider').fill('5')
  await page.getByRole('button', { name: 'Save to default and production' }).click()
  await page.getByRole('button', { name: 'Discard' }).waitFor({ state: 'detached' })
  const { fallthrough, environments } = await mesh.call(0, 'GET', '/flags/tax-service?namespace=billing')
  expect(fallthrough).toMatchObject({ rollout: { weights: [{ weight: 3_000 }, { weight: 7_000 }] } })
  expect(environments).toMatchObject({
    production: { fallthrough: { rollout: { weights: [{ weight: 500 }, { weight: 9_500 }] } } },
  })
  await page.getByRole('link', { name: 'Flags, home' }).click()
  await page.getByRole('link', { name: 'new-invoice' }).waitFor()
  expect(new URL(page.url()).search).toBe('?namespace=billing&env=production')
  const colleague = await mesh.open(0, new URL(page.url()).pathname + new URL(page.url()).search)
  await colleague.getByRole('link', { name: 'new-invoice' }).waitFor()
  expect(await colleague.getByLabel('Environment').inputValue()).toBe('production')
  const newTab = await mesh.open(0, '/?namespace=billing')
  await newTab.getByRole('link', { name: 'new-invoice' }).waitFor()
  expect(await newTab.getByLabel('Environment').inputValue()).toBe('default')
})

test('turning a flag on in production asks first and shows who is affected, turning it off takes one click', async () => {
  await mesh.importShop()
  await mesh.call(0, 'GET', '/flags/gift-cards/evaluate?environment=production&user_id=user-1')
  const page = await mesh.open(0)
  const production = page.getByRole('switch', { name: 'gift-cards in production' })
  await production.click()
  const dialog = page.getByRole('dialog', { name: 'Turn on gift-cards?' })
  await dialog.getByText('Everyone gains the feature').waitFor()
  await dialog.getByText('1 evaluation in the last 24 hours.').waitFor()
  expect(await production.getAttribute('aria-checked')).toBe('false')
  await page.keyboard.type('ready for the holidays')
  await page.keyboard.press('Enter')
  await page.getByText('gift-cards is on in production').waitFor()
  await production.click()
  await page.getByText('gift-cards is off in production').waitFor()
  await page.getByRole('button', { name: 'Undo' }).click()
  await page.getByText('Change undone').waitFor()
  // The stream of changes can be later than the response. A click would ask to turn the flag on again.
  await page.getByRole('switch', { name: 'gift-cards in production', checked: true }).waitFor()
  await production.click()
  await page.getByRole('status').getByLabel('Reason').fill('vouchers were wrong')
  await page.keyboard.press('Enter')
  await page.getByText('Reason added').waitFor()
  expect(await mesh.call(0, 'GET', '/audit?key=gift-cards&limit=2')).toMatchObject({
    entries: [{ reason: 'vouchers were wrong', explains: expect.any(String) }, { change: 'updated' }],
  })
  await production.click()
  await page.getByRole('dialog').getByRole('button', { name: 'Turn on' }).click()
  await page.getByText('gift-cards is on in production').waitFor()
  expect(await mesh.call(0, 'GET', '/flags/gift-cards?environment=production')).toMatchObject({ enabled: true })
  await page.getByRole('switch', { name: 'gift-cards in staging' }).click()
  await page.getByText('gift-cards is off in staging').waitFor()
  const { versions } = (await mesh.call(0, 'GET', '/flags/gift-cards/history')) as { versions: { reason?: string }[] }
  expect(versions.map(({ reason }) => reason)).toContain('ready for the holidays')
  expect(page.faults).toEqual([])
})

test('Ctrl S saves the text of the focused field, and fields suggest existing names', async () => {
  await mesh.importShop()
  const page = await mesh.open(0, '/ui/flags/gift-cards?env=staging')
  await page.getByRole('button', { name: 'Edit: About this flag' }).click()
  const owner = page.getByLabel('Owner')
  const suggestions = page.locator(`datalist[id="${await owner.getAttribute('list')}"] option[value=billing]`)
  expect(await suggestions.count()).toBe(1)
  await owner.fill('growth')
  await page.keyboard.press('Control+s')
  await page.locator('.toast', { hasText: /\. Saved/ }).waitFor()
  expect(await mesh.call(0, 'GET', '/flags/gift-cards')).toMatchObject({ owner: 'growth' })
  await page.getByLabel('Add existing tag').selectOption('seasonal')
  await page.keyboard.press('Control+s')
  await page.getByRole('button', { name: 'Discard' }).waitFor({ state: 'detached' })
  expect(await mesh.call(0, 'GET', '/flags/gift-cards')).toMatchObject({ tags: ['wallet', 'seasonal'] })
  await page.getByRole('button', { name: 'Add rule' }).click()
  await page.getByLabel('Operator').selectOption({ label: 'is at least version' })
  await page.getByRole('button', { name: 'Add segment' }).click()
  await page.locator('datalist option[value=beta-testers]').waitFor({ state: 'attached' })
  expect(page.faults).toEqual([])
})

test('several flags change in one step, and deleted flags come back', async () => {
  await mesh.importShop()
  const page = await mesh.open(0, '/?env=production')
  await page.getByLabel('Select gift-cards').check()
  await page.getByLabel('Select express-pay').check()
  await page.getByRole('button', { name: 'Turn on in production' }).click()
  await page
    .getByRole('dialog')
    .getByText(/^(No|[\d,]+) evaluations? in the last 24 hours\.$/)
    .waitFor()
  await page.getByRole('dialog').getByRole('button', { name: 'Turn on in production' }).click()
  await page.getByText('Turn on in production: 2 flags').waitFor()
  expect(await mesh.call(0, 'GET', '/flags/express-pay?environment=production')).toMatchObject({ enabled: true })
  await page.getByRole('button', { name: 'Undo' }).click()
  await page.getByText('Change undone').waitFor()
  expect(await mesh.call(0, 'GET', '/flags/express-pay?environment=production')).toMatchObject({ enabled: false })
  await page.getByRole('button', { name: 'Delete', exact: true }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
  await page.getByText('Deleted 2 flags').waitFor()
  await page.getByRole('button', { name: 'Deleted flags' }).click()
  await page.getByRole('listitem').filter({ hasText: 'gift-cards' }).getByRole('button', { name: 'Restore' }).click()
  await page.getByText('Restored gift-cards').waitFor()
  expect(await mesh.call(0, 'GET', '/flags/gift-cards')).toMatchObject({ owner: 'payments' })
  await page.keyboard.press('Escape')
  const download = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Export' }).click()
  expect((await download).suggestedFilename()).toBe('flags-default.json')
  expect(page.faults).toEqual([])
})

test('a new environment, a flag with three variations and its rules need no JSON, and an import is undone as a whole', async () => {
  await mesh.importShop()
  const page = await mesh.open(0, '/?env=staging')
  await page.getByRole('link', { name: 'new-checkout' }).waitFor()
  await page.getByLabel('Environment', { exact: true }).selectOption({ label: 'New environment…' })
  await page.getByRole('textbox', { name: 'Name' }).fill('qa')
  await page.getByLabel('Start with').selectOption('staging')
  await page.getByRole('dialog').getByRole('button', { name: 'Create environment' }).click()
  await page.getByText('Created qa').waitFor()
  await page.getByRole('button', { name: 'New flag' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Key').fill('New checkout!')
  await dialog.getByText('Try new-checkout!').waitFor()
  await dialog.getByLabel('Key').fill('theme')
  await dialog.getByLabel('Type').selectOption('string')
  await dialog.getByRole('button', { name: 'Add variation' }).click()
  for (const [index, name] of ['light', 'dark', 'blue'].entries()) {
    await dialog.getByLabel('Variation', { exact: true }).nth(index).fill(name)
    await dialog.getByLabel('Value').nth(index).fill(`#${index}`)
  }
  await dialog.getByRole('button', { name: 'Create flag' }).click()
  await page.getByRole('heading', { name: 'theme' }).waitFor()
  await page.getByRole('button', { name: 'Add rule' }).click()
  expect(await page.getByRole('alert').count()).toBe(0)
  await page.getByLabel('Attribute').fill('country')
  await page.getByLabel('Values (comma-separated)').fill('DE')
  await page.getByRole('button', { name: 'Add prerequisite' }).click()
  await page.getByRole('button', { name: 'Schedule a change' }).click()
  await dialog.getByLabel('When').fill('2099-01-01T10:00')
  await dialog.getByLabel('Who gets it').selectOption('A percentage of users')
  await dialog.getByLabel('blue (%)').fill('100')
  await dialog.getByLabel('dark (%)').fill('30,0')
  await dialog.getByLabel('dark (%)').press('Tab')
  await dialog.getByText('The percentages add up to 130%. Remove 30%.').waitFor()
  await dialog.getByLabel('blue (%)').fill('0')
  await dialog.getByLabel('blue (%)').press('Tab')
  await dialog.getByRole('button', { name: 'Schedule' }).click()
  await page.getByRole('button', { name: 'Discard' }).waitFor({ state: 'detached' })
  expect(await mesh.call(0, 'GET', '/flags/theme')).toMatchObject({
    variations: { light: '#0', dark: '#1', blue: '#2' },
    environments: {
      qa: {
        rules: [{ if: { values: ['DE'] } }],
        prerequisites: [{ flag: 'address-autocomplete', variations: ['on'] }],
        fallthrough: {
          rollout: {
            schedule: [
              {
                weights: [
                  { variation: 'dark', weight: 3_000 },
                  { variation: 'light', weight: 7_000 },
                ],
              },
            ],
          },
        },
      },
    },
  })
  await mesh.call(0, 'POST', '/import', { flags: [{ key: 'theme' }, { key: 'unwanted' }] })
  await page.getByRole('link', { name: 'Recent changes' }).click()
  await page.getByRole('button', { name: 'All changes' }).click()
  await page.getByRole('button', { name: 'Undo import' }).first().click()
  await page.getByRole('dialog').getByRole('button', { name: 'Undo import' }).click()
  await page.getByText('Change undone').waitFor()
  const { flags } = (await mesh.call(0, 'GET', '/flags?keys=theme,unwanted')) as { flags: object[] }
  expect(flags).toMatchObject([{ key: 'theme', type: 'string' }])
  expect(page.faults).toEqual([])
})

test('a smaller rollout keeps existing users, and a flag follows weekly hours', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'chat', enabled: true, rolloutPercentage: 50 })
  const page = await mesh.open(0, '/ui/flags/chat?env=default')
  await page.getByRole('slider').fill('10')
  await page.getByText('Let existing users keep their variation').click()
  await page.getByLabel('Attribute with the date').fill('signedUp')
  await page.getByRole('button', { name: 'Keep their variation' }).click()
  await page.getByRole('button', { name: 'Limit to weekly hours' }).click()
  await page.getByLabel('From', { exact: true }).fill('08:30')
  await page.keyboard.press('Control+s')
  await page.locator('.toast', { hasText: /\. Saved/ }).waitFor()
  expect(await mesh.call(0, 'GET', '/flags/chat')).toMatchObject({
    rules: [
      { if: { not: { during: { days: ['mon', 'tue', 'wed', 'thu', 'fri'], from: '08:30' } } } },
      { if: { attribute: 'signedUp', op: 'before' }, serve: { rollout: { weights: [{ weight: 5_000 }, {}] } } },
    ],
    fallthrough: { rollout: { weights: [{ weight: 1_000 }, {}] } },
  })
  expect(page.faults).toEqual([])
})

test('relative dates, two attributes of a rollout, a schema and flags for servers have fields', async () => {
  const schema = { type: 'object', properties: { max: { type: 'integer' } }, required: ['max'] }
  await mesh.call(0, 'POST', '/flags', {
    key: 'limits',
    type: 'json',
    schema,
    variations: { a: { max: 1 }, b: { max: 2 } },
  })
  const page = await mesh.open(0, '/ui/flags/limits?env=default')
  await page.getByRole('button', { name: 'Add rule' }).click()
  await page.getByLabel('Attribute', { exact: true }).fill('signedUp')
  await page.getByLabel('Operator').selectOption('after')
  await page.getByLabel('Values (comma-separated)').fill('-30d')
  await page.getByLabel(/^Serve/).selectOption({ label: 'Percentage rollout' })
  await page.getByLabel('Split by attribute').fill('userId, deviceId')
  await page.getByRole('button', { name: 'Edit: About this flag' }).click()
  await page.getByLabel('Available to').selectOption('Servers only')
  const max = page.getByRole('group', { name: 'b' }).getByLabel('max')
  // JSON parsers round the second one.
  for (const wrong of ['ten', '9007199254740993']) {
    await max.fill(wrong)
    await max.press('Tab')
    await page.getByText('must be of the type integer').first().waitFor()
    await max.fill('10')
    await max.press('Tab')
    await page.getByText('must be of the type integer').first().waitFor({ state: 'detached' })
  }
  await page.keyboard.press('Control+s')
  await page.locator('.toast', { hasText: /\. Saved/ }).waitFor()
  const serve = { rollout: { bucketBy: ['userId', 'deviceId'] } }
  expect(await mesh.call(0, 'GET', '/flags/limits')).toMatchObject({
    availableTo: ['server'],
    variations: { b: { max: 10 } },
    rules: [{ if: { attribute: 'signedUp', op: 'after', values: ['-30d'] }, serve }],
  })
  expect(page.faults).toEqual([])
})

test('the login explains that a key can only evaluate flags', async () => {
  const keyed = await PageMesh.start(1, 'an-admin-key-for-the-tests')
  try {
    const { secret } = await keyed.call(0, 'POST', '/keys', { name: 'shop', role: 'evaluate' })
    const page = await keyed.open(0)
    await page.getByLabel('API key').waitFor()
    // The login replaces the static header of the page, which would otherwise fill the window.
    expect(await page.locator('#page > *').count()).toBe(1)
    await page.setViewportSize({ width: 390, height: 844 })
    const { x = 0, width = 0 } = (await page.locator('.login .card').boundingBox()) ?? {}
    expect([x, 390 - x - width]).toEqual([16, 16])
    await page.setViewportSize({ width: 1440, height: 900 })
    await page.getByLabel('API key').fill(String(secret))
    await page.getByRole('button', { name: 'Log in' }).click()
    await page.getByText('The key shop can only evaluate flags.').waitFor()
    await page.getByLabel('API key').fill('an-admin-key-for-the-tests')
    await page.getByRole('button', { name: 'Log in' }).click()
    await page.getByRole('heading', { name: 'Flags' }).waitFor()
  } finally {
    await keyed.stop()
  }
})

test('the tab Code names the SDKs of other servers that cannot evaluate a flag', async () => {
  await mesh.call(0, 'POST', '/flags?namespace=sdks', { key: 'split', enabled: true, rolloutPercentage: 20 })
  const page = await mesh.open(0, '/ui/flags/split/use?namespace=sdks')
  await page.getByRole('heading', { name: 'SDKs that cannot evaluate this flag exactly' }).waitFor()
  await page.getByText('its percentages use the algorithm "flags", and flagd has only "flagd"').waitFor()
  // Another hash is possible, because the new flag has no percentages yet.
  await mesh.call(0, 'POST', '/flags?namespace=sdks', { key: 'shared', enabled: true })
  await mesh.call(0, 'POST', '/flags/shared/rollout?namespace=sdks', { percentage: 20, algorithm: 'flagd' })
  const other = await mesh.open(0, '/ui/flags/shared/use?namespace=sdks')
  await other.getByText('GO Feature Flag, in process').waitFor()
  expect(await other.getByText('flagd, in process').count()).toBe(0)
})

import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { PageMesh } from '../../support/page/page-mesh.ts'

let mesh: PageMesh

beforeAll(async () => {
  mesh = await PageMesh.start(1)
})
afterEach(() => mesh?.closeTabs())
afterAll(() => mesh?.stop())

const rules = [
  { if: { during: { from: '09:00', to: '17:00' } }, serve: { variation: 'on' } },
  {
    if: { attribute: 'country', op: 'in', values: ['DE'] },
    serve: { rollout: { weights: [{ variation: 'on', weight: 10_000 }] } },
  },
]

test('a field keeps the typed text while others change the flag', async () => {
  await mesh.call(0, 'POST', '/flags', {
    key: 'typing',
    type: 'json',
    variations: { on: { color: 'red' }, off: {} },
    schema: { type: 'object', properties: { color: { type: 'string' } } },
    overrides: { team: { web: 'on' } },
    rules,
  })
  const page = await mesh.open(0, '/ui/flags/typing?env=default')
  await page.getByRole('button', { name: 'Edit: About this flag' }).click()
  for (const [place, label] of [
    ['', 'Description'],
    ['', 'Tags'],
    ['Variations', 'color'],
    [/If during/, 'Time zone'],
    [/If country/, 'Split by attribute'],
    [/If country/, 'on (%)'],
    [/If team/, 'Attribute'],
  ] as const) {
    const field = page.getByLabel(label).first()
    if (!(await field.isVisible())) await page.locator('summary, button', { hasText: place }).first().click()
    const initial = await field.inputValue()
    await field.press('End')
    await page.keyboard.type('7')
    const name = `changed during ${label}`
    await mesh.call(0, 'PATCH', '/flags/typing', { name })
    await page.locator('h1 ~ span').getByText(name, { exact: true }).waitFor()
    expect([label, await field.inputValue()]).toEqual([label, `${initial}7`])
    await field.press('Backspace')
    await field.blur()
  }
  expect(await page.getByRole('button', { name: 'Discard' }).count()).toBe(0)
})

test('a field whose text was restored shows later changes', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'restored', rolloutPercentage: 5, tags: ['web'] })
  const page = await mesh.open(0, '/ui/flags/restored?env=default')
  await page.getByRole('button', { name: 'Edit: About this flag' }).click()
  const [percentage, tags] = [page.getByLabel('exactly'), page.getByLabel('Tags')]
  for (const field of [percentage, tags]) {
    await field.press('End')
    await page.keyboard.type('7')
    await field.press('Backspace')
    await field.blur()
  }
  await mesh.call(0, 'POST', '/flags/restored/rollout', { percentage: 20 })
  await mesh.call(0, 'PATCH', '/flags/restored', { tags: ['shop'] })
  await expect.poll(() => Promise.all([percentage.inputValue(), tags.inputValue()])).toEqual(['20', 'shop'])
})

test('edits during a save stay', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'saving', rolloutPercentage: 5 })
  const page = await mesh.open(0, '/ui/flags/saving?env=default')
  const { promise: isEdited, resolve: release } = Promise.withResolvers<void>()
  await page.route('**/flags/saving?*', async (route) => {
    if (route.request().method() === 'PATCH') await isEdited
    await route.continue()
  })
  const percentage = page.getByLabel('exactly')
  await percentage.fill('20')
  await percentage.press('Tab')
  const isSaving = page.waitForRequest((request) => request.method() === 'PATCH')
  await page.getByRole('button', { name: 'Save to default' }).click()
  await isSaving
  await percentage.fill('30')
  await page.getByRole('button', { name: 'Edit: About this flag' }).click()
  await page.getByLabel('Owner').fill('web')
  await page.getByLabel('Owner').press('Tab')
  release()
  // Disabled until the first save ends.
  await page.getByRole('button', { name: 'Save to default' }).click()
  await page.getByRole('button', { name: 'Discard' }).waitFor({ state: 'detached' })
  expect(await mesh.call(0, 'GET', '/flags/saving')).toMatchObject({
    owner: 'web',
    fallthrough: { rollout: { weights: [{ weight: 3_000 }, {}] } },
  })
  expect(page.faults).toEqual([])
})

test('an edit belongs to the namespace of its flag', async () => {
  for (const namespace of ['default', 'shop'])
    await mesh.call(0, 'POST', `/flags?namespace=${namespace}`, { key: 'twin', rolloutPercentage: 5 })
  const page = await mesh.open(0, '/ui/flags/twin?env=default')
  const percentage = page.getByLabel('exactly')
  await percentage.fill('20')
  await percentage.press('Tab')
  const discard = page.getByRole('button', { name: 'Discard' })
  await discard.waitFor()
  await page.getByLabel('Namespace').selectOption('shop')
  await discard.waitFor({ state: 'detached' })
  expect(await percentage.inputValue()).toBe('5')
  await page.getByLabel('Namespace').selectOption('default')
  await discard.waitFor()
  expect(await percentage.inputValue()).toBe('20')
})

test('a segment that others changed during an edit gets the changes of both, and its deletion can be undone', async () => {
  const save = (included: string[]) => mesh.call(0, 'PUT', '/segments/beta', { included })
  await save(['ann'])
  const page = await mesh.open(0, '/ui/segments/beta')
  const field = page.getByLabel('Included users')
  await field.fill('ann, bob')
  const reloaded = () => page.waitForResponse(/\/segments\?/)
  await field.blur()
  await Promise.all([reloaded(), save(['ann', 'cat'])])
  await page.getByRole('button', { name: 'Save segment' }).click()
  await page.getByText('changed this segment while you were editing').waitFor()
  expect(await mesh.call(0, 'GET', '/segments/beta')).toMatchObject({ included: ['ann', 'cat'] })
  expect(await field.inputValue()).toBe('ann\ncat\nbob')
  await page.getByRole('button', { name: 'Save segment' }).click()
  await page.getByRole('link', { name: 'beta' }).click()
  expect(await mesh.call(0, 'GET', '/segments/beta')).toMatchObject({ included: ['ann', 'cat', 'bob'] })
  await page.getByRole('button', { name: 'Delete segment' }).click()
  await page.getByText('Segment beta deleted').waitFor()
  await page.getByRole('button', { name: 'Undo' }).click()
  await page.getByRole('link', { name: 'beta' }).click()
  await page.getByLabel('Description').fill('Early access')
  await Promise.all([reloaded(), mesh.call(0, 'DELETE', '/segments/beta')])
  expect(await field.inputValue()).toBe('ann\ncat\nbob')
  await page.getByRole('button', { name: 'Save segment' }).click()
  expect(await page.getByRole('alert').textContent()).not.toMatch(/If-|GET|POST/)
})

test('the schedule of a flag without an off variation gives the percentage to its first variation', async () => {
  const variations = { short: 'a', long: 'b' }
  await mesh.call(0, 'POST', '/flags', { key: 'title', type: 'string', variations, fallthrough: { variation: 'long' } })
  const page = await mesh.open(0, '/ui/flags/title?env=default')
  await page.getByRole('button', { name: 'Add rule' }).click()
  await page.getByRole('button', { name: 'Remove rule' }).click()
  // The keyboard continues from a control nearby.
  await expect.poll(() => page.evaluate('document.activeElement.closest("main, dialog")?.tagName')).toBe('MAIN')
  await page.getByRole('button', { name: 'Discard' }).waitFor({ state: 'detached' })
  await page.getByRole('button', { name: 'Schedule a change' }).click()
  await page.getByLabel('Who gets it').selectOption('A percentage of users')
  await page.getByRole('textbox', { name: 'Percentage' }).fill('30')
  await page.getByRole('button', { name: 'Schedule', exact: true }).click()
  await page.getByText('Scheduled a change to title').waitFor()
  const weights = (short: number) => [
    { variation: 'short', weight: short },
    { variation: 'long', weight: 10_000 - short },
  ]
  expect(await mesh.call(0, 'GET', '/flags/title')).toMatchObject({
    fallthrough: {
      rollout: { weights: [{ variation: 'long', weight: 10_000 }], schedule: [{ weights: weights(3_000) }] },
    },
  })
})

test('a new flag with texts needs different values, and the page shows the warnings about a new flag', async () => {
  const page = await mesh.open(0, '/ui/flags')
  await page.getByRole('button', { name: 'New flag' }).first().click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Key').fill('greeting')
  await dialog.getByLabel('Type').selectOption('Text')
  const create = dialog.getByRole('button', { name: 'Create flag' })
  expect(await create.isDisabled()).toBe(true)
  await dialog.getByLabel('Value').last().fill('Hello')
  await create.click()
  await page.getByRole('heading', { name: 'greeting' }).waitFor()
  expect(await mesh.call(0, 'GET', '/flags/greeting')).toMatchObject({ variations: { on: 'Hello', off: '' } })

  await mesh.call(0, 'GET', '/export?format=flagd')
  await page.goBack()
  await page.getByRole('button', { name: 'New flag' }).first().click()
  await dialog.getByLabel('Key').fill('sizes')
  await dialog.getByLabel('Type').selectOption('json')
  await dialog.getByLabel('Value').first().fill('[1]')
  await create.click()
  await page.getByRole('heading', { name: 'sizes' }).waitFor()
  const warning = page.getByRole('status').getByText(/^Saved with warnings.*flagd SDKs will not receive/)
  await warning.waitFor()
  await page.getByRole('status').getByRole('button', { name: 'Close' }).click()
  await warning.waitFor({ state: 'detached' })
})

test('a switch names the schedule that it ends', async () => {
  const switchSchedule = [{ at: '2099-01-01T12:00:00Z', enabled: false }]
  await mesh.call(0, 'POST', '/flags', { key: 'planned', switchSchedule })
  const page = await mesh.open(0, '/ui/flags/planned?env=default')
  await page.getByRole('switch').first().click()
  await page.getByText(/planned is on in .*This canceled the schedule, whose next step was on 1 Jan 2099/).waitFor()
})

test('a flag that others need stays, and the message names them', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'base' })
  await mesh.call(0, 'POST', '/flags', { key: 'above', prerequisites: [{ flag: 'base', variations: ['on'] }] })
  const page = await mesh.open(0, '/ui/flags/base')
  await page.getByRole('button', { name: 'More actions' }).click()
  await page.getByRole('button', { name: 'Delete' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
  await page.getByText(/^Nothing was changed. above, Prerequisites: /).waitFor()
})

test('Environments compares the same environments after others create one', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'compared', environments: { dev: { enabled: true }, qa: {} } })
  const page = await mesh.open(0, '/ui/environments')
  const shown = () =>
    Promise.all(['Compare', 'with'].map((label) => page.getByLabel(label, { exact: true }).inputValue()))
  await expect.poll(shown).toEqual(['dev', 'qa'])
  await mesh.call(0, 'PATCH', '/flags/compared', { environments: { zone: { enabled: true } } })
  await page.locator('option', { hasText: 'zone' }).first().waitFor({ state: 'attached' })
  expect(await shown()).toEqual(['dev', 'qa'])
})

test('an import needs a new preview after its options change', async () => {
  const page = await mesh.open(0, '/ui/import')
  await page.getByRole('textbox').first().fill('{"flags": [{"key": "imported"}]}')
  await page.getByRole('button', { name: 'Preview changes' }).click()
  const go = page.getByRole('button', { name: 'Import', exact: true })
  await go.waitFor()
  await page.getByRole('checkbox').first().check()
  await go.waitFor({ state: 'detached' })
})

test('a message stays while the user types a reason, also after the pointer leaves it', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'reasoned', enabled: true })
  const page = await mesh.open(0, '/ui/flags/reasoned?env=default')
  await page.clock.install()
  await page.getByRole('switch').click()
  const reason = page.getByRole('status').getByRole('textbox')
  await reason.fill('slow')
  await reason.hover()
  await page.mouse.move(0, 0)
  await page.clock.runFor(20_000)
  expect(await reason.inputValue()).toBe('slow')
  await reason.press('Enter')
  await page.getByText('Reason added').waitFor()
})

test('changes of several flags warn of production that inherits them', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'own', environments: { production: { enabled: false } } })
  await mesh.call(0, 'POST', '/flags', { key: 'inheriting' })
  const page = await mesh.open(0, '/?env=default')
  const warning = page.getByText('The settings of default also apply to production.')
  for (const [key, count] of [
    ['own', 0],
    ['inheriting', 1],
  ] as const) {
    await page.getByLabel(`Select ${key}`, { exact: true }).check()
    await page.getByRole('button', { name: 'Turn on in default' }).click()
    await page.getByRole('dialog').getByLabel('Reason').waitFor()
    expect(await warning.count()).toBe(count)
    await page.keyboard.press('Escape')
  }
})

test('a rollback shows its changes, and warns of production in every environment', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'rolled', environments: { staging: {}, production: { enabled: true } } })
  await mesh.call(0, 'PATCH', '/flags/rolled', { environments: { production: { enabled: false } } })
  const page = await mesh.open(0, '/ui/flags/rolled/history?env=staging')
  await page.getByRole('button', { name: 'Roll back to this version' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByText('production').first().waitFor()
  expect(await dialog.getByText('staging').count()).toBe(0)
  expect(await dialog.getAttribute('class')).toContain('prod')
})

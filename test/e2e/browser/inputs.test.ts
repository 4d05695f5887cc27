import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { accessibilityFaults } from '../../support/page/browser.ts'
import { PageMesh } from '../../support/page/page-mesh.ts'

let mesh: PageMesh

beforeAll(async () => {
  mesh = await PageMesh.start(1)
})
afterEach(() => mesh?.closeTabs())
afterAll(() => mesh?.stop())

test('a percentage with a comma is stored as typed, and a text without a clear meaning changes nothing', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'percent', rolloutPercentage: 5 })
  const page = await mesh.open(0, '/ui/flags/percent')
  const field = page.getByLabel('exactly')
  await field.fill('')
  await field.pressSequentially('7,5')
  expect(await field.inputValue()).toBe('7,5')
  await field.press('Enter')
  await page.getByRole('button', { name: 'Save to default' }).click()
  await page.getByRole('button', { name: 'Discard' }).waitFor({ state: 'detached' })
  const weights = [
    { variation: 'on', weight: 750 },
    { variation: 'off', weight: 9_250 },
  ]
  expect(await mesh.call(0, 'GET', '/flags/percent')).toMatchObject({ fallthrough: { rollout: { weights } } })
  await field.fill('1,234')
  await field.press('Enter')
  await page.getByText('a number from 0 to 100').waitFor()
  expect(await field.inputValue()).toBe('1,234')
  expect(await page.getByRole('slider').inputValue()).toBe('8')
  expect(page.faults).toEqual([])
})

test('values with commas survive editing, and a pasted column shows its values before it is stored', async () => {
  const rule = (attribute: string, values: unknown[]) => ({
    if: { attribute, op: 'in', values },
    serve: { variation: 'on' },
  })
  const rules = [rule('company', ['Acme, Inc.', 'Beta']), rule('country', ['FR']), rule('account', [7])]
  await mesh.call(0, 'POST', '/flags', { key: 'lists', rules })
  const page = await mesh.open(0, '/ui/flags/lists')
  const edit = async (name: RegExp, change: (text: string) => string) => {
    await page.getByRole('button', { name }).click()
    const field = page.getByLabel(/^Values/)
    await field.fill(change(await field.inputValue()))
    return field
  }
  await (await edit(/If company/, (text) => `${text}, Gamma`)).blur()
  await page.getByRole('button', { name: /If company/ }).click()
  const pasted = await edit(/If country/, () => 'DE\nAT\nCH\n')
  expect(await page.getByRole('status').getByRole('code').allTextContents()).toEqual(['DE', 'AT', 'CH'])
  expect(await accessibilityFaults(page)).toEqual([])
  await pasted.blur()
  await page.getByRole('button', { name: /If country/ }).click()
  await (await edit(/If account/, (text) => `${text}, 8`)).blur()
  await page.getByRole('button', { name: 'Save to default' }).click()
  await page.getByRole('button', { name: 'Discard' }).waitFor({ state: 'detached' })
  expect(await mesh.call(0, 'GET', '/flags/lists')).toMatchObject({
    rules: [
      { if: { values: ['Acme, Inc.', 'Beta', 'Gamma'] } },
      { if: { values: ['DE', 'AT', 'CH'] } },
      { if: { values: [7, 8] } },
    ],
  })
})

test('a segment takes a line with commas as several users, and shows them first', async () => {
  const page = await mesh.open(0, '/ui/segments')
  await page.getByRole('button', { name: 'New segment' }).click()
  const form = page.locator('main form')
  await form.getByLabel('Key', { exact: true }).fill('testers')
  await form.getByLabel(/^Included users/).fill('ann@example.com, bob@example.com, cy@example.com')
  await form.getByText('bob@example.com', { exact: true }).waitFor()
  await form.getByRole('button', { name: 'Save' }).click()
  await form.waitFor({ state: 'detached' })
  const included = ['ann@example.com', 'bob@example.com', 'cy@example.com']
  expect(await mesh.call(0, 'GET', '/segments/testers')).toMatchObject({ included })
})

test('a pasted column of users with its header or a rounded id leads to a warning until it is corrected', async () => {
  const page = await mesh.open(0, '/ui/segments')
  await page.getByRole('button', { name: 'New segment' }).click()
  const form = page.locator('main form')
  const included = form.getByLabel(/^Included users/)
  await included.fill('user_id\nann\nbob')
  await included.blur()
  const warning = form.getByText('"user_id" looks like a column header')
  await warning.waitFor()
  await included.fill('ann\n1.75929E+17')
  await included.blur()
  await warning.waitFor({ state: 'detached' })
  const rounded = form.getByText('"1.75929E+17" is a number that a spreadsheet rounded')
  await rounded.waitFor()
  await included.fill('ann\nbob')
  await included.blur()
  await rounded.waitFor({ state: 'detached' })
})

test('a column of 100,000 users can be pasted into a segment, and single users changed afterwards', async () => {
  const users = Array.from({ length: 100_000 }, (_, at) => `7b0e5a52-4f1c-4c9e-9d5b-${String(at).padStart(12, '0')}`)
  const page = await mesh.open(0, '/ui/segments')
  await page.getByRole('button', { name: 'New segment' }).click()
  const form = page.locator('main form')
  await form.getByLabel('Key', { exact: true }).fill('buyers')
  await form.getByLabel(/^Included users/).fill('replaced')
  await form.getByLabel(/^Included users/).selectText()
  await page.evaluate(`{
    const clipboardData = new DataTransfer()
    clipboardData.setData('text/plain', ${JSON.stringify(users.join('\r\n'))})
    document.activeElement.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }))
  }`)
  await form.getByText('100,000 included users').waitFor()
  await form.getByLabel('Add users').fill('ann')
  await form.getByRole('button', { name: 'Save' }).click()
  await form.waitFor({ state: 'detached' })
  const { included } = (await mesh.call(0, 'GET', '/segments/buyers')) as { included: string[] }
  expect(new Set(included)).toEqual(new Set([...users, 'ann']))
  expect(page.faults).toEqual([])
})

test('the Playground asks for the value of an attribute, and a tag needs more than spaces', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'tried' })
  const page = await mesh.open(0, '/ui/flags/tried/try')
  await page.getByLabel(/^Attributes/).fill('plan=pro\ncountry')
  await page.getByRole('button', { name: 'Evaluate' }).click()
  await page.getByText('Write "country" as name=value').waitFor()
  await page.goto(mesh.node(0).url)
  await page.getByLabel('Select tried', { exact: true }).check()
  await page.getByRole('button', { name: 'Add tag' }).click()
  const tag = page.getByRole('dialog').getByLabel('Tag')
  await tag.fill(' ')
  expect(await page.locator('dialog input:invalid').count()).toBe(1)
  await tag.fill('two words')
  await page.getByRole('dialog').getByRole('button', { name: 'Add tag' }).click()
  await page.getByText('Add tag: 1 flag').waitFor()
})

test('a file in an old encoding is rejected with the cause', async () => {
  const page = await mesh.open(0, '/ui/import')
  await page
    .locator('input[type=file]')
    .setInputFiles(join(import.meta.dirname, '../../support/data/inputs/windows-1252.json'))
  await page.getByText('windows-1252.json is not UTF-8').waitFor()
  expect(await page.getByText('kasse').count()).toBe(0)
})

test('an error of an import names the encoding or the shape, without requests that only programs send', async () => {
  const page = await mesh.open(0, '/ui/import')
  const choose = (name: string, buffer: Buffer) =>
    page.locator('input[type=file]').setInputFiles({ name, mimeType: 'application/json', buffer })
  const characters = Uint32Array.from('{"flags": []}', (character) => character.charCodeAt(0))
  await choose('wide.json', Buffer.from(characters.buffer))
  await page.getByText('wide.json is UTF-32, not UTF-8').waitFor()
  await choose('list.json', Buffer.from('[1]'))
  await page.getByText('The document is not a JSON object.').waitFor()
  expect(await page.getByRole('alert').textContent()).not.toMatch(/GET|POST|=true/)
})

test.each(['mouse', 'keyboard'])('a list that still has the focus is saved whole by %s', async (key) => {
  const rules = [{ if: { attribute: 'account', op: 'in', values: [7] }, serve: { variation: 'on' } }]
  await mesh.call(0, 'POST', '/flags', { key, rules, overrides: { targetingKey: { 4: 'off', tester: 'on' } } })
  const page = await mesh.open(0, `/ui/flags/${key}`)
  const save = page.getByRole('button', { name: 'Save to default' })
  async function typeAndSave(text: string): Promise<void> {
    await page.locator('main textarea').last().fill('')
    await page.keyboard.type(text)
    await (key === 'mouse' ? save.click() : page.keyboard.press('Control+s'))
  }
  await page.getByRole('button', { name: /^If .*tester/ }).click()
  await typeAndSave('42, 3')
  await save.waitFor({ state: 'detached' })
  await page.getByRole('button', { name: /If account/ }).click()
  await typeAndSave('-8, 9')
  await save.waitFor({ state: 'detached' })
  const saved = await mesh.call(0, 'GET', `/flags/${key}`)
  expect(saved.overrides).toEqual({ targetingKey: { 3: 'on', 4: 'off', 42: 'on' } })
  expect(saved.rules).toMatchObject([{ if: { values: [-8, 9] } }])

  await page.getByLabel('Operator').selectOption('gt')
  await typeAndSave('1,234')
  await page.locator('textarea:invalid:focus').waitFor()
  expect(await mesh.call(0, 'GET', `/flags/${key}`)).toEqual(saved)
})

import type { Route } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { startWriters } from '../../support/cluster/api.ts'
import { PageMesh, type Tab } from '../../support/page/page-mesh.ts'
import { manyFlags } from '../../support/page/shop.ts'

let mesh: PageMesh

beforeAll(async () => {
  mesh = await PageMesh.start(1)
})
afterEach(() => mesh?.closeTabs())
afterAll(() => mesh?.stop())

interface Held {
  /** Resolves when the node has answered. */
  readonly answered: Promise<void>
  /** Gives the response to the page. */
  release(): Promise<void>
}

/** Delays the response to the next request that matches. */
async function holdNext(page: Tab, url: string | RegExp): Promise<Held> {
  const [answered, released, given] = [0, 0, 0].map(() => Promise.withResolvers<void>())
  const hold = async (route: Route) => {
    const response = await route.fetch()
    answered?.resolve()
    await released?.promise
    await route.fulfill({ response })
    await (await route.request().response())?.finished()
    given?.resolve()
  }
  await page.route(url, hold, { times: 1 })
  return {
    answered: answered?.promise as Promise<void>,
    async release() {
      released?.resolve()
      await given?.promise
    },
  }
}

test('the list receives changes and deletions without a further request, which could reach another node', async () => {
  for (const key of ['kept', 'gone']) await mesh.call(0, 'POST', '/flags', { key })
  const page = await mesh.open(0)
  const gone = page.getByRole('link', { name: 'gone', exact: true })
  await gone.waitFor()
  await page.route(/\/flags\?/, (route) => route.abort())
  await mesh.call(0, 'DELETE', '/flags/gone')
  await mesh.call(0, 'PATCH', '/flags/kept', { owner: 'web' })
  await page.getByRole('row', { name: /kept.* web/ }).waitFor()
  expect(await gone.count()).toBe(0)
})

test('Ctrl S saves a correction that the node has not validated yet', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'corrected' })
  const page = await mesh.open(0, '/ui/flags/corrected/json')
  const field = page.getByLabel('Flag definition')
  const definition = JSON.parse(await field.inputValue())
  await field.fill(JSON.stringify({ ...definition, owner: 7 }))
  const save = page.getByRole('button', { name: /^Save/, disabled: true })
  await save.waitFor()
  await page.route('**/whatif*', () => {})
  await field.fill(JSON.stringify({ ...definition, owner: 'web' }))
  await field.press('Control+s')
  await page.getByRole('button', { name: 'Discard' }).waitFor({ state: 'detached' })
  expect(await mesh.call(0, 'GET', '/flags/corrected')).toMatchObject({ owner: 'web' })
})

test('webhooks that are deleted at the same time disappear', async () => {
  for (const name of ['one', 'two'])
    await mesh.call(0, 'POST', '/hooks', { url: `https://${name}.example/`, events: ['flag.changed'] })
  const page = await mesh.open(0, '/ui/webhooks')
  const [areBothDeleted, isOneGone] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  await page.route('**/hooks/*', (route) => isOneGone.promise.then(() => route.continue()))
  await page.route('**/hooks/*', (route) => areBothDeleted.promise.then(() => route.continue()), { times: 1 })
  const buttonOf = (name: string) => page.getByRole('button', { name: `Delete https://${name}.example/` })
  for (const name of ['one', 'two']) {
    await buttonOf(name).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
  }
  areBothDeleted.resolve()
  await buttonOf('one').waitFor({ state: 'detached' })
  isOneGone.resolve()
  await page.getByText('No webhooks').waitFor()
})

test('a late error of an earlier document does not replace the preview of the next one', async () => {
  const page = await mesh.open(0, '/ui/import')
  const preview = async (document: string) => {
    await page.getByLabel('Or paste JSON or YAML').fill(document)
    await page.getByRole('button', { name: 'Preview changes' }).click()
  }
  const wrong = await holdNext(page, /\/import\?/)
  await preview('[1]')
  await wrong.answered
  await preview('{"flags": [{"key": "imported"}]}')
  const go = page.getByRole('button', { name: 'Import', exact: true })
  await go.waitFor()
  await wrong.release()
  await go.click()
  await page.getByText('1 change imported').waitFor()
})

test('older changes that arrive late do not hide a new one', async () => {
  await mesh.call(0, 'POST', '/import?namespace=many', manyFlags(220))
  const page = await mesh.open(0, '/ui/audit')
  const older = page.getByRole('button', { name: 'Older changes' })
  await older.waitFor()
  const late = await holdNext(page, /\/audit\?.*cursor=/)
  await older.click()
  await late.answered
  await mesh.call(0, 'POST', '/flags', { key: 'newest' })
  const newest = page.getByRole('link', { name: 'newest' })
  await newest.waitFor()
  await late.release()
  await older.waitFor({ state: 'detached' })
  expect(await newest.count()).toBe(1)
})

test('a late message waits while the user types a reason for another change', async () => {
  for (const key of ['first', 'second']) await mesh.call(0, 'POST', '/flags', { key, enabled: true })
  const page = await mesh.open(0, '/?env=default')
  const second = page.getByRole('switch', { name: 'second in default' })
  const late = await holdNext(page, /\/flags\/second\?/)
  await second.click()
  await page.getByRole('switch', { name: 'first in default' }).click()
  await page.getByText('first is off in default').waitFor()
  await page.getByRole('status').getByLabel('Reason').fill('slow')
  await late.release()
  await page.locator('[role=switch][aria-busy=true]').waitFor({ state: 'detached' })
  await page.keyboard.press('Enter')
  await page.getByText('Reason added').waitFor()
  expect(await mesh.call(0, 'GET', '/audit?key=first&limit=1')).toMatchObject({ entries: [{ reason: 'slow' }] })
})

test('Undo concerns the namespace of the change, after the user has opened another one', async () => {
  await mesh.call(0, 'POST', '/flags?namespace=shop', { key: 'elsewhere' })
  await mesh.call(0, 'POST', '/flags', { key: 'undone' })
  const page = await mesh.open(0, '/ui/flags/undone?env=default')
  await page.getByRole('switch').click()
  await page.getByText('undone is on in default').waitFor()
  await page.getByLabel('Namespace').selectOption('shop')
  await page.getByRole('button', { name: 'Undo' }).click()
  await page.getByText('Change undone').waitFor()
  expect(await mesh.call(0, 'GET', '/flags/undone')).toMatchObject({ enabled: false })
})

test('the end of a deletion does not take the user away from another screen', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'deleted' })
  const page = await mesh.open(0, '/ui/flags/deleted?env=default')
  const deletion = await holdNext(page, /\/flags\?.*ack=/)
  await page.getByRole('button', { name: 'More actions' }).click()
  await page.getByRole('button', { name: 'Delete' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
  await page.getByRole('link', { name: 'Recent changes' }).click()
  await deletion.release()
  await page.getByText(/^Deleted deleted/).waitFor()
  expect(new URL(page.url()).pathname).toBe('/ui/now')
})

test('the Playground shows the result of the last evaluation, and names its user', async () => {
  await mesh.call(0, 'POST', '/flags', { key: 'tried' })
  const page = await mesh.open(0, '/ui/flags/tried/try')
  const evaluate = async (user: string) => {
    await page.getByLabel('User key').fill(user)
    await page.getByRole('button', { name: 'Evaluate' }).click()
  }
  const late = await holdNext(page, /\/flags\/tried\/audit\?/)
  await evaluate('ann')
  await late.answered
  await evaluate('bob')
  await page.getByText('bob gets the variation off').waitFor()
  await late.release()
  await page.getByLabel('User key').fill('cat')
  await page.getByText('bob gets the variation off').waitFor()
})

test('a list follows the changes of others while new ones arrive continuously', async () => {
  await mesh.call(0, 'PUT', '/segments/before', { included: ['ann'] })
  const page = await mesh.open(0, '/ui/segments')
  await page.getByText('1 of 1 nodes in sync').waitFor({ state: 'attached' })
  await page.getByRole('link', { name: 'before' }).waitFor()
  const writers = startWriters([mesh.node(0)], 'busy', 20)
  await mesh.call(0, 'PUT', '/segments/meanwhile', { included: ['bob'] })
  await page.getByRole('link', { name: 'meanwhile' }).waitFor()
  await writers.stop()
})

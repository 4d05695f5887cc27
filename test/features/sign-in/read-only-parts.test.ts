import { expect, test } from 'vitest'
import { adminKey } from '../../http/access-keys.ts'
import { createPeopleTestbed } from '../../http/signed-in.ts'

/** Signs in someone who can read everything, and write only within `scope`. */
async function signIn(scope: object) {
  const { as, session } = await createPeopleTestbed()
  const settings = { enabled: true, overrides: { targetingKey: { ann: 'on' } } }
  for (const namespace of ['billing', 'shop'])
    await as(adminKey, 'POST', `/flags?namespace=${namespace}`, {
      key: 'pay',
      environments: { qa: settings, live: settings },
    })
  await as(adminKey, 'POST', '/grants', { claim: 'groups', value: 'team', role: 'write', ...scope })
  await as(adminKey, 'POST', '/grants', { claim: 'groups', value: 'all', role: 'read' })
  const token = session('member', ['team', 'all'])
  const post = (path: string, body: object, headers = {}) => as(token, 'POST', path, body, headers)
  type Exported = { environments: Record<'qa' | 'live', { enabled: boolean }> }
  const read = async () => (await as(token, 'GET', '/export')).json as { flags: [billing: Exported, shop: Exported] }
  return { post, read }
}

const scopes = [{ namespaces: ['shop'] }, { environments: ['qa'] }]

test.each(
  scopes.flatMap((scope) =>
    ['mode=merge', 'mode=replace', 'threeWay=true&prefer=file'].map((query) => [scope, query] as const),
  ),
)('someone who can write %j imports their whole export with %s, unless it changes more', async (scope, query) => {
  const { post, read } = await signIn(scope)
  const file = await read()
  file.flags[1].environments.qa.enabled = false
  const { plan } = (await post(`/import?${query}&dryRun=true`, file)).json as { plan: string }
  expect(await post(`/import?${query}`, file, { 'if-match': `"${plan}"` })).toMatchObject({
    status: 200,
    json: { flags: { updated: 1 } },
  })
  expect(await read()).toEqual(file)

  const tooWide = await read()
  tooWide.flags[0].environments.live.enabled = false
  tooWide.flags[1].environments.qa.enabled = true
  const detail = expect.stringMatching(/flag pay in the (namespace billing|environment live)/)
  expect(await post(`/import?${query}`, tooWide)).toMatchObject({ status: 403, json: { detail } })
  expect(await read()).toEqual(file)
})

test("replacing with only another team's flags deletes nothing", async () => {
  const { post, read } = await signIn({ namespaces: ['shop'] })
  const file = await read()
  expect(await post('/import?mode=replace', { flags: [file.flags[0]] })).toMatchObject({ status: 403 })
  expect(await read()).toEqual(file)
})

test.each(scopes)('removing a user within %j reports the other places', async (scope) => {
  const { post } = await signIn(scope)
  const [removed, left] = [{ isRemovable: true }, { isReadOnly: true }]
  expect((await post('/users/remove', { id: 'ann' })).json).toMatchObject({
    removed: [removed, removed],
    left: [left, left],
  })
  expect(JSON.stringify((await post('/users/remove?namespace=shop', { id: 'ann' })).json)).not.toContain('billing')
})

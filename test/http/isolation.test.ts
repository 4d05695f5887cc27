import { expect, onTestFinished, test, vi } from 'vitest'
import { livePeer } from '../support/in-memory/node-view.ts'
import { createTestbed } from './testbed.ts'

const bulk = '/ofrep/v1/evaluate/flags'
const context = { context: { targetingKey: 'u' } }

test('a node that may be isolated marks every evaluation, and returns the same results as before', async () => {
  const { send, node } = await createTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true })
  const ask = () =>
    Promise.all([
      send('GET', '/flags/a/evaluate?user_id=u'),
      send('POST', '/evaluate', { flagKey: 'a' }),
      send('POST', '/evaluate/batch', { requests: [{ flagKey: 'a' }] }),
      send('GET', '/features'),
      send('GET', '/ruleset'),
      send('POST', `${bulk}/a`, context),
      send('POST', bulk, context),
    ])
  const before = await ask()
  node.isolated = true
  const during = await ask()
  node.isolated = false
  for (const response of [...before, ...(await ask())]) expect(response.headers).not.toHaveProperty('flags-stale')
  for (const response of during) expect(response).toMatchObject({ status: 200, headers: { 'flags-stale': 'true' } })
  expect(during[1]?.json).toEqual(before[1]?.json)
})

test('a write of such a node warns that other nodes do not have it yet', async () => {
  const { send, node } = await createTestbed()
  const warning = async (enabled: boolean) => (await send('PATCH', '/flags/a', { enabled })).headers['flags-warning']
  await send('POST', '/flags', { key: 'a', enabled: true })
  expect(await warning(false)).toBeUndefined()
  node.isolated = true
  expect(await warning(true)).toContain('this node has lost its peers')
  // The flag is on here already, but maybe not at the others.
  expect(await warning(true)).toContain('this node has lost its peers')
  const plan = await send('POST', '/import?dryRun=true', { flags: [{ key: 'b' }] })
  expect([plan.status, plan.headers['flags-warning']]).toEqual([200, undefined])
})

test('every write and export of a node that has lost some of its peers warns of them', async () => {
  const { send, node } = await createTestbed()
  // A node that has left, and the former address of a live one, answer no clients.
  node.members = [livePeer(), livePeer({ state: 'dead' }), livePeer({ id: 'left', state: 'left' })]
  const created = await send('POST', '/flags', { key: 'a', enabled: true })
  expect([created.headers['flags-warning'], created.headers['flags-unreachable']]).toEqual([undefined, undefined])
  node.members.push(livePeer({ id: 'one', state: 'dead' }), livePeer({ id: 'two', state: 'dead' }))
  const warned = { 'flags-warning': expect.stringContaining('has lost 2 of its peers'), 'flags-unreachable': '2' }
  const off = await send('PATCH', '/flags/a?ack=all', { enabled: false })
  expect(off).toMatchObject({ status: 200, headers: { ...warned, 'flags-replicated': '1/1' } })
  const { id } = (await send('POST', '/keys', { name: 'shop', role: 'read' })).json as { id: string }
  expect(await send('DELETE', `/keys/${id}`)).toMatchObject({ status: 204, headers: warned })
  expect((await send('PATCH', '/flags/missing', { enabled: false })).headers).not.toHaveProperty('flags-warning')
  expect((await send('GET', '/export')).headers['flags-warning']).toContain('has lost 2 of its peers')
})

test('a write warns if fewer nodes confirm it than it asked for, also one without Flags-Replicated', async () => {
  const { send, replica } = await createTestbed()
  replica.pretendPeers(['127.0.0.1:7947', '127.0.0.1:7948'])
  const warning = 'the change is stored, but only 1 of 3 nodes confirmed it in time'
  const query = '?ack=majority&timeoutMs=1'
  expect((await send('POST', '/flags?ack=all', { key: 'a' })).headers).not.toHaveProperty('flags-warning')
  const peers = replica.peers()
  replica.pretendPeers([])
  const silent = vi.spyOn(replica, 'peers').mockReturnValue(peers)
  onTestFinished(() => silent.mockRestore())
  expect((await send('PATCH', `/flags/a${query}`, { description: 'x' })).headers['flags-warning']).toBe(warning)
  expect((await send('POST', `/keys${query}`, { name: 'shop', role: 'read' })).headers['flags-warning']).toBe(warning)
})

test('an export of such a node warns that it can lack changes, because it can be a backup', async () => {
  const { send, node } = await createTestbed()
  const warning = async () => (await send('GET', '/export')).headers['flags-warning']
  expect(await warning()).toBeUndefined()
  node.isolated = true
  expect(await warning()).toContain('may be missing changes')
})

test('an export of a misspelled namespace warns that it is empty, because it can replace a backup', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags?namespace=shop', { key: 'a' })
  const warning = async (namespace: string) =>
    (await send('GET', `/export?namespace=${namespace}`)).headers['flags-warning']
  expect(await warning('shop')).toBeUndefined()
  expect(await warning('shpo')).toBe('no flag is in the namespace shpo, so check the spelling')
})

test('OFREP answers of such a node carry the reason STALE in their metadata, and another ETag than fresh ones', async () => {
  const { send, node, catalog } = await createTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true, metadata: { team: 'shop' } })
  const fresh = await send('POST', bulk, context)
  const { etag } = fresh.headers as { etag: string }
  node.isolated = true
  const one = await send('POST', `${bulk}/a`, context)
  expect(one.json).toMatchObject({ value: true, reason: 'STATIC', metadata: { team: 'shop', reason: 'STALE' } })
  const all = await send('POST', bulk, context, { 'if-none-match': etag })
  expect(all.status).toBe(200)
  expect(all.json).toMatchObject({
    flags: [{ key: 'a', value: true, reason: 'STATIC', metadata: { reason: 'STALE' } }],
    metadata: { version: catalog.root(), reason: 'STALE' },
  })
  node.isolated = false
  expect((await send('POST', bulk, context, { 'if-none-match': etag })).status).toBe(304)
})

test('the mesh view and the metrics tell isolation, and how long changes took to arrive', async () => {
  const { send, node } = await createTestbed()
  node.arrived(30)
  node.arrived(70_000)
  node.isolated = true
  expect((await send('GET', '/mesh')).json).toMatchObject({ isolated: true })
  const { text } = await send('GET', '/metrics')
  expect(text).toContain('flags_mesh_isolated 1')
  expect(text).toContain('flags_convergence_seconds_bucket{le="0.025"} 0')
  expect(text).toContain('flags_convergence_seconds_bucket{le="0.05"} 1')
  expect(text).toContain('flags_convergence_seconds_bucket{le="60"} 1')
  expect(text).toContain('flags_convergence_seconds_count 2')
})

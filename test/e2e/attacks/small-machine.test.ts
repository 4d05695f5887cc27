import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { peakResidentBytes } from '../../support/cluster/process-figures.ts'

const megabyte = 2 ** 20
const adminKey = 'an-admin-key-for-attacks'

/** Starts a node that sizes its limits for 512 MB. A real cap needs root, so the tests check its peak instead. */
async function startOnSmallMachine(heapOption = '--max-old-space-size=256') {
  const NODE_OPTIONS = `${heapOption} --import=data:text/javascript,process.constrainedMemory=()=>${512 * megabyte}`
  const env = { NODE_OPTIONS, FLAGS_ADMIN_KEY: adminKey }
  const node = await startNode({ dataDir: makeDirectory(), cluster: uniqueCluster(), env })
  const send = (path: string, body?: object, headers?: object) =>
    fetch(node.url + path, {
      headers: { authorization: `Bearer ${adminKey}`, 'content-type': 'application/json', ...headers },
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    })
  return { node, send, peakMb: () => peakResidentBytes(node.pid) / megabyte }
}

test.each([
  ['with a length', 'Content-Length: 250000\r\n\r\n', '', 240],
  // Each of these also has a parser and a request object, which take about 30 KB.
  ['chunked', 'Transfer-Encoding: chunked\r\n', '\r\nfffff\r\n', 400],
])('bodies without an API key leave room for valid requests: %s', async (_, headers, rest, peakMbMax) => {
  const { node, send, peakMb } = await startOnSmallMachine()
  await send('/flags', { key: 'checkout' })
  const sockets: Socket[] = []
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
  })
  while (sockets.length < 4_000) {
    const socket = connect(Number(new URL(node.url).port), '127.0.0.1').on('error', () => undefined)
    sockets.push(socket.resume())
    await once(socket, 'connect')
    socket.write(`POST /evaluate HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n${headers}`)
  }

  // The node finds all bodies at once, as it would on a busy machine.
  process.kill(node.pid, 'SIGSTOP')
  const body = Buffer.from(rest + ' '.repeat(250_000))
  for (const socket of sockets) socket.write(body)
  const context = { targetingKey: 'user-1', note: 'x'.repeat(10_000) }
  const valid = send('/ofrep/v1/evaluate/flags/checkout', { context })
  process.kill(node.pid, 'SIGCONT')

  expect((await valid).status).toBe(200)
  await expect.poll(() => sockets.every(({ destroyed }) => destroyed), { timeout: 60_000 }).toBe(true)
  expect(peakMb()).toBeLessThan(peakMbMax)
})

test('a response for older Unleash SDKs that cannot fit is refused before it is built', async () => {
  const { send, peakMb } = await startOnSmallMachine()
  const included = Array.from({ length: 50_000 }, () => crypto.randomUUID())
  const rules = [{ if: { segment: 'customers' }, serve: { variation: 'on' } }]
  const flags = Array.from({ length: 300 }, (_, i) => ({ key: `flag-${i}`, enabled: true, rules }))
  expect((await send('/import', { flags, segments: [{ key: 'customers', included }] })).status).toBe(200)

  const refused = await send('/api/client/features')
  expect(refused.status).toBe(503)
  expect(await refused.text()).toContain('Update the SDK')
  expect(await (await send('/api/client/features/flag-0')).text()).toContain(included[7])
  expect((await send('/api/client/features', undefined, { 'unleash-client-spec': '5.2.0' })).status).toBe(200)
  expect(peakMb()).toBeLessThan(300)
})

const contexts = Array.from({ length: 100 }, (_, i) => ({ targetingKey: `user-${i}` }))

test.each([
  ['/whatif', { key: 'labels', patch: { enabled: true }, contexts }],
  ['/evaluate/batch', { requests: contexts.map((context) => ({ flagKey: 'labels', context })) }],
])('concurrent requests to %s share the memory for their responses', async (path, body) => {
  const { send, peakMb } = await startOnSmallMachine()
  const variations = { all: `€${'x'.repeat(58_000)}` }
  await send('/flags', { key: 'labels', variations, offVariation: 'all', fallthrough: { variation: 'all' } })
  const countResults = async () => {
    const { results, code } = (await (await send(path, body)).json()) as { results?: unknown[]; code?: string }
    return results?.length ?? code
  }

  const outcomes = await Promise.all(Array.from({ length: 60 }, countResults))
  expect(outcomes).toContain(100)
  for (const outcome of outcomes) expect(outcome).toBeOneOf([100, 'OVERLOADED'])
  expect(await countResults()).toBe(100)
  expect(peakMb()).toBeLessThan(450)
})

test('patterns that compile to large programs do not exhaust the heap', async () => {
  const { send, peakMb } = await startOnSmallMachine()
  for (let flag = 0; flag < 6; flag++) {
    const values = Array.from({ length: 300 }, (_, i) => `^[a-z.]{1,64}@[a-z]{1,63}\\.corp${flag}-${i}\\.example$`)
    const rules = [{ if: { attribute: 'email', op: 'matches', values }, serve: { variation: 'on' } }]
    await send('/flags', { key: `flag-${flag}`, enabled: true, rules, fallthrough: { variation: 'off' } })
  }

  const context = { targetingKey: 'ann', email: 'ann@mail.corp1-299.example' }
  expect(await (await send('/ofrep/v1/evaluate/flags', { context })).json()).toMatchObject({
    flags: [false, true, false, false, false, false].map((value) => ({ value })),
  })
  expect(peakMb()).toBeLessThan(350)
})

test('YAML parsers stay within the free memory', async () => {
  // Node.js would let the heap option override each thread's own limit.
  const { node, peakMb } = await startOnSmallMachine('')
  const headers = { authorization: `Bearer ${adminKey}`, 'content-type': 'application/yaml' }
  const send = (body: string) => fetch(`${node.url}/import`, { method: 'POST', headers, body })

  const large = `flags:\n${'- { key: a, tags: [a, b, c] }\n'.repeat(100_000)}`
  for (const refused of await Promise.all([send(large), send(large)]))
    expect(await refused.text()).toContain('send it as JSON')
  expect((await send('flags: [{ key: checkout }]')).status).toBe(200)
  expect(peakMb()).toBeLessThan(512)
})

test('a segment with 50,000 numeric IDs gets a short error', async () => {
  const { send } = await startOnSmallMachine()
  const refused = await send('/segments', { key: 'customers', included: Array.from({ length: 50_000 }, (_, i) => i) })
  expect(await refused.json()).toMatchObject({ code: 'MALFORMED', errors: expect.objectContaining({ length: 1_000 }) })
})

test('concurrent reads of a long segment history take turns', async () => {
  const { send, peakMb } = await startOnSmallMachine()
  for (let upload = 0; upload < 5; upload++) {
    const included = Array.from({ length: 50_000 }, () => crypto.randomUUID())
    expect((await send('/import', { flags: [], segments: [{ key: 'customers', included }] })).status).toBe(200)
  }

  const responses = await Promise.all(Array.from({ length: 40 }, () => send('/segments/customers/history')))
  expect(responses.map(({ status }) => status)).toEqual(Array(40).fill(200))
  expect(peakMb()).toBeLessThan(400)
})

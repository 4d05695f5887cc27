import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { ask, metric } from '../../support/cluster/api.ts'
import { makeDirectory, type NodeProcess, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { until } from '../../support/cluster/until.ts'
import { testWith } from '../../support/test-with.ts'
import { heldBy, memoryReturns, startSmallNode, watchNode } from './watch-node.ts'

/** Opens streams without reading their responses. */
async function openUnread(node: NodeProcess, count: number, path: string): Promise<Socket[]> {
  const before = await metric(node, 'flags_streams')
  const sockets: Socket[] = []
  for (let i = 0; i < count; i++) {
    const socket = connect(Number(new URL(node.url).port), '127.0.0.1').pause()
    socket.on('error', () => undefined)
    socket.write(`GET ${path} HTTP/1.1\r\nHost: x\r\n\r\n`)
    sockets.push(socket)
    // Opens no more connections than the system accepts at a time.
    if (i % 100 === 99) await new Promise((resolve) => setImmediate(resolve))
  }
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
  })
  await until(`${count} streams are open`, async () =>
    (await metric(node, 'flags_streams')) - before === count ? true : null,
  )
  return sockets
}

test('1,500 unread streams take little memory while thousands of flags change', async () => {
  // A small log, because log entries are not part of this test.
  const node = await startSmallNode(256, { args: ['--log-entries-max', '1000'] })
  const importRound = async (round: number) => {
    const enabled = (i: number) => i % 2 === round % 2
    const flags = Array.from({ length: 2_000 }, (_, i) => ({ key: `flag-${i}`, enabled: enabled(i) }))
    expect((await ask(node, 'POST', '/import', { flags }))?.status).toBe(200)
  }
  for (let round = 0; round < 3; round++) await importRound(round)
  const before = await heldBy(node)
  const sockets = [...(await openUnread(node, 750, '/stream')), ...(await openUnread(node, 750, '/ofrep/v1/stream'))]
  const watch = await watchNode(node)
  for (let round = 3; round < 9; round++) await importRound(round)
  for (let i = 0; i < 100; i++) await ask(node, 'PATCH', `/flags/flag-${i}`, { description: 'changed' })
  const { peakMb } = await watch.stop()
  expect(peakMb).toBeLessThan(before.residentMb + 200)
  for (const socket of sockets) socket.destroy()
  await until('all streams are gone', async () => ((await metric(node, 'flags_streams')) === 0 ? true : null))
  await memoryReturns(node, before)
})

// Other systems have no 127.0.0.2.
testWith('Linux', process.platform === 'linux')(
  'one key takes no more than half of the streams, and the next still gets its own',
  async () => {
    const adminKey = 'an-admin-key-for-attacks'
    const env = { FLAGS_ADMIN_KEY: adminKey }
    const node = await startNode({ dataDir: makeDirectory(), cluster: uniqueCluster(), env })
    const make = async (name: string) => {
      const response = await fetch(`${node.url}/keys`, {
        method: 'POST',
        headers: { 'x-api-key': adminKey, 'content-type': 'application/json' },
        body: JSON.stringify({ name, role: 'evaluate', rateLimit: 0 }),
      })
      return ((await response.json()) as { secret: string }).secret
    }
    const [greedy, other] = [await make('greedy'), await make('other')]
    const port = Number(new URL(node.url).port)
    /** Opens a stream from this address. Returns the first line of the response. */
    const open = async (key: string, localAddress: string): Promise<string> => {
      const socket = connect({ port, host: '127.0.0.1', localAddress })
      onTestFinished(() => void socket.destroy())
      socket.on('error', () => undefined)
      socket.write(`GET /stream HTTP/1.1\r\nHost: x\r\nX-API-Key: ${key}\r\n\r\n`)
      const [bytes] = (await once(socket, 'data', { signal: AbortSignal.timeout(60_000) })) as [Buffer]
      return bytes.toString('latin1')
    }
    let [opened, rejection] = [0, '']
    for (let i = 0; rejection === '' && i < 60; i++) {
      // Opens 100 streams concurrently from many addresses, so that only the limit of the key applies.
      const responses = await Promise.all(Array.from({ length: 100 }, () => open(greedy, `127.0.0.${2 + (i % 50)}`)))
      opened += responses.filter((response) => response.startsWith('HTTP/1.1 200 ')).length
      rejection = responses.find((response) => response.startsWith('HTTP/1.1 503 ')) ?? ''
    }
    expect(opened).toBe(5_000)
    expect(rejection).toContain('This key has 5000 open streams')
    expect(rejection.toLowerCase()).toContain('retry-after: 5')
    expect(await open(other, '127.0.0.99')).toMatch(/^HTTP\/1.1 200 /)
  },
)

import { randomBytes } from 'node:crypto'
import { connect, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { documentsKeptBytesMax } from '../../../src/base/limits.ts'
import { ask } from '../../support/cluster/api.ts'
import type { NodeProcess } from '../../support/cluster/node-process.ts'
import { until } from '../../support/cluster/until.ts'
import { heldBy, memoryReturns, type SmallNode, startSmallNode, watchNode } from './watch-node.ts'

/** Starts a node with a ruleset of 20 MB that does not compress well. */
async function startLarge(): Promise<SmallNode> {
  const node = await startSmallNode(256, { args: ['--log-entries-max', '1000'] })
  for (let part = 0; part < 10; part++) {
    const flags = Array.from({ length: 34 }, (_, i) => ({
      key: `flag-${part}-${i}`,
      type: 'string',
      variations: { text: randomBytes(45_000).toString('base64') },
      fallthrough: { variation: 'text' },
    }))
    const response = await ask(node, 'POST', '/import', { flags })
    expect(response?.status, JSON.stringify(response?.body)).toBe(200)
  }
  return node
}

interface Unread {
  readonly sockets: readonly Socket[]
  /** Returns the status lines of the responses that have begun. */
  begun(): Promise<string[]>
}

/** Requests a path `count` times, each on its own connection, and reads only the beginning of each response. */
function askUnread(node: NodeProcess, count: number, path: (i: number) => string, encoding: string): Unread {
  const begun: string[] = []
  const sockets = Array.from({ length: count }, (_, i) => {
    const socket = connect(Number(new URL(node.url).port), '127.0.0.1')
    onTestFinished(() => void socket.destroy())
    socket.on('error', () => undefined)
    socket.once('data', (bytes: Buffer) => {
      begun.push(bytes.toString('latin1').split('\r\n')[0] ?? '')
      socket.pause()
    })
    socket.write(`GET ${path(i)} HTTP/1.1\r\nHost: x\r\nAccept-Encoding: ${encoding}\r\n\r\n`)
    return socket
  })
  return {
    sockets,
    begun: async () => {
      await until('all are answered', async () => (begun.length === count ? true : null))
      return begun
    },
  }
}

const attacks: readonly [what: string, path: (i: number) => string, encoding: string][] = [
  ['compressed', () => '/ruleset', 'br'],
  ['as they are', () => '/ruleset', 'identity'],
  ['of exports', () => '/export', 'gzip'],
  ['compressed, each of another environment', (i) => `/ruleset?environment=e${i}`, 'gzip'],
]

test('60 unread responses of 20 MB take the memory of a few', async () => {
  const node = await startLarge()
  const before = await heldBy(node)
  for (const [what, path, encoding] of attacks) {
    const watch = await watchNode(node)
    const { sockets, begun } = askUnread(node, 60, path, encoding)
    const lines = await begun()
    const counts = Object.entries(Object.groupBy(lines, (line) => line)).map(([line, of]) => `${of?.length} x ${line}`)
    console.log(`${what}: ${counts}`)
    const { peakMb } = await watch.stop()
    expect(peakMb).toBeLessThan(before.residentMb + 300)
    for (const socket of sockets) socket.destroy()
  }
  // The cached documents stay in memory for later requests.
  await memoryReturns(node, before, documentsKeptBytesMax / 2 ** 20)
  const exported = (await (await fetch(`${node.url}/export`)).json()) as { flags: unknown[] }
  expect(exported.flags).toHaveLength(340)
})

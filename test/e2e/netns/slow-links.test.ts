import { randomBytes } from 'node:crypto'
import { afterAll, afterEach, expect, onTestFinished, test } from 'vitest'
import { ask, convergence, flagKeysOf } from '../../support/cluster/api.ts'
import { until } from '../../support/cluster/until.ts'
import type { Host } from '../../support/cluster/virtual-network.ts'
import { WireMesh } from '../../support/cluster/wire-mesh.ts'

const mesh = new WireMesh(2)
const [first, second] = mesh.hosts as [Host, Host]
afterEach(() => mesh.network.heal())
afterAll(() => mesh.stop())

const flags = (count: number, bytes = 120) =>
  Array.from({ length: count }, (_, i) => ({
    key: `f${i}`,
    type: 'boolean',
    variations: { on: true, off: false },
    enabled: true,
    offVariation: 'off',
    fallthrough: { variation: 'on' },
    description: randomBytes(bytes).toString('hex'),
  }))

test.each([
  { kbit: 512, loss: 0, count: 3_000 },
  { kbit: 1_024, loss: 1, count: 6_000 },
])(
  'a new node behind $kbit kbit/s and $loss % loss reports its progress, and is ready when it has all flags',
  async ({ kbit, loss, count }) => {
    const full = await mesh.start(first)
    onTestFinished(async () => void (await full.end('SIGKILL')))
    const document = { flags: flags(count) }
    expect((await ask(full, 'POST', '/import', document))?.status).toBe(200)
    mesh.network.throttle(first, kbit)
    mesh.network.lose(loss)
    const linkMs = (8 * JSON.stringify(document).length) / kbit
    // Without a seed, a node that discovers no peer within a second is the first of its mesh.
    const args = ['--seeds', `${first.address}:7946`]
    const empty = await mesh.start(second, { message: 'listening', args })
    onTestFinished(async () => void (await empty.end('SIGKILL')))
    const progress: unknown[] = []
    await until(
      'the new node is ready',
      async () => {
        const response = await ask(empty, 'GET', '/health/ready')
        if (response?.status === 200) return true
        progress.push(response?.body.progress)
        return null
      },
      4 * linkMs,
    )
    expect((await flagKeysOf(empty)).size).toBe(count)
    expect(progress).toContainEqual({ received: expect.any(Number), expected: 3 * count })
  },
)

test('changes of single flags overtake an import on a slow link', async () => {
  const author = await mesh.start(first)
  onTestFinished(async () => void (await author.end('SIGKILL')))
  const peer = await mesh.start(second, { args: ['--seeds', `${first.address}:7946`] })
  onTestFinished(async () => void (await peer.end('SIGKILL')))
  // The log entry of a change exceeds a packet.
  const [old, fresh] = [flags(400, 900), flags(400, 900)]
  await ask(author, 'POST', '/import', { flags: old })
  await ask(author, 'POST', '/flags', { ...old[0], key: 'other' })
  await convergence([author, peer])
  mesh.network.throttle(first, 1_000)
  // Waiting for the peer could outlast the transfer, and leave nothing to overtake.
  expect((await ask(author, 'POST', '/import?ack=none', { flags: fresh }))?.status).toBe(200)
  const startedMs = performance.now()
  for (const key of ['f7', 'other']) {
    await ask(author, 'PATCH', `/flags/${key}`, { enabled: false })
    await until(`${key} is off`, async () => (await ask(peer, 'GET', `/flags/${key}`))?.body.enabled === false || null)
  }
  process.stdout.write(`both flags were off after ${Math.round(performance.now() - startedMs)} ms\n`)
  expect((await ask(peer, 'GET', '/flags/f9'))?.body.description).toBe(old[9]?.description)
  await convergence([author, peer])
})

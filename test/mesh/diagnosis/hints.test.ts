import { expect, test, vi } from 'vitest'
import { freeUdpPort } from '../../../scripts/cluster/free-ports.ts'
import { type HintDeps, Hints } from '../../../src/mesh/diagnosis/hints.ts'
import { HostWatch } from '../../../src/mesh/diagnosis/host-watch.ts'
import { ReachabilityWatch } from '../../../src/mesh/diagnosis/reachability-watch.ts'
import { SilentSenders } from '../../../src/mesh/diagnosis/silent-senders.ts'
import { parseKeyring } from '../../../src/mesh/transport/keyring.ts'
import { untilAllSee } from '../../support/cluster/loopback-network.ts'
import { untilTrue } from '../../support/cluster/until.ts'
import { networkOf } from '../network-of.ts'

const [key, otherKey] = [1, 2].map((byte) => parseKeyring(Buffer.alloc(32, byte).toString('base64')))

test('another mesh in the same network is named with both possible causes, and does not count as an attack', async (context) => {
  const multicast = { host: '239.255.70.71', port: await freeUdpPort() }
  const net = networkOf(context, { multicast })
  const production = [await net.start({ keyring: key! }), await net.start({ keyring: key! })]
  await untilAllSee(production, 'alive')
  const staging = await net.start({ keyring: otherKey! })
  const { mesh } = production[0]!
  await untilTrue('it has heard the other mesh', () => mesh.counters().drops.badSeal > 2 && mesh.hints().length > 0)
  const [hint] = mesh.hints()
  expect(hint).toMatch(/at 127\.0\.0\.1: if they belong to this cluster, .* same key .*; if not, both clusters work/)
  expect(hint).toContain('--cluster')
  expect(production.map((node) => node.mesh.counters().datagramsWithUnknownKey)).toEqual([0, 0])
  // A node that contacts this one, for example with a wrong key and this node as seed, does count.
  staging.mesh.membership.join([mesh.address])
  await untilTrue('it counts', () => mesh.counters().datagramsWithUnknownKey > 0)
})

test('a mesh with another name causes no hints', async (context) => {
  const multicast = { host: '239.255.70.71', port: await freeUdpPort() }
  const net = networkOf(context, { multicast })
  const nodes = await Promise.all([net.start(), net.start()])
  const neighbour = await networkOf(context, { multicast }).start({ keyring: key! })
  await untilAllSee(nodes, 'alive')
  await untilTrue('they hear it', () => nodes[0]!.mesh.counters().drops.foreignMesh > 0)
  expect([...nodes, neighbour].map(({ mesh }) => mesh.hints())).toEqual([[], [], []])
})

test('an isolated node names the lost peers and the command that removes them, and a peer that left causes no hint', async (context) => {
  const net = networkOf(context)
  const lost = { id: '00000000000000cc', name: 'pi-3', address: '127.0.0.1:9', url: 'http://127.0.0.1:9' }
  const { mesh } = await net.start({}, [lost])
  expect(mesh.hints()).toEqual([expect.stringMatching(/^isolated from pi-3 \(00000000000000cc\): .*flags-mesh forget/)])
  mesh.forget(lost.id)
  expect(mesh.hints()).toEqual([])
  const other = await net.start()
  other.mesh.membership.join([mesh.address])
  await untilAllSee(net.nodes, 'alive')
  net.nodes.splice(net.nodes.indexOf(other), 1)
  await other.mesh.stop()
  await untilTrue('it has left', () => mesh.membership.members().some(({ state }) => state === 'left'))
  expect(mesh.hints()).toEqual([])
})

/** Returns the peers whose requests have failed for `failingMs`. */
function failing(failingMs: number, failure: string): Pick<HintDeps, 'unreachable'> {
  const reach = new ReachabilityWatch({ info: vi.fn(), warn: vi.fn(), debug: vi.fn() } as never)
  for (const startedMs of [0, failingMs])
    reach.onDelivery({ to: '10.0.0.2:7946', url: 'http://10.0.0.2:8080', startedMs, endedMs: startedMs, failure })
  return { unreachable: () => reach.list() }
}

/** Returns a node that has announced itself for `forMs`, and was last a member or not. */
function announcing(forMs: number, isMember = false): Pick<HintDeps, 'silent'> {
  const senders = new SilentSenders({ info: vi.fn(), warn: vi.fn(), debug: vi.fn() }, () => isMember)
  for (const ms of [0, forMs]) senders.onHello('192.168.1.2:7946', { host: '10.0.0.3', port: 7946 }, ms)
  return { silent: () => senders.list(forMs) }
}

/** Returns the host of a node that sent its last packet of an unknown version before `agoMs`. */
function incompatible(agoMs: number): Pick<HintDeps, 'incompatibleHosts'> {
  const versions = new HostWatch()
  versions.onPacket({ host: '10.0.0.3', port: 7946 }, 0)
  return { incompatibleHosts: () => versions.hosts(agoMs) }
}

const seeds = (...states: ('met' | 'unanswered' | 'unresolved')[]) => ({
  seeds: () => states.map((state, index) => ({ seed: `seed-${index}:7946`, state })),
})

const [rejected, cutOff] = ['ECONNREFUSED', 'connected, but no answer within 5 s']

type Row = [problem: string, healthy: string, hint: RegExp, parts: Partial<HintDeps>, similar: Partial<HintDeps>]

test.each<Row>([
  ['no network', 'a network without peers', /^no network/, { isOffline: () => true }, {}],
  ['a closed port', 'a peer that restarts', /allow TCP/, failing(5_000, rejected), failing(1_000, rejected)],
  ['a small MTU', 'one lost answer', /lower the MTU/, failing(5_000, cutOff), failing(1_000, cutOff)],
  [
    'a foreign program',
    'a peer that stops',
    /a proxy passes/,
    failing(5_000, 'status 404'),
    failing(1_000, 'status 503'),
  ],
  ['a wrong --advertise', 'a node that starts', /^no answer from 192\.168/, announcing(6_000), announcing(4_000)],
  ['a blocked port', 'a node behind NAT', /allow UDP to its address/, announcing(20_000), announcing(20_000, true)],
  ['an old release', 'an upgraded node', /^ignoring 10\.0\.0\.3 .*upgrade/, incompatible(10_000), incompatible(61_000)],
  ['an unknown seed', 'a seed that is a member', /^cannot resolve the seed seed-0/, seeds('unresolved'), seeds('met')],
  [
    'a mesh without its seeds',
    'a mesh with one of two seeds',
    /^no answer from the seed seed-0:7946, seed-1/,
    seeds('unanswered', 'unanswered'),
    { ...seeds('met', 'unanswered'), liveCount: () => 3 },
  ],
])('%s causes a hint, and %s causes none', (_problem, _healthy, hint, parts, similar) => {
  const noHosts = () => []
  const quiet: HintDeps = {
    incompatibleHosts: noHosts,
    otherKeyHosts: noHosts,
    seeds: noHosts,
    unreachable: noHosts,
    silent: noHosts,
    lost: noHosts,
    isOffline: () => false,
    liveCount: () => 0,
    self: () => '10.0.0.1:7946',
    logger: { warn: vi.fn() },
  }
  expect(new Hints({ ...quiet, ...parts }).list()).toEqual([expect.stringMatching(hint)])
  expect(new Hints({ ...quiet, ...similar }).list()).toEqual([])
})

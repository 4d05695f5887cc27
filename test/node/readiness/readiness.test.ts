import { expect, test } from 'vitest'
import { Readiness, readinessTickMs } from '../../../src/node/readiness/readiness.ts'
import { type Claim, dataRanks, faults } from '../../../src/node/readiness/standing.ts'
import type { ReplicationFault } from '../../../src/replica/ports.ts'
import { encodeRestoreMarker } from '../../../src/replica/restore-marker.ts'
import { livePeer, loneNode } from '../../support/in-memory/node-view.ts'

const healthy: Claim = {
  id: '0',
  dataRank: dataRanks.established,
  severity: 0,
  groupSize: 3,
  highestId: '0',
  hasLostAsker: false,
  isHostRewritten: false,
}
const group = (groupSize: number, more?: Partial<Claim>): Claim => ({
  ...healthy,
  groupSize,
  hasLostAsker: true,
  ...more,
})

interface World {
  live: number
  dead: number
  values: number
  claim?: Claim
  fault?: ReplicationFault
  peerRoot?: string
  areChecked?: boolean
  restoredWallMs?: number
}

/** `after` changes what the node sees, and resolves with the reason why it is then not ready. */
function start() {
  const world: World = { live: 2, dead: 0, values: 1 }
  const members = () =>
    Array.from({ length: world.live + world.dead }, (_, i) =>
      livePeer({ id: `${i}`, state: i < world.live ? 'alive' : 'dead' }),
    )
  const readiness = new Readiness({
    startup: { isStarting: () => false, reason: () => null, isUnconfirmed: () => false, awaitsFirstWrite: () => false },
    node: () => loneNode({ members }),
    rules: {
      fault: () => world.fault,
      get: () =>
        encodeRestoreMarker('0'.repeat(16), {
          backupWallMs: 0,
          restoredWallMs: world.restoredWallMs ?? 0,
          members: [],
        }),
      peers: () => (world.areChecked === false ? [] : [{ root: world.peerRoot } as never]),
      root: () => 'ours',
      silentPeers: () => [],
      size: () => ({ values: world.values, tombstones: 0 }),
    },
    askBalancer: async () => world.claim,
    isActivating: () => false,
    isClockTrusted: () => true,
    now: () => ({ monotonicMs: 0, wallMs: 0 }),
    logger: { info() {}, warn() {} },
  })
  async function after(change: Partial<World>, ms = readinessTickMs) {
    Object.assign(world, change)
    for (let atMs = 0; atMs < ms; atMs += readinessTickMs) await readiness.tick()
    return readiness.reason()?.replace(': ask another node', '')
  }
  return { readiness, after }
}

test.each<[string, Partial<World>, (keyof typeof faults)?]>([
  ['one of three yields', { live: 0, dead: 2, claim: group(2) }, 'cutOff'],
  ['two of five yield', { live: 1, dead: 3, claim: group(3) }, 'cutOff'],
  ['two of three serve', { live: 1, dead: 1, claim: group(1) }],
  ['the half with the highest id serves', { live: 1, dead: 2, claim: group(2) }],
  ['the other half yields', { live: 1, dead: 2, claim: group(2, { highestId: 'f' }) }, 'cutOff'],
  ['the last node serves', { live: 0, dead: 2 }],
  ['a node with data outranks two empty ones', { live: 0, dead: 2, claim: group(2, { dataRank: dataRanks.empty }) }],
  ['and does so after their first write', { live: 0, dead: 2, claim: group(2, { dataRank: dataRanks.unconfirmed }) }],
  ['empty nodes yield to a single one with data', { values: 0, claim: group(1) }, 'empty'],
  ['a node that is behind yields to a healthy peer', { fault: 'behind', claim: healthy }, 'behind'],
  ['but not to an isolated one', { fault: 'behind', claim: group(1) }],
  ['nor to one with the same fault', { fault: 'behind', claim: { ...healthy, severity: faults.behind.severity } }],
  ['three old nodes yield to a restored one', { claim: group(1, { restoredWallMs: 1 }) }, 'superseded'],
  ['which does not yield to them', { live: 0, dead: 2, restoredWallMs: 1, claim: group(3, { restoredWallMs: 0 }) }],
  [
    'but does to a larger group that reports no restore time',
    { live: 0, dead: 2, restoredWallMs: 1, claim: group(2) },
    'cutOff',
  ],
])('%s', async (_name, world, fault) => {
  expect(await start().after(world)).toBe(fault && faults[fault].reason)
})

test.each([
  ['when it has caught up', { peerRoot: 'ours' }, 500],
  ['when no other node serves', { claim: undefined }, 500],
  ['after ten seconds without a synchronization', {}, 10_000],
])('a node that has its peers back serves %s', async (_name, change, ms) => {
  const { after } = start()
  await after({ live: 0, dead: 2, claim: group(2) })
  expect(await after({ live: 2, dead: 0, claim: healthy })).toBe(faults.catchingUp.reason)
  expect(await after(change, ms)).toBeUndefined()
})

test.each([
  ['at once if a peer refuses it', '', readinessTickMs],
  ['within ten seconds otherwise', 'ours', 10_000],
])('an old node yields to a later restore %s, until it has merged', async (_name, peerRoot, ms) => {
  const { readiness, after } = start()
  await after({ claim: healthy })
  await after({ peerRoot, claim: { ...healthy, restoredWallMs: 1 } }, ms)
  readiness.onStarted()
  expect(readiness.isSuperseded()).toBe(true)
  expect([await after({}, 2_000), readiness.behind()]).toEqual([faults.superseded.reason, 'stale'])
  expect(await after({ restoredWallMs: 1 })).toBeUndefined()
})

test('a node that starts among its peers serves at once, until it stops', async () => {
  const { readiness, after } = start()
  await after({ live: 0, dead: 2, claim: group(2) })
  await after({ live: 2, dead: 0, claim: healthy })
  readiness.onStarted()
  expect(readiness.reason()).toBeNull()
  readiness.drain()
  expect(readiness.reason()).toBe('stopping: ask another node')
})

test('a slow disk fails the health check first, then refuses only writes, and recovers with a quick one', async () => {
  const { readiness, after } = start()
  const endImport = readiness.disk.onAppend(20_000_000)
  expect(await after({ claim: healthy }, 10_000)).toBeUndefined()
  endImport()
  const end = readiness.disk.onAppend(500)
  expect([await after({}, 1_000), readiness.isYielding()]).toEqual([faults.slowDisk.reason, false])
  end()
  await after({}, 1_500)
  expect([readiness.isYielding(), readiness.behind(), readiness.isStale()]).toEqual([true, null, false])
  readiness.disk.onAppend(500)()
  expect(await after({})).toBeUndefined()
})

test('an isolated node stays out while the others are slow to declare it dead', async () => {
  const { after } = start()
  await after({ live: 0, dead: 2, claim: group(2) })
  expect(await after({ claim: healthy }, 30_000)).toBe(faults.cutOff.reason)
})

test('a node that has just begun to catch up does not outrank the peer whose changes it lacked', async () => {
  const { readiness, after } = start()
  await after({ fault: 'incomplete', claim: healthy })
  expect([await after({ fault: undefined }), readiness.standing().severity]).toEqual([
    undefined,
    faults.unsynced.severity,
  ])
  await after({}, 10_000)
  expect(readiness.standing().severity).toBe(0)
})

test.each<[string, Partial<World>]>([
  ['the others have not noticed its return', { claim: group(2) }],
  [
    'it has only found the peer that the load balancer does not pick',
    { live: 1, dead: 1, claim: group(2, { id: '1' }) },
  ],
  ['its peers are still being checked', { claim: healthy, areChecked: false }],
])('a reconnected node stays out while %s', async (_name, change) => {
  const { after } = start()
  await after({ live: 0, dead: 2, claim: group(2) })
  expect(await after({ live: 2, dead: 0, ...change })).toBe(faults.catchingUp.reason)
  expect(await after({}, 10_000)).toBeUndefined()
})

test.each([
  ['nothing', undefined],
  ['another cluster', { ...healthy, id: '' }],
])('a node warns while %s answers at its public URL', async (_name, claim) => {
  const { readiness, after } = start()
  const url = 'https://flags.example.com'
  await after({ claim }, 15_000)
  expect(readiness.hints(url)).toEqual([])
  await after({}, 10_000)
  expect(readiness.hints(url)).toEqual([expect.stringContaining(url)])
  await after({ claim: healthy }, 10_000)
  expect(readiness.hints(url)).toEqual([])
})

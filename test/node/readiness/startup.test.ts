import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { noStamp } from '../../../src/crdt/stamp.ts'
import { Startup, type StartupDeps } from '../../../src/node/readiness/startup.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const stored: StartupDeps = {
  memberCount: () => 0,
  peerRoots: () => [],
  root: () => 'ours',
  seeksNobody: false,
  awaitsNetwork: () => false,
  awaitsSeeds: () => false,
  newMesh: false,
  knowsNothing: false,
  isEmpty: () => false,
  activation: () => undefined,
  joining: () => null,
  url: () => 'http://10.0.0.2:8080',
  hints: () => [],
  hasSilentSeed: () => false,
  logger: { warn: () => undefined },
}
const empty: StartupDeps = { ...stored, knowsNothing: true, isEmpty: () => true }

/** Returns the milliseconds until a node is ready, or -1 if it is not within two minutes. */
function readyAfterMs(deps: StartupDeps): number {
  const startup = new Startup(deps)
  expect(startup.reason()).toMatch(/^waiting for discovery/)
  const startedMs = performance.now()
  let readyMs = -1
  startup.whenReady(() => {
    readyMs = performance.now() - startedMs
  })
  vi.advanceTimersByTime(120_000)
  expect(startup.reason()).toEqual(readyMs < 0 ? expect.any(String) : null)
  return readyMs
}

test('a node with data is ready when a peer has the same root, or after a second without peers', () => {
  expect(readyAfterMs({ ...stored, memberCount: () => 1, peerRoots: () => ['theirs', 'ours'] })).toBe(0)
  expect(readyAfterMs(stored)).toBe(1_025)
  expect(readyAfterMs({ ...stored, seeksNobody: true })).toBe(0)
})

test('a node with data waits at most ten seconds for peers that do not synchronize', () => {
  expect(readyAfterMs({ ...stored, memberCount: () => 3, peerRoots: () => ['theirs'] })).toBe(10_025)
})

test('a node without data is never ready before it has the flags of its peers', () => {
  expect(readyAfterMs({ ...empty, memberCount: () => 1, peerRoots: () => ['theirs'] })).toBe(-1)
  expect(readyAfterMs({ ...empty, memberCount: () => 2, peerRoots: () => ['ours', 'theirs'] })).toBe(-1)
  expect(readyAfterMs({ ...empty, memberCount: () => 1, peerRoots: () => ['theirs'], newMesh: true })).toBe(-1)
})

test('empty nodes that see each other are ready within a tenth of a second', () => {
  expect(readyAfterMs({ ...empty, memberCount: () => 3, peerRoots: () => ['ours', 'ours', ''] })).toBe(100)
})

test('the first node of a mesh waits a second for discovery, a minute for silent seeds, and not at all with newMesh', () => {
  const warn = vi.fn()
  expect(readyAfterMs({ ...empty, logger: { warn } })).toBe(1_025)
  expect(readyAfterMs({ ...empty, seeksNobody: true, logger: { warn } })).toBe(1_025)
  expect(readyAfterMs({ ...empty, awaitsSeeds: () => true, newMesh: true, logger: { warn } })).toBe(0)
  expect(warn).not.toHaveBeenCalled()
  expect(readyAfterMs({ ...empty, awaitsSeeds: () => true, logger: { warn } })).toBe(60_025)
  expect(warn).toHaveBeenLastCalledWith({ waitedMs: 60_025 }, 'no peer found, ready without flags')
})

test('the time without peers begins again when the only peer disappears', () => {
  const roots = () => (performance.now() - startedMs < 50_000 ? ['theirs'] : [])
  const startedMs = performance.now()
  expect(readyAfterMs({ ...empty, memberCount: () => 1, peerRoots: roots })).toBe(110_025)
})

test('a node without data does not count time without a network, and begins again in another one', () => {
  expect(readyAfterMs({ ...empty, awaitsNetwork: () => true, awaitsSeeds: () => true })).toBe(-1)
  expect(readyAfterMs({ ...empty, awaitsNetwork: () => true, newMesh: true })).toBe(0)
  expect(readyAfterMs({ ...stored, awaitsNetwork: () => true })).toBe(1_025)
  let startedMs = performance.now()
  const passedMs = () => performance.now() - startedMs
  expect(readyAfterMs({ ...empty, awaitsNetwork: () => passedMs() < 70_000 })).toBe(71_025)
  startedMs = performance.now()
  const url = () => `http://${passedMs() < 500 ? '127.0.0.1' : '10.0.0.2'}:8080`
  expect(readyAfterMs({ ...empty, url })).toBe(1_525)
})

test.each([stored, empty])('a pause of the process does not count as time in which peers could answer', (deps) => {
  const startup = new Startup(deps)
  startup.whenReady(() => undefined)
  using _ = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 120_000)
  vi.advanceTimersToNextTimer()
  expect(startup.isStarting()).toBe(true)
})

test('empty nodes wait for a silent seed even if they see each other, but the first write ends the wait', () => {
  const deps = { ...empty, memberCount: () => 1, peerRoots: () => ['ours'], hasSilentSeed: () => true }
  expect(readyAfterMs(deps)).toBe(60_025)
  expect(readyAfterMs({ ...deps, newMesh: true })).toBe(100)
  let isEmpty = true
  const startup = new Startup({ ...deps, isEmpty: () => isEmpty })
  startup.whenReady(() => undefined)
  vi.advanceTimersByTime(2_000)
  expect([startup.awaitsFirstWrite(), startup.reason()]).toEqual([
    true,
    expect.stringContaining('a seed does not answer'),
  ])
  isEmpty = false
  startup.onEvent({ type: 'written', id: 1, stamp: noStamp })
  expect([startup.awaitsFirstWrite(), startup.reason(), startup.isUnconfirmed()]).toEqual([false, null, true])
})

test('a session that brings flags makes a node ready, but one between empty nodes does not', () => {
  let isEmpty = true
  const startup = new Startup({ ...empty, isEmpty: () => isEmpty })
  startup.onEvent({ type: 'synced', with: '10.0.0.2:7946', received: 0, sent: 0 })
  expect(startup.reason()).toMatch(/^waiting for discovery/)
  isEmpty = false
  startup.onEvent({ type: 'synced', with: '10.0.0.2:7946', received: 1, sent: 0 })
  expect(startup.reason()).toBeNull()
})

test('a node that waits names the known problem, or the address at which its peers must reach it', () => {
  const warn = vi.fn()
  const waiting = { ...empty, memberCount: () => 1, peerRoots: () => ['theirs'], logger: { warn } }
  const blocked = new Startup({ ...waiting, hints: () => ['cannot send flags to http://10.0.0.1:8080'] })
  expect(blocked.reason()).toBe('waiting for discovery: cannot send flags to http://10.0.0.1:8080')
  const unreached = new Startup(waiting)
  unreached.whenReady(() => undefined)
  expect(unreached.hints()).toEqual([])
  vi.advanceTimersByTime(10_025)
  const hint = 'no flags received from peers: allow TCP from them to http://10.0.0.2:8080'
  expect(unreached.hints()).toEqual([hint])
  expect(warn).toHaveBeenCalledExactlyOnceWith({ reason: `waiting for discovery: ${hint}` }, 'not ready')
})

test('a node that has received a part of the flags does not blame the firewall for a pause', () => {
  const joining = vi.fn<StartupDeps['joining']>(() => ({ received: 1, expected: 2 }))
  const startup = new Startup({ ...empty, memberCount: () => 1, peerRoots: () => ['theirs'], joining })
  startup.whenReady(() => undefined)
  joining.mockReturnValue(null)
  vi.advanceTimersByTime(10_025)
  expect(startup.hints()).toEqual([])
  expect(startup.reason()).toBe('receiving flags from a peer: the transfer is slow or was interrupted')
})

test('a node is ready when the flags that it received are active, although later ones are being prepared', async () => {
  const { promise, resolve } = Promise.withResolvers<void>()
  const activation = vi.fn(() => promise)
  const startup = new Startup({ ...empty, isEmpty: () => false, activation })
  let calls = 0
  startup.whenReady(() => calls++)
  startup.onEvent({ type: 'synced', with: 'peer', received: 3_000, sent: 0 })
  expect([startup.reason(), calls]).toEqual(['preparing the received flags', 0])
  activation.mockReturnValue(new Promise(() => undefined))
  startup.onEvent({ type: 'synced', with: 'peer', received: 3_000, sent: 0 })
  resolve()
  await expect.poll(() => [startup.reason(), calls]).toEqual([null, 1])
})

test('a node that receives its first flags reports the progress', () => {
  const startup = new Startup({ ...empty, joining: () => ({ received: 1_200, expected: 3_000 }) })
  expect(startup.reason()).toBe('receiving flags from a peer: 1200 of 3000 records')
})

test('the first node of a mesh is not ready again if it then finds peers that have flags', () => {
  let [roots, isEmpty]: [string[], boolean] = [[], true]
  const startup = new Startup({ ...empty, isEmpty: () => isEmpty, peerRoots: () => roots })
  startup.whenReady(() => undefined)
  vi.advanceTimersByTime(2_000)
  expect(startup.reason()).toBeNull()
  roots = ['', 'ours']
  expect(startup.reason()).toBeNull()
  roots = ['theirs']
  expect(startup.reason()).toMatch(/^waiting for discovery/)
  isEmpty = false
  expect(startup.reason()).toBeNull()
})

test.each([2_000, 70_000])('an empty node whose seed answers after %i ms waits for all of its flags', (silentMs) => {
  const world = { roots: ['ours'], isEmpty: true }
  const startup = new Startup({
    ...empty,
    memberCount: () => 1,
    peerRoots: () => world.roots,
    hasSilentSeed: () => world.roots.length < 2,
    isEmpty: () => world.isEmpty,
  })
  startup.whenReady(() => undefined)
  vi.advanceTimersByTime(silentMs)
  const changes = [{ roots: ['ours', ''] }, { roots: ['ours', 'theirs'], isEmpty: false }, { roots: ['ours', 'ours'] }]
  const states = changes.map((change) => {
    Object.assign(world, change)
    vi.advanceTimersByTime(500)
    return startup.isStarting()
  })
  expect(states).toEqual([true, true, false])
})

test('a node of an empty cluster takes no traffic while it prepares restored flags', async () => {
  const { promise, resolve } = Promise.withResolvers<void>()
  let activation: Promise<void> | undefined
  const startup = new Startup({ ...empty, newMesh: true, activation: () => activation })
  startup.whenReady(() => undefined)
  expect(startup.isStarting()).toBe(false)
  activation = promise
  startup.onEvent({ type: 'changed', keys: [], local: false })
  expect(startup.isStarting()).toBe(true)
  resolve()
  await expect.poll(() => startup.isStarting()).toBe(false)
})

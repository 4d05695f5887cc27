import { setTimeout as delay } from 'node:timers/promises'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { runAtOnce } from '../../src/base/pauses/steps.ts'
import { withoutProvenance } from '../../src/catalog/model/resource-change.ts'
import { noStamp } from '../../src/crdt/stamp.ts'
import type { Flag } from '../../src/evaluation/model/model.ts'
import { createRuleset } from '../../src/evaluation/ruleset/ruleset.ts'
import { writeAs } from '../support/write-as.ts'
import { createTestMesh, type TestNode } from './testbed.ts'

const ns = 'default'
const flagOf = ({ catalog }: TestNode) => catalog.flags.get(ns, 'pay') as Flag
const isOn = ({ catalog }: TestNode, environment = 'default') =>
  catalog.ruleset.find(ns, environment, 'pay')?.isOn(Date.now())
const patch = (node: TestNode, body: object) => node.catalog.flags.patch(ns, 'pay', body, writeAs(node.actor))
const inProduction = (enabled: boolean) => ({ environments: { production: { enabled } } })

async function separated(flag: object) {
  const mesh = createTestMesh(2)
  const [a, b] = mesh.nodes as [TestNode, TestNode]
  await a.catalog.flags.create(ns, { key: 'pay', ...flag }, writeAs(a.actor))
  await mesh.converged()
  mesh.cut()
  async function heal() {
    mesh.heal()
    await mesh.converged()
  }
  return { mesh, a, b, heal }
}

/** Waits until the next write has a later stamp on any node. */
async function later(): Promise<void> {
  for (const startMs = Date.now(); Date.now() === startMs; ) await delay(1)
}

const unawareWrites: readonly (readonly [string, (node: TestNode) => Promise<unknown>])[] = [
  [
    'a PUT that corrects the description',
    (node) => node.catalog.flags.put(ns, 'pay', { ...withoutProvenance(flagOf(node)), description: 'new' }, node),
  ],
  ['off and on again', (node) => patch(node, { enabled: false }).then(() => patch(node, { enabled: true }))],
  ['a schedule', (node) => patch(node, { switchSchedule: [{ at: '2020-01-01T00:00:00Z', enabled: true }] })],
  ['a switch for an environment that inherited it', (node) => patch(node, inProduction(true))],
  [
    'a deletion and a new creation',
    async (node) => {
      await node.catalog.flags.remove(ns, 'pay', node)
      await node.catalog.flags.create(ns, { key: 'pay', enabled: true }, node)
    },
  ],
]

test.each(
  unawareWrites.flatMap(([name, write]) => [[name, 'later', write] as const, [name, 'earlier', write] as const]),
)('a switch-off wins against %s that is %s and whose author has not seen it', async (_, order, write) => {
  const { a, b, heal } = await separated({ enabled: true })
  const steps = [() => patch(a, { enabled: false }), () => write(b)]
  for (const step of order === 'later' ? steps : steps.reverse()) await step().then(later)
  await heal()
  expect([a, b].flatMap((node) => [isOn(node), isOn(node, 'production')])).toEqual([false, false, false, false])
  expect(flagOf(a)).toEqual(flagOf(b))
  await patch(b, { enabled: true })
  await heal()
  expect([isOn(a), isOn(b), a.catalog.ruleset.stops(ns, 'pay')]).toEqual([true, true, []])
})

test.each(unawareWrites)('answers for an earlier time show that a switch-off has won against %s', async (_, write) => {
  const { a, b, heal } = await separated({ enabled: true })
  await patch(a, { enabled: false }).then(later)
  await write(b)
  await heal()
  const [atMs, served] = [Date.now(), flagOf(a)]
  const repair = () => a.catalog.stopSettler.settle(ns, 'pay', a.actor)
  for (const step of [later, repair, () => patch(b, { enabled: true })]) {
    await step().then(heal)
    for (const { catalog } of [a, b]) {
      const past = await catalog.rulesetAt({ namespace: ns, key: 'pay', atMs })
      expect(past.flag(ns, 'pay')).toEqual(served)
    }
  }
})

test('a switch-off is recorded at a node that has missed the release', async () => {
  const { a, b, heal } = await separated({ enabled: false })
  await a.catalog.flags.patch(ns, 'pay', { enabled: false }, { ...writeAs(a.actor), reason: 'incident' })
  await later()
  await patch(b, { enabled: true })
  await heal()
  expect([isOn(a), isOn(b)]).toEqual([false, false])
  expect(b.catalog.flags.history(ns, 'pay').map(({ reason }) => reason)).toContain('incident')
})

test('a switch-off in an environment survives the concurrent removal of its settings', async () => {
  const { a, b, heal } = await separated({ enabled: true, ...inProduction(true) })
  await patch(a, inProduction(false)).then(later)
  await patch(b, { environments: null })
  await heal()
  expect([isOn(b), isOn(b, 'production')]).toEqual([true, false])
})

test('a switch-off of default leaves an environment with its own switch on', async () => {
  const { a, b, heal } = await separated({ enabled: true, ...inProduction(true) })
  await patch(a, { enabled: false }).then(later)
  await b.catalog.flags.put(ns, 'pay', withoutProvenance(flagOf(b)), b)
  await heal()
  expect([isOn(b), isOn(b, 'production')]).toEqual([false, true])
})

test('a flag has another version while a stop overrides its switch, and settling stores the result once', async () => {
  const { a, b, heal } = await separated({ enabled: true })
  await patch(a, { enabled: false }).then(later)
  const { value: unaware } = await b.catalog.flags.put(ns, 'pay', withoutProvenance(flagOf(b)), b)
  await heal()
  expect(flagOf(b).version > unaware.version).toBe(true)
  for (const node of [a, b]) await node.catalog.stopSettler.settle(ns, 'pay', node.actor).then(heal)
  const [newest, previous] = b.catalog.flags.history(ns, 'pay')
  expect([newest?.reason, previous?.version]).toEqual([
    expect.stringContaining('It stays off, because a user turned it off'),
    unaware.version,
  ])
  // An earlier release ignores stops.
  const earlier = createRuleset()
  earlier.apply([...b.rules.records()].filter(({ key }) => !key.startsWith('stop|')))
  expect(earlier.flag(ns, 'pay')).toEqual(flagOf(b))
  expect([flagOf(b).enabled, b.catalog.stopSettler.isDue(ns, 'pay')]).toEqual([false, false])
})

test('while a stop overrides a switch, other writes of the flag leave this switch to the repair', async () => {
  const { a, b, heal } = await separated({ enabled: true, ...inProduction(true) })
  await patch(a, inProduction(false)).then(later)
  await patch(b, { environments: { production: { switchSchedule: [{ at: '2020-01-01T00:00:00Z', enabled: true }] } } })
  await heal()
  const { value: again } = await a.catalog.importDocument(runAtOnce(a.catalog.exportDocument()), 'replace', ns, {
    ...a,
    kind: 'preview',
  })
  expect(again.changes).toEqual([])
  await patch(a, { environments: { staging: { enabled: false } } })
  expect(a.catalog.flags.history(ns, 'pay')[0]?.registers).toEqual(['switch|staging'])
  expect([isOn(a, 'production'), a.catalog.stopSettler.isDue(ns, 'pay')]).toEqual([false, true])
})

test.each([
  ['has seen the switch-off', true],
  ['has not seen it', false],
])('a write of an earlier release that %s leaves the flag on: %s', async (_, hasSeen) => {
  const { a } = await separated({ enabled: true })
  const created = a.rules.get('flag|default|pay|switch|default')!
  const { value: off } = await patch(a, { enabled: false })
  const { ends: _ends, ...envelope } = JSON.parse(new TextDecoder().decode(created.value!))
  const value = new TextEncoder().encode(JSON.stringify({ ...envelope, birth: created.stamp }))
  const ruleset = createRuleset()
  ruleset.apply(a.rules.records())
  ruleset.apply([{ key: created.key, stamp: `f${off.version.slice(1)}`, seen: hasSeen ? off.version : noStamp, value }])
  expect(ruleset.flag(ns, 'pay')?.enabled).toBe(hasSeen)
})

test('repeated switch-offs leave one stop', async () => {
  const { a } = await separated({ enabled: true })
  for (let i = 0; i < 3; i++) await patch(a, { enabled: false })
  expect(a.catalog.ruleset.stops(ns, 'pay')).toMatchObject([{ stamp: flagOf(a).version }])
})

test('the history marks the change of a deleted flag as lost, but neither its switch-off nor the restoration', async () => {
  const { a, b, heal } = await separated({ enabled: true })
  const { version } = flagOf(b)
  await b.catalog.flags.remove(ns, 'pay', b)
  await b.catalog.flags.rollback(ns, 'pay', version, b).then(later)
  await patch(a, { description: 'lost' })
  await patch(a, { enabled: false })
  await heal()
  expect(flagOf(b)).toMatchObject({ enabled: false })
  expect(flagOf(b)).not.toHaveProperty('description')
  const marks = b.catalog.flags.history(ns, 'pay').map(({ conflict }) => conflict)
  expect(marks).toEqual([false, true, false, false, false])
})

test.each([
  ['a switch-off of the former key', 'pay', { enabled: false }],
  ['a whole definition of the former key', 'payment', { key: 'pay', enabled: true, description: 'corrected' }],
])('both keys are off after %s that is concurrent with a rename', async (_, turnedOff, body) => {
  const { mesh, a, b, heal } = await separated({ enabled: true })
  await a.catalog.rename({ namespace: ns, key: 'pay', to: 'payment' }, a)
  expect(a.catalog.stopSettler.isDue(ns, 'pay')).toBe(false)
  await later()
  if (turnedOff === 'pay') await patch(b, body)
  else {
    await a.catalog.flags.patch(ns, 'payment', { enabled: false }, a)
    await b.catalog.flags.put(ns, 'pay', body, b)
  }
  await heal()
  await a.catalog.stopSettler.settle(ns, 'pay', a.actor)
  await mesh.converged()
  const served = () =>
    ['pay', 'payment'].map((key) => b.catalog.ruleset.find(ns, 'default', key)?.evaluate({}, 0).value)
  expect(served()).toEqual([false, false])
  expect(a.catalog.stopSettler.isDue(ns, 'pay')).toBe(false)
  await b.catalog.flags.patch(ns, 'payment', { enabled: true }, b)
  expect(served()).toEqual([true, true])
})

test('a former key that gets its flag back, or is created again, stays a flag of its own', async () => {
  const { a } = await separated({ enabled: true })
  const isDue = () => ['pay', 'payment'].map((key) => a.catalog.stopSettler.isDue(ns, key))
  await a.catalog.rename({ namespace: ns, key: 'pay', to: 'payment' }, a)
  expect(isDue()).toEqual([false, false])
  await a.catalog.rename({ namespace: ns, key: 'payment', to: 'pay' }, a)
  expect(isDue()).toEqual([false, false])
  await a.catalog.flags.remove(ns, 'payment', a)
  await a.catalog.flags.create(ns, { key: 'payment' }, a)
  expect(isDue()).toEqual([false, false])
})

test('a rollback to a former key does not pass an earlier switch-off to the flag that has the new key now', async () => {
  const { a } = await separated({ enabled: true })
  await a.catalog.rename({ namespace: ns, key: 'pay', to: 'payment' }, a)
  const { version } = flagOf(a)
  await a.catalog.rename({ namespace: ns, key: 'payment', to: 'pay' }, a)
  await a.catalog.flags.remove(ns, 'payment', a)
  await a.catalog.flags.create(ns, { key: 'payment', enabled: true }, a)
  await patch(a, { enabled: false })
  await a.catalog.flags.rollback(ns, 'pay', version, a)
  await a.catalog.stopSettler.settle(ns, 'pay', a.actor)
  expect(a.catalog.flags.get(ns, 'payment')?.enabled).toBe(true)
})

test.each(['rollback', 'import'])(
  'the %s of a former key from before an environment was created leaves its flag on there',
  async (kind) => {
    const { a } = await separated({ enabled: true })
    await a.catalog.rename({ namespace: ns, key: 'pay', to: 'payment' }, a)
    const former = flagOf(a)
    await a.catalog.environments.create({ namespace: ns, name: 'production' }, a)
    await a.catalog.stopSettler.settle(ns, 'pay', a.actor)
    await a.catalog.flags.patch(ns, 'payment', inProduction(true), a)
    if (kind === 'rollback') await a.catalog.flags.rollback(ns, 'pay', former.version, a)
    else await a.catalog.importDocument({ flags: [withoutProvenance(former)] }, 'merge', ns, a)
    const served = () =>
      ['pay', 'payment'].map((key) => a.catalog.ruleset.find(ns, 'production', key)?.evaluate({}, 0).value)
    const atOnce = served()
    await a.catalog.stopSettler.settle(ns, 'pay', a.actor)
    expect({ atOnce, settled: served() }).toEqual({ atOnce: [true, true], settled: [true, true] })
  },
)

test('turning a flag on ends every copy of a switch-off, but no other switch-off', () => {
  const copies = fc.array(fc.record({ isSeen: fc.boolean(), stopId: fc.constantFrom('one', 'two') }), { maxLength: 5 })
  return fc.assert(
    fc.asyncProperty(copies, fc.boolean(), async (others, hold) => {
      const { a, b, heal } = await separated({ enabled: true })
      const all = [...others, { isSeen: true, stopId: 'one' }]
      for (const { isSeen, stopId } of all) {
        const { catalog } = isSeen ? a : b
        await catalog.flags.patch(ns, 'pay', { enabled: false }, { ...writeAs(a.actor), hold, stopId })
        expect(catalog.ruleset.stops(ns, 'pay')).toMatchObject([{ held: hold, isOverruled: false }])
        await later()
      }
      await patch(a, { enabled: true })
      await heal()
      const lastUnseen = all.findLastIndex(({ isSeen }) => !isSeen)
      const lastSeen = all.findLastIndex(({ isSeen, stopId }) => isSeen && stopId === all[lastUnseen]?.stopId)
      const endedAt = all.findIndex(({ isSeen }, index) => isSeen && index > lastSeen)
      const isEnded = lastUnseen === -1 || (lastSeen !== -1 && (endedAt === -1 || endedAt > lastUnseen))
      expect([isOn(a), isOn(b)]).toEqual([isEnded, isEnded])
    }),
    { numRuns: 30 },
  )
})

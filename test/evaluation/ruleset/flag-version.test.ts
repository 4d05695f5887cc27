import fc from 'fast-check'
import { expect, test } from 'vitest'
import { type RegisterChange, stampToWallMs } from '../../../src/base/register.ts'
import { makeStamp } from '../../../src/crdt/stamp.ts'
import type { FlagDefinition } from '../../../src/evaluation/model/model.ts'
import { diffFlagRegisters, flagRegisterKeys, splitFlag } from '../../../src/evaluation/ruleset/registers.ts'
import { createRuleset, type RegisterValue } from '../../../src/evaluation/ruleset/ruleset.ts'
import { inputCount } from '../../support/input-count.ts'

const flag: FlagDefinition = {
  key: 'f',
  namespace: 'default',
  type: 'boolean',
  variations: { on: true, off: false },
  enabled: false,
  offVariation: 'off',
  fallthrough: { variation: 'off' },
}

/** Creates nodes that hold the registers of one flag. The test decides when they receive each other's writes. */
function createNodes(count: number) {
  let clockMs = Date.UTC(2026, 0, 1)
  const sent: RegisterValue[] = []
  const nodes = Array.from({ length: count }, (_, index) => {
    const ruleset = createRuleset()
    const held = new Map<string, string>()

    function receive(record: RegisterValue): void {
      if (record.stamp <= (held.get(record.key) ?? '')) return
      held.set(record.key, record.stamp)
      ruleset.apply([record])
    }

    function write(changes: readonly RegisterChange[], afterMs = 1): void {
      clockMs += afterMs
      // Stamps like a hybrid clock, which follows all stamps that the node has seen. Two nodes can write in the same
      // millisecond.
      const seen = [...held.values()].reduce((newest, stamp) => (stamp > newest ? stamp : newest), '')
      const counter = stampToWallMs(seen) === clockMs ? Number.parseInt(seen.slice(12, 16), 16) + 1 : 0
      const stamp = makeStamp(clockMs, counter, String(index).padStart(16, '0'))
      const records = changes.map((change) => ({ ...change, stamp }))
      sent.push(...records)
      for (const record of records) receive(record)
    }

    return {
      receive,
      flag: () => ruleset.flag('default', 'f'),
      put(next: Partial<FlagDefinition> = {}) {
        const life = ruleset.generation('flag', 'default', 'f')
        const before = ruleset.flag('default', 'f')
        const changes = splitFlag({ ...flag, ...next }, life)
        const gone = (before ? flagRegisterKeys(before) : []).filter((key) => !changes.some((one) => one.key === key))
        write([...changes, ...gone.map((key) => ({ key, value: null }))])
      },
      /** `isEarlier` simulates version 0.1.0, which does not store the previous parts of a flag. */
      patch(next: Partial<FlagDefinition>, afterMs?: number, isEarlier = false) {
        const before = ruleset.flag('default', 'f')
        const { birth, ended, ...had } = ruleset.generation('flag', 'default', 'f')
        const life = { birth, ended, ...(!isEarlier && had) }
        if (before) write(diffFlagRegisters(before, { ...before, ...next }, life), afterMs)
      },
      remove() {
        const before = ruleset.flag('default', 'f')
        if (before) write(flagRegisterKeys(before).map((key) => ({ key, value: null })))
      },
    }
  })

  function spread(): void {
    for (const node of nodes) for (const record of sent) node.receive(record)
  }
  return { nodes, sent, spread }
}

test('a version is the stamp of the newest write as long as each author had seen all writes', () => {
  const { nodes, sent, spread } = createNodes(2)
  const [one, other] = nodes as [(typeof nodes)[0], (typeof nodes)[0]]
  const steps = [
    () => one.put(),
    () => other.patch({ enabled: true }),
    () => one.patch({ environments: { qa: { enabled: false } } }),
    () => other.patch({ fallthrough: { variation: 'on' } }),
    () => one.put({ owner: 'us' }),
  ]
  for (const step of steps) {
    step()
    spread()
    expect(one.flag()?.version).toBe(sent.at(-1)?.stamp)
    expect(other.flag()).toEqual(one.flag())
  }
})

test('nodes of version 0.1.0 take turns with others without a change of the form of versions', () => {
  const { nodes, sent, spread } = createNodes(2)
  const [one, earlier] = nodes as [(typeof nodes)[0], (typeof nodes)[0]]
  one.put()
  spread()
  for (const enabled of [true, false, true]) {
    earlier.patch({ enabled }, 1, true)
    spread()
    expect(one.flag()?.version).toBe(sent.at(-1)?.stamp)
    one.patch({ fallthrough: { variation: enabled ? 'on' : 'off' } })
    spread()
    expect(one.flag()?.version).toBe(sent.at(-1)?.stamp)
  }
})

test('concurrent changes of two parts give the merged flag a version of its own, which sorts behind both', () => {
  const { nodes, spread } = createNodes(2)
  const [one, other] = nodes as [(typeof nodes)[0], (typeof nodes)[0]]
  one.put()
  spread()
  one.patch({ enabled: true })
  other.patch({ fallthrough: { variation: 'on' } })
  const versions = [one.flag()?.version, other.flag()?.version]
  spread()
  const merged = one.flag()?.version ?? ''
  expect(other.flag()?.version).toBe(merged)
  for (const version of versions) expect(merged > (version ?? '')).toBe(true)
  one.patch({ owner: 'us' })
  spread()
  expect(one.flag()?.version).toHaveLength(32)
})

const settings: fc.Arbitrary<Partial<FlagDefinition>> = fc.oneof(
  fc.record({ enabled: fc.boolean() }),
  fc.record({ fallthrough: fc.constantFrom({ variation: 'on' }, { variation: 'off' }) }),
  fc.record({ owner: fc.constantFrom('us', 'them') }),
  fc.record({
    environments: fc.constantFrom<NonNullable<FlagDefinition['environments']>[]>(
      {},
      { qa: { enabled: true } },
      { qa: { enabled: false }, live: { enabled: true } },
    ),
  }),
)
const step = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ do: fc.constant('patch' as const), node: fc.nat(2), settings, afterMs: fc.nat(1) }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ do: fc.constantFrom('put' as const, 'remove' as const), node: fc.nat(2), settings }),
  },
  { weight: 12, arbitrary: fc.record({ do: fc.constant('receive' as const), node: fc.nat(2), record: fc.nat(60) }) },
)

test('equal versions mean equal flags, for every place and order of the writes', () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const { nodes, sent, spread } = createNodes(3)
      const contents = new Map<string, unknown>()
      const check = () => {
        for (const node of nodes) {
          const { version, ...content } = node.flag() ?? {}
          if (version === undefined) continue
          if (contents.has(version)) expect(content).toEqual(contents.get(version))
          contents.set(version, content)
        }
      }
      nodes[0]?.put()
      spread()
      for (const { node: index, ...step } of steps) {
        const node = nodes[index] as (typeof nodes)[0]
        if (step.do === 'patch') node.patch(step.settings, step.afterMs)
        else if (step.do === 'receive')
          node.receive(sent[sent.length - 1 - (step.record % sent.length)] as RegisterValue)
        else if (step.do === 'put') node.put(step.settings)
        else node.remove()
        check()
      }
      spread()
      check()
      expect(new Set(nodes.map((node) => node.flag()?.version)).size).toBe(1)
    }),
    { numRuns: inputCount(100) },
  )
})

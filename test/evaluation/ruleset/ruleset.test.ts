import { expect, test } from 'vitest'
import { parseFlag, parseSegment } from '../../../src/evaluation/compile/check/parse.ts'
import { flagRegisterKeys } from '../../../src/evaluation/ruleset/registers.ts'
import { createRuleset, type RegisterValue, type Ruleset } from '../../../src/evaluation/ruleset/ruleset.ts'
import { created, createdSegment, rulesetOf, stamp } from '../testbed.ts'

const flag = (key: string, more: object = {}, namespace = 'default') =>
  parseFlag(namespace, { key, enabled: true, ...more })
const segment = (key: string, more: object = {}, namespace = 'default') => parseSegment(namespace, { key, ...more })
const gone = (keys: readonly string[], at: string): RegisterValue[] =>
  keys.map((key) => ({ key, stamp: at, value: null }))
const bytesOf = (registers: readonly RegisterValue[]) =>
  registers.reduce((sum, { value }) => sum + (value?.length ?? 0), 0)
const run = (steps: Generator<undefined, void>) => [...steps].length

test('a ruleset knows its namespaces, flags and segments, sorted, and how many there are', () => {
  const ruleset = createRuleset()
  ruleset.apply([
    ...created(flag('b', {}, 'zoo')),
    ...created(flag('a', {}, 'zoo')),
    ...createdSegment(segment('t')),
    ...createdSegment(segment('s')),
    { key: 'no register', stamp: stamp(1), value: null },
  ])
  expect(ruleset.namespaces()).toEqual(['default', 'zoo'])
  expect(ruleset.flags('zoo').map(({ key }) => key)).toEqual(['a', 'b'])
  expect(ruleset.all('zoo', 'default').map(({ key }) => key)).toEqual(['a', 'b'])
  expect(ruleset.segments('default').map(({ key }) => key)).toEqual(['s', 't'])
  expect(ruleset.segments('zoo')).toEqual([])
  expect(ruleset.flag('default', 'a')).toBeUndefined()
  expect(ruleset.size()).toEqual({ flags: 2, segments: 2, faults: 0 })
  expect(ruleset.flags('zoo')).toBe(ruleset.flags('zoo'))
  expect(ruleset.segments('default')).toBe(ruleset.segments('default'))
})

test('a ruleset counts the bytes of its registers through all changes', () => {
  const ruleset = createRuleset()
  const first = [...created(flag('a', { environments: { qa: { enabled: false } } })), ...createdSegment(segment('s'))]
  ruleset.apply(first)
  expect(ruleset.bytes()).toBe(bytesOf(first))
  const second = [
    ...created(flag('a', { description: 'longer' }), stamp(2)),
    ...createdSegment(segment('s', { included: ['u'] }), stamp(2)),
  ]
  ruleset.apply(second)
  const kept = first.filter(({ key }) => !second.some((later) => later.key === key))
  expect(kept).toHaveLength(2)
  expect(ruleset.bytes()).toBe(bytesOf(second) + bytesOf(kept))
  ruleset.apply(
    gone(
      [...first, ...second].map(({ key }) => key),
      stamp(3),
    ),
  )
  expect(ruleset.bytes()).toBe(0)
})

test('an environment is in force as long as a flag names it', () => {
  const qa = flag('a', { environments: { qa: { enabled: false } } })
  const ruleset = rulesetOf([{ key: 'b', environments: { qa: {}, eu: {} } }])
  ruleset.apply(created(qa))
  expect([...ruleset.others('default').environments]).toEqual([
    ['eu', 1],
    ['qa', 2],
  ])
  expect(['qa', 'prod'].map((asked) => ruleset.environment('default', asked))).toEqual(['qa', 'default'])
  expect(ruleset.find('default', 'qa', 'a')?.environment).toBe('qa')
  ruleset.apply(gone(flagRegisterKeys(qa), stamp(2)))
  expect([...ruleset.others('default').environments].sort()).toEqual([
    ['eu', 1],
    ['qa', 1],
  ])
  ruleset.apply(created(flag('b'), stamp(3)))
  ruleset.apply(
    gone(
      ['qa', 'eu'].map((name) => `flag|default|b|targeting|${name}`),
      stamp(4),
    ),
  )
  expect(ruleset.others('default').environments.size).toBe(0)
  expect(ruleset.environment('default', 'qa')).toBe('default')
})

test('the last write of a switch and a targeting is known for each environment, including inherited ones', () => {
  const ruleset = createRuleset()
  ruleset.apply(created(flag('a', { environments: { qa: {}, eu: { enabled: false } } }), stamp(1)))
  const [, onOff] = created(flag('a'), stamp(2))
  ruleset.apply([onOff as RegisterValue])
  const written = (environment: string) => ruleset.lastWrites('default', 'a', environment)
  expect(written('default')).toEqual({ switch: stamp(2), targeting: stamp(1) })
  expect(written('qa')).toEqual({ switch: stamp(2), targeting: stamp(1) })
  expect(written('eu')).toEqual({ switch: stamp(1), targeting: stamp(1) })
  expect(ruleset.lastWrites('default', 'b', 'default')).toBeUndefined()
})

test('a flag is created after all that is known of it, be it a single tombstone', () => {
  const ruleset = createRuleset()
  ruleset.apply(gone(['flag|default|a|switch|default'], stamp(4)))
  const gonePart = { 'switch|default': stamp(4) }
  expect(ruleset.generation('flag', 'default', 'a')).toEqual({ birth: '', ended: stamp(4), parts: {}, gone: gonePart })
  expect(ruleset.find('default', 'default', 'a')).toBeUndefined()
})

test('a segment has a life, and a deleted one has none', () => {
  const ruleset = rulesetOf([], [{ key: 's' }])
  expect(ruleset.generation('segment', 'default', 's')).toEqual({ birth: stamp(1), ended: '' })
  const change = ruleset.apply(gone(['segment|default|s'], stamp(2)))
  expect([...(change.namespaces.get('default')?.segments ?? [])]).toEqual([['s', null]])
  expect(ruleset.generation('segment', 'default', 's')).toEqual({
    birth: '',
    ended: stamp(2),
    gone: { segment: stamp(2) },
  })
  expect(ruleset.generation('segment', 'default', 'never')).toEqual({ birth: '', ended: '' })
  expect(ruleset.namespaces()).toEqual([])
  // The stamp '' removes all that remains of the segment.
  ruleset.apply(createdSegment(segment('s'), stamp(3)))
  ruleset.apply(gone(['segment|default|s'], ''))
  expect(ruleset.segments('default')).toEqual([])
})

const faulty = { rules: [{ if: { segment: 'lost' }, serve: { variation: 'on' } }] }

test('issues are counted by flags and segments, each once', () => {
  const environments = { qa: { enabled: false }, eu: faulty }
  const flags = [{ key: 'a', ...faulty, environments }, { key: 'b', environments: { eu: faulty } }, { key: 'c' }]
  const ruleset = rulesetOf(flags, [{ key: 's', if: { segment: 'gone' } }, { key: 't' }])
  expect(ruleset.size()).toEqual({ flags: 3, segments: 2, faults: 3 })
  expect(ruleset.find('default', 'default', 'a')?.fault).toBe(
    'rules[0].if.segment refers to the segment "lost", which does not exist',
  )
  ruleset.apply(createdSegment(segment('gone'), stamp(2)))
  expect(ruleset.size().faults).toBe(2)
  ruleset.apply(createdSegment(segment('lost'), stamp(2)))
  expect(ruleset.size().faults).toBe(0)
})

/** Prepares a change as a server does that keeps answering. `meanwhile` runs before the change is compiled. */
function prepared(ruleset: Ruleset, changes: readonly RegisterValue[], meanwhile = () => {}) {
  const preparation = ruleset.prepare()
  expect(run(preparation.take(changes))).toBe(changes.length)
  meanwhile()
  expect(run(preparation.compile())).toBeGreaterThan(0)
  return preparation
}

test('a prepared change takes effect atomically, with the changes that were applied in the meantime', () => {
  const ruleset = rulesetOf(
    [
      { key: 'a', enabled: true },
      { key: 'b', enabled: true },
    ],
    [{ key: 's' }],
  )
  const value = (key: string) => ruleset.find('default', 'default', key)?.evaluate({}, 0).value
  const off = created(flag('a', { enabled: false }), stamp(5))
  const changes = [...off, ...createdSegment(segment('t'), stamp(5)), { key: 'strange', stamp: stamp(5), value: null }]
  const preparation = prepared(ruleset, changes, () => ruleset.apply(created(flag('b', { enabled: false }), stamp(6))))
  expect([value('a'), value('b')]).toEqual([true, false])
  ruleset.apply(createdSegment(segment('late'), stamp(7)))
  const { namespaces } = preparation.finish()
  expect([value('a'), value('b')]).toEqual([false, false])
  expect(ruleset.segments('default').map(({ key }) => key)).toEqual(['late', 's', 't'])
  const touched = namespaces.get('default')
  expect([...namespaces.keys()]).toEqual(['default'])
  expect(Object.fromEntries(touched?.flags ?? [])).toEqual({ a: stamp(5), b: stamp(6) })
  expect(Object.fromEntries(touched?.segments ?? [])).toEqual({ t: stamp(5), late: stamp(7) })
  // The preparation has ended, so later changes apply directly.
  ruleset.apply(created(flag('a'), stamp(8)))
  expect(value('a')).toBe(true)
  expect(preparation.finish().namespaces.get('default')).toEqual(touched)
  expect(value('a')).toBe(true)
})

test('a preparation without changes reports no namespace', () => {
  const ruleset = createRuleset()
  const preparation = ruleset.prepare()
  run(preparation.take(gone(['flag|default|a|definition'], stamp(1))))
  run(preparation.compile())
  expect(preparation.finish().namespaces.size).toBe(0)
})

test('what was compiled before goes on in a preparation, and is dropped where what it asks changes', () => {
  const asks = { rules: [{ if: { segment: 's' }, serve: { variation: 'on' } }], fallthrough: { variation: 'off' } }
  const ruleset = rulesetOf(
    [
      { key: 'a', enabled: true, ...asks },
      { key: 'b', enabled: true },
    ],
    [{ key: 's' }],
  )
  const [a, b] = ruleset.all('default', 'default')
  prepared(ruleset, createdSegment(segment('s', { included: ['u'] }), stamp(2))).finish()
  expect(ruleset.find('default', 'default', 'b')).toBe(b)
  expect(ruleset.find('default', 'default', 'a')).not.toBe(a)
  expect(ruleset.find('default', 'default', 'a')?.evaluate({ targetingKey: 'u' }, 0).value).toBe(true)
})

test('compiling ahead takes a step for each flag of each environment that was asked for, and for each document', () => {
  const ruleset = rulesetOf([{ key: 'a', environments: { qa: {} } }, { key: 'b' }])
  expect(run(ruleset.compile())).toBe(2)
  ruleset.all('default', 'qa')
  expect(run(ruleset.compile())).toBe(4)
  // Without other environments, clients use default.
  expect(run(rulesetOf([{ key: 'a' }, { key: 'b' }]).compile())).toBe(4)
})

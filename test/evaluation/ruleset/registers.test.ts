import { expect, test } from 'vitest'
import type { RegisterChange } from '../../../src/base/register.ts'
import { parseFlag, parseSegment } from '../../../src/evaluation/compile/check/parse.ts'
import type { FlagDefinition } from '../../../src/evaluation/model/model.ts'
import {
  diffFlagRegisters,
  diffSegmentRegisters,
  flagRegisterKeys,
  type Generation,
  splitFlag,
  splitSegment,
} from '../../../src/evaluation/ruleset/registers.ts'
import { createRuleset, type RegisterValue } from '../../../src/evaluation/ruleset/ruleset.ts'
import { created, createdSegment, edited, merged, rulesetFrom, stamp, stamped } from '../testbed.ts'

const text = (write: RegisterChange | undefined) => write?.value && JSON.parse(new TextDecoder().decode(write.value))
const flagOf = (more: object = {}) => parseFlag('default', { key: 'f', enabled: true, ...more })
const newborn: Generation = { birth: '', ended: '' }

function deleted(definition: FlagDefinition, at: string): RegisterValue[] {
  return flagRegisterKeys(definition).map((key) => ({ key, stamp: at, value: null }))
}

test('a flag is a register for its definition, and a switch and a targeting for each environment', () => {
  const flag = flagOf({ tags: ['x'], environments: { qa: { enabled: false }, eu: { rules: [] } } })
  const writes = new Map(splitFlag(flag, { ...newborn, by: 'ann' }).map((write) => [write.key, text(write)]))
  const header = { schema: 1, birth: '', ended: '', by: 'ann' }
  expect(Object.fromEntries(writes)).toEqual({
    'flag|default|f|definition': {
      ...header,
      data: { type: 'boolean', tags: ['x'], variations: { on: true, off: false } },
    },
    'flag|default|f|switch|default': { ...header, ends: [], data: { enabled: true } },
    'flag|default|f|targeting|default': { ...header, data: { offVariation: 'off', fallthrough: { variation: 'on' } } },
    'flag|default|f|switch|qa': { ...header, ends: [], data: { enabled: false } },
    'flag|default|f|targeting|qa': { ...header, data: {} },
    'flag|default|f|targeting|eu': { ...header, data: { rules: [] } },
  })
  expect(flagRegisterKeys(flag)).toEqual([...writes.keys()])
})

test('an edit writes only the registers that differ, and deletes those of removed environments', () => {
  const before = flagOf({ environments: { qa: { enabled: false } } })
  const changed = (after: FlagDefinition) =>
    diffFlagRegisters(before, after, newborn).map(({ key, value }) => [key, value !== null])
  expect(changed(before)).toEqual([])
  expect(changed({ ...before, enabled: false })).toEqual([['flag|default|f|switch|default', true]])
  expect(changed({ ...before, description: 'd' })).toEqual([['flag|default|f|definition', true]])
  expect(changed({ ...before, rules: [] })).toEqual([['flag|default|f|targeting|default', true]])
  expect(changed({ ...before, environments: { qa: {} } })).toEqual([
    ['flag|default|f|targeting|qa', true],
    ['flag|default|f|switch|qa', false],
  ])
  expect(changed({ ...before, environments: undefined })).toEqual([
    ['flag|default|f|switch|qa', false],
    ['flag|default|f|targeting|qa', false],
  ])
})

test('a flag is what its registers say, with the newest stamp as its version', () => {
  const before = flagOf()
  const ruleset = rulesetFrom(created(before, stamp(1)))
  const life = ruleset.generation('flag', 'default', 'f')
  expect(life).toMatchObject({ birth: stamp(1), ended: '' })
  const writes = diffFlagRegisters(before, { ...before, enabled: false }, { ...life, by: 'bob' })
  const change = ruleset.apply(stamped(writes, stamp(2)))
  expect([...(change.namespaces.get('default')?.flags ?? [])]).toEqual([['f', stamp(2)]])
  expect(ruleset.flag('default', 'f')).toEqual({
    ...before,
    enabled: false,
    version: stamp(2),
    createdAt: '2026-01-01T00:00:00.001Z',
    updatedAt: '2026-01-01T00:00:00.002Z',
    updatedBy: 'bob',
  })
})

test('a switch changed at one node and rules changed at another both take effect', () => {
  const flag = flagOf()
  const life = { birth: stamp(1), ended: '' }
  const off = edited(flag, { ...flag, enabled: false }, life, stamp(5, 'a'))
  const ruled = edited(flag, { ...flag, fallthrough: { variation: 'off' } }, life, stamp(4, 'b'))
  expect(rulesetFrom(created(flag), off, ruled).flag('default', 'f')).toMatchObject({
    enabled: false,
    fallthrough: { variation: 'off' },
  })
})

test('a flag exists when its definition, switch and targeting have arrived, in any order', () => {
  const registers = created(flagOf())
  for (const last of registers) {
    const ruleset = createRuleset()
    ruleset.apply(registers.filter((register) => register !== last))
    expect(ruleset.find('default', 'default', 'f')).toBeUndefined()
    expect(ruleset.flags('default')).toEqual([])
    ruleset.apply([last])
    expect(ruleset.find('default', 'default', 'f')?.evaluate({}, 0).value).toBe(true)
  }
})

test('a deleted flag does not exist, and its deletion is reported', () => {
  const flag = flagOf({ environments: { qa: { enabled: false } } })
  const ruleset = rulesetFrom(created(flag))
  const change = ruleset.apply(deleted(flag, stamp(2)))
  expect([...(change.namespaces.get('default')?.flags ?? [])]).toEqual([['f', null]])
  expect(ruleset.flag('default', 'f')).toBeUndefined()
  expect(ruleset.find('default', 'qa', 'f')).toBeUndefined()
  expect(ruleset.namespaces()).toEqual([])
  expect(ruleset.apply(deleted(flag, '')).namespaces.size).toBe(0)
  expect(ruleset.generation('flag', 'default', 'f')).toMatchObject(newborn)
})

test('a partial edit that is newer than a delete it has not seen does not bring the flag back, nor when the tombstones expire', () => {
  const flag = flagOf()
  const life = { birth: stamp(1), ended: '' }
  const gone = deleted(flag, stamp(5))
  for (const after of [
    { ...flag, description: 'd' },
    { ...flag, enabled: false },
    { ...flag, rules: [] },
  ]) {
    const ruleset = rulesetFrom(created(flag), gone, edited(flag, after, life, stamp(6, 'b')))
    expect(ruleset.flag('default', 'f')).toBeUndefined()
    ruleset.apply(
      merged(gone, edited(flag, after, life, stamp(6, 'b'))).flatMap(({ key, value }) =>
        value ? [] : [{ key, stamp: '', value }],
      ),
    )
    expect(ruleset.flag('default', 'f')).toBeUndefined()
  }
})

test('rules that were edited in an earlier life do not affect a flag that was created again', () => {
  const old = flagOf({ environments: { qa: { fallthrough: { variation: 'on' } } } })
  const before = rulesetFrom(created(old), deleted(old, stamp(5)))
  const life = before.generation('flag', 'default', 'f')
  expect(life).toMatchObject({ birth: '', ended: stamp(5), parts: {} })
  const anew = flagOf({ fallthrough: { variation: 'off' }, environments: { eu: {} } })
  const rebirth = stamped(splitFlag(anew, life), stamp(6))
  const oldEdit = { ...old, environments: { qa: { fallthrough: { variation: 'off' } } } }
  const haunting = edited(old, oldEdit, { birth: stamp(1), ended: '' }, stamp(9, 'b'))
  const ruleset = rulesetFrom(created(old), deleted(old, stamp(5)), rebirth, haunting)
  expect(ruleset.flag('default', 'f')).toMatchObject({
    ...anew,
    version: expect.stringMatching(`^${stamp(9, 'b')}`),
    createdAt: '2026-01-01T00:00:00.006Z',
  })
  expect(ruleset.flag('default', 'f')?.environments).toEqual({ eu: {} })
  expect(ruleset.generation('flag', 'default', 'f')).toMatchObject({ birth: stamp(6), ended: stamp(5) })
})

test('a switch or targeting of a deleted flag has no effect on a new one, and is reported', () => {
  const flag = flagOf()
  const life = { birth: stamp(1), ended: '' }
  const base = [
    created(flag),
    deleted(flag, stamp(5)),
    stamped(splitFlag(flag, { birth: '', ended: stamp(5) }), stamp(6)),
  ]
  const switched = rulesetFrom(...base, edited({ ...flag, enabled: false }, flag, life, stamp(9, 'b'))).find(
    'default',
    'default',
    'f',
  )
  expect(switched?.evaluate({}, 0).reason).toBe('DISABLED')
  expect(switched?.fault).toContain('switch belongs to a deleted flag')
  const targeted = rulesetFrom(...base, edited(flag, { ...flag, rules: [] }, life, stamp(9, 'b'))).find(
    'default',
    'default',
    'f',
  )
  expect(targeted?.evaluate({}, 0)).toEqual({ value: undefined, variation: undefined, reason: 'DEFAULT' })
  expect(targeted?.fault).toContain('targeting belongs to a deleted flag')
})

test('a definition that was edited in an earlier life does not hide a flag that was created again', () => {
  const flag = flagOf()
  const rebirth = stamped(splitFlag(flagOf({ enabled: false }), { birth: '', ended: stamp(5) }), stamp(6))
  const stale = edited(flag, { ...flag, description: 'stale' }, { birth: stamp(1), ended: '' }, stamp(9, 'b'))
  const ruleset = rulesetFrom(created(flag), deleted(flag, stamp(5)), rebirth, stale)
  expect(ruleset.flag('default', 'f')).toMatchObject({ description: 'stale', enabled: false })
  expect(ruleset.find('default', 'default', 'f')?.fault).toBe('the definition belongs to a deleted flag')
  const life = ruleset.generation('flag', 'default', 'f')
  expect(life).toMatchObject({ birth: stamp(6), ended: stamp(5) })
  ruleset.apply(stamped(splitFlag(flag, life), stamp(10)))
  expect(ruleset.find('default', 'default', 'f')).toMatchObject({ fault: '', version: stamp(10) })
})

test('two creations that did not know of each other are one flag, of which each register is its last write', () => {
  const [one, two] = [flagOf({ description: 'one' }), flagOf({ description: 'two', enabled: false })]
  const ruled = edited(one, { ...one, fallthrough: { variation: 'off' } }, { birth: stamp(1), ended: '' }, stamp(8))
  const ruleset = rulesetFrom(created(one, stamp(1)), created(two, stamp(3, 'b')), ruled)
  expect(ruleset.flag('default', 'f')).toMatchObject({
    description: 'two',
    enabled: false,
    fallthrough: { variation: 'off' },
    version: stamp(8),
  })
  expect(ruleset.find('default', 'default', 'f')?.fault).toBe('')
})

test('taking an environment away changes the version', () => {
  const before = flagOf({ environments: { qa: { enabled: false } } })
  const ruleset = rulesetFrom(created(before))
  ruleset.apply(
    edited(before, { ...before, environments: undefined }, ruleset.generation('flag', 'default', 'f'), stamp(3)),
  )
  expect(ruleset.flag('default', 'f')?.version).toBe(stamp(3))
  expect(ruleset.flag('default', 'f')?.environments).toBeUndefined()
  expect(ruleset.find('default', 'qa', 'f')).toMatchObject({ environment: 'default', constant: true })
})

test('segments are registers of their own', () => {
  const segment = parseSegment('default', { key: 's', included: ['a'] })
  const ruleset = createRuleset()
  const change = ruleset.apply(createdSegment(segment))
  expect([...(change.namespaces.get('default')?.segments ?? [])]).toEqual([['s', stamp(1)]])
  expect(ruleset.segments('default')).toEqual([ruleset.segment('default', 's')])
  const life = ruleset.generation('segment', 'default', 's')
  expect(life.birth).toBe(stamp(1))
  ruleset.apply(stamped(diffSegmentRegisters(segment, { ...segment, included: ['b'] }, life), stamp(2)))
  expect(ruleset.segment('default', 's')).toMatchObject({
    included: ['b'],
    version: stamp(2),
    createdAt: '2026-01-01T00:00:00.001Z',
  })
  ruleset.apply([{ key: 'segment|default|s', stamp: stamp(3), value: null }])
  expect(ruleset.segment('default', 's')).toBeUndefined()
  expect(splitSegment(segment, newborn)).toHaveLength(1)
})

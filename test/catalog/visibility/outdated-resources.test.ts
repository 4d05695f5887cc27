import { expect, test } from 'vitest'
import { OutdatedResources } from '../../../src/catalog/visibility/outdated-resources.ts'
import { noStamp, type Stamp } from '../../../src/crdt/stamp.ts'
import { createRuleset, type RegisterValue } from '../../../src/evaluation/ruleset/ruleset.ts'
import { schemaVersion } from '../../../src/evaluation/ruleset/schema-version.ts'

const on = { variation: 'on' }
const data = {
  'flag|default|f|definition': { type: 'boolean', variations: { on: true, off: false } },
  'flag|default|f|switch|default': { enabled: true },
  'flag|default|f|targeting|default': { offVariation: 'off', fallthrough: on },
  'segment|default|s': { included: ['a'] },
}
type Key = keyof typeof data

/** Creates a ruleset with its registers. */
function createNode() {
  const ruleset = createRuleset()
  const registers = new Map<string, RegisterValue>()
  const outdated = new OutdatedResources({
    ruleset,
    collection: {
      get(key) {
        const register = registers.get(key)
        return register && { ...register, stamp: register.stamp as Stamp, seen: noStamp }
      },
    },
  })
  let written = 0
  function write(schema: number, ...keys: Key[]) {
    const stamp = String(++written).padStart(32, '0')
    const value = (key: Key) => {
      const content = schema > schemaVersion ? { unknown: true } : data[key]
      return new TextEncoder().encode(JSON.stringify({ schema, birth: '', ended: '', data: content }))
    }
    const changes = keys.map((key) => ({ key, stamp, value: value(key) }))
    for (const change of changes) registers.set(change.key, change)
    ruleset.apply(changes)
    return outdated.onChanged(keys)
  }
  return { ruleset, registers, outdated, write }
}
const all = Object.keys(data) as Key[]
const newer = schemaVersion + 1

test('a flag and a segment that a newer release changed are listed with what the node serves', () => {
  const { outdated, write } = createNode()
  expect(write(1, ...all)).toEqual([])
  const flag = { kind: 'flag', namespace: 'default', key: 'f', served: 'earlier' }
  const segment = { kind: 'segment', namespace: 'default', key: 's', served: 'earlier' }
  expect(write(newer, 'flag|default|f|targeting|default')).toEqual([flag])
  expect(write(newer, 'flag|default|f|targeting|default')).toEqual([])
  write(newer, 'segment|default|s')
  expect(outdated.list()).toEqual([flag, segment])
  write(schemaVersion, ...all)
  expect(outdated.list()).toEqual([])
})

test('a flag that the node was never able to read is not served', () => {
  const { outdated, write } = createNode()
  write(newer, ...all)
  expect(outdated.list()).toMatchObject([
    { key: 'f', served: 'none' },
    { key: 's', served: 'none' },
  ])
  expect(outdated.fallbacks()).toEqual([])
})

test('a second ruleset that loads the fallbacks first returns the same results', () => {
  const { ruleset, registers, outdated, write } = createNode()
  write(1, ...all)
  write(newer, 'flag|default|f|definition', 'flag|default|f|targeting|default', 'segment|default|s')
  const copy = createRuleset()
  copy.apply([...outdated.fallbacks(), ...registers.values()])
  const response = ruleset.find('default', 'default', 'f')?.evaluate({}, 0)
  expect(response).toMatchObject({ value: true, variation: 'on' })
  expect(copy.find('default', 'default', 'f')?.evaluate({}, 0)).toEqual(response)
  expect(copy.flag('default', 'f')).toEqual(ruleset.flag('default', 'f'))
  expect(copy.segment('default', 's')).toEqual(ruleset.segment('default', 's'))
})

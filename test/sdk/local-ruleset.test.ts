import { expect, test } from 'vitest'
import { LocalRuleset } from '../../src/sdk/ruleset/local-ruleset.ts'
import type { VersionedFlag } from '../../src/sdk/ruleset/ruleset-document.ts'

const [older, newer] = ['019b76daa801', '019b76daa802'].map((ms) => ms.padEnd(32, '0')) as [string, string]

function flag(version: string, variation: string): VersionedFlag {
  const variations = { on: true, off: false }
  const served = { enabled: true, fallthrough: { variation } }
  return { key: 'f', namespace: 'default', type: 'boolean', variations, ...served, version }
}

const change = (sent: VersionedFlag) => ({ flags: [sent], removed: { flags: [], segments: [] } })

test('a client takes a merged flag, whose newest write it knows', () => {
  const ruleset = new LocalRuleset('default')
  ruleset.take({ flags: [flag(newer, 'off')] })
  // The digests of two merges have no order.
  for (const [suffix, variation] of [
    ['f', 'on'],
    ['0', 'off'],
    ['', 'on'],
  ] as const) {
    expect(ruleset.take(change(flag(newer + suffix, variation)))).toEqual(['f'])
    expect(ruleset.find('f')?.evaluate({}, 0).variation).toBe(variation)
  }
})

test('a client takes another content under the same version, as earlier nodes send it', () => {
  const ruleset = new LocalRuleset('default')
  ruleset.take({ flags: [flag(newer, 'off')] })
  expect(ruleset.take({ flags: [flag(newer, 'on')] })).toEqual(['f'])
  expect(ruleset.take({ flags: [flag(newer, 'on')] })).toEqual([])
})

test('a client that is ahead of its node ignores an older version', () => {
  const ruleset = new LocalRuleset('default')
  ruleset.take({ flags: [flag(newer, 'on')] })
  expect(ruleset.take({ ...change(flag(older, 'off')), ahead: newer })).toEqual([])
  expect(ruleset.take({ flags: [flag(older, 'off')] })).toEqual(['f'])
})

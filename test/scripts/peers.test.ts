import { expect, test } from 'vitest'
import { flagdFlag } from '../../bench/peers/flagd.ts'
import { goffFlag } from '../../bench/peers/relay-proxy.ts'
import { unleashFeature } from '../../bench/peers/unleash-edge.ts'
import { decidedByRule, flagsAsked, subjects } from '../../bench/support/questions.ts'
import { type VendorFormat, vendorToDocument } from '../../src/formats/vendor-import.ts'
import { rulesetOf } from '../evaluation/testbed.ts'

const key = 'flag-0'
const documents: Readonly<Partial<Record<VendorFormat, object>>> = {
  flagd: { flags: { [key]: flagdFlag(key) } },
  goff: { [key]: goffFlag(key) },
  unleash: { version: 2, features: [unleashFeature(key)] },
}
const flags = Object.entries(documents).map(([format, document]) => ({
  server: format,
  flags: vendorToDocument(format as VendorFormat, document, 'default').document.flags as object[],
}))

test.each([{ server: 'a node', flags: flagsAsked.five }, ...flags])(
  'the flag that the benchmark gives to $server says the same',
  ({ flags }) => {
    const flag = rulesetOf(flags).find('default', 'default', key)
    const asked = subjects.map((subject) => {
      // Unleash servers use this name for the subject and support only strings.
      const context = { ...subject, userId: subject.targetingKey }
      return { decided: decidedByRule(subject), value: flag?.evaluate(context, 0).value }
    })
    const byRule = asked.filter(({ decided }) => decided !== null)
    expect(byRule.map(({ value }) => value)).toEqual(byRule.map(({ decided }) => decided))
    const byLot = asked.filter(({ decided }) => decided === null)
    const share = byLot.filter(({ value }) => value === true).length / byLot.length
    expect(share).toBeGreaterThan(0.4)
    expect(share).toBeLessThan(0.6)
  },
)

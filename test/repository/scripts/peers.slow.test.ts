// @module-tag heavy
import { expect, test } from 'vitest'
import { flagd } from '../../../bench/peers/flagd.ts'
import { relayProxy } from '../../../bench/peers/relay-proxy.ts'
import { unleashEdge } from '../../../bench/peers/unleash-edge.ts'
import { flags, hasRollout, segments, users } from '../../../bench/support/company.ts'
import { rulesetOf } from '../../evaluation/testbed.ts'
import { vendorToDocument } from '../../support/vendor-to-document.ts'

const ours = rulesetOf(flags, segments)

test.each([
  ['flagd', flagd],
  ['goff', relayProxy],
  ['unleash', unleashEdge],
] as const)('the flags that the benchmark gives to %s say the same as those of the node', (format, peer) => {
  const stored = JSON.parse(JSON.stringify(peer.documentOf(flags)))
  const { document } = vendorToDocument(format, stored, 'default')
  const theirs = rulesetOf(document.flags as object[], document.segments as object[])
  const differences = flags
    .filter((flag) => peer.hasPrerequisites || !flag.environments.production.prerequisites)
    .map((flag) => {
      const [own, other] = [ours.find('default', 'production', flag.key), theirs.find('default', 'default', flag.key)]
      const signs = users.map((user) => Number(own?.evaluate(user, 0).value) - Number(other?.evaluate(user, 0).value))
      // Each server has its own hash, so only the share of a percentage is equal.
      const differing = signs.reduce((sum, sign) => sum + (hasRollout(flag) ? sign : Math.abs(sign)), 0)
      return { key: flag.key, isEqual: Math.abs(differing) <= (hasRollout(flag) ? users.length / 10 : 0) }
    })
  expect(differences.filter(({ isEqual }) => !isEqual)).toEqual([])
})

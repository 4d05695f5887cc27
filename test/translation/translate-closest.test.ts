import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Flag } from '../../src/evaluation/model/model.ts'
import { rolloutAlgorithms } from '../../src/evaluation/model/names.ts'
import { flagdFormat } from '../../src/features/flagd/sdk-format.ts'
import { goffFormat } from '../../src/features/goff/sdk-format.ts'
import { launchDarklyFormat } from '../../src/features/launchdarkly/launchdarkly-format.ts'
import { unleashFormat } from '../../src/features/unleash/sdk-format.ts'
import type { SdkFormat, SdkTranslator } from '../../src/translation/sdk-format.ts'
import { type ClosestTranslation, translateClosest } from '../../src/translation/translate-closest.ts'
import { context, documents } from '../evaluation/arbitraries.ts'
import { rulesetOf } from '../evaluation/testbed.ts'
import { inputCount } from '../support/input-count.ts'

const formats: readonly SdkFormat[] = [flagdFormat, goffFormat, launchDarklyFormat, unleashFormat]
const scope = { namespace: 'default', environment: 'default' }
const nowMs = Date.UTC(2026, 2, 1)

/** Its translation is the definition that the format accepts, so that the node's evaluator can run it. */
function createRecorder(format: SdkFormat): SdkTranslator<Flag> {
  return {
    server: format.server,
    serialize: () => '',
    translate(flag, ...rest) {
      const item = format.translate(flag, ...rest)
      return typeof item === 'string' ? item : flag
    },
  }
}

test.each(formats)('an approximation for $server gives every user their own variation or the fallback', (format) => {
  const recorder = createRecorder(format)
  fc.assert(
    fc.property(documents, fc.array(context, { minLength: 5 }), ({ flags, segments }, contexts) => {
      const ruleset = rulesetOf(flags, segments)
      const source = {
        nowMs,
        flag: (key: string) => ruleset.flag('default', key),
        segment: (key: string) => ruleset.segment('default', key),
        segmentKeys: () => [],
      }
      for (const flag of ruleset.flags('default')) {
        const closest = translateClosest(recorder, flag, scope, source)
        if (typeof closest === 'string' || ruleset.findFault('default', 'default', flag.key)) continue
        const [original, sent] = [flag, closest.item].map((one) => ruleset.draft(one, 'default'))
        for (const given of contexts) {
          const { variation, errorCode } = original!.evaluate(given, nowMs)
          const allowed = closest.mismatch ? [variation, closest.mismatch.fallback] : [variation]
          const result = sent!.evaluate(given, nowMs)
          // Without an earlier rule, a malformed context can reach an expression that fails on it.
          if (errorCode === undefined && result.errorCode !== 'GENERAL') expect(allowed).toContain(result.variation)
        }
      }
    }),
    { numRuns: inputCount() },
  )
})

test.each(formats)('$server SDKs serve a rollout at 100% that buckets everyone, and to nobody extra', (format) => {
  const weights = [
    { variation: 'on', weight: 10_000 },
    { variation: 'off', weight: 0 },
  ]
  const source = { nowMs, flag: () => undefined, segment: () => undefined, segmentKeys: () => [] }
  const ruleset = rulesetOf([], [])
  const base = {
    namespace: 'default',
    key: 'pay',
    type: 'boolean',
    enabled: true,
    offVariation: 'off',
    version: '0'.repeat(32),
  }
  const evaluate = (flag: Flag, given: object) => ruleset.draft(flag, 'default').evaluate({ ...given }, nowMs).variation
  const splits = rolloutAlgorithms.flatMap((algorithm) =>
    [undefined, 'targetingKey', 'team'].map((bucketBy) => ({ algorithm, bucketBy })),
  )
  for (const split of [...splits, { coverage: 1 }]) {
    const fallthrough = { rollout: { ...split, weights } }
    const flag = { ...base, variations: { on: true, off: false }, fallthrough } as unknown as Flag
    const { item, mismatch } = translateClosest(createRecorder(format), flag, scope, source) as ClosestTranslation<Flag>
    const name = JSON.stringify(split)
    if ('algorithm' in split && split.algorithm === 'launchdarkly')
      expect(evaluate(item, { targetingKey: 'ann' }), name).toBe('on')
    for (const given of [{}, { targetingKey: '' }, { targetingKey: 'ann' }, { team: 'a' }])
      expect([evaluate(flag, given), ...(mismatch ? ['off'] : [])], name).toContain(evaluate(item, given))
  }
})

import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Flag } from '../../src/evaluation/model/model.ts'
import { flagdFormat } from '../../src/features/flagd/sdk-format.ts'
import { goffFormat } from '../../src/features/goff/sdk-format.ts'
import { launchDarklyFormat } from '../../src/features/launchdarkly/launchdarkly-format.ts'
import { unleashFormat } from '../../src/features/unleash/sdk-format.ts'
import type { SdkFormat, SdkTranslator } from '../../src/translation/sdk-format.ts'
import { translateClosest } from '../../src/translation/translate-closest.ts'
import { context, documents } from '../evaluation/arbitraries.ts'
import { rulesetOf } from '../evaluation/testbed.ts'
import { inputCount } from '../support/input-count.ts'

const formats: readonly SdkFormat[] = [flagdFormat, goffFormat, launchDarklyFormat, unleashFormat]
const scope = { namespace: 'default', environment: 'default' }
const nowMs = Date.UTC(2026, 2, 1)

test.each(formats)('an approximation for $server gives every user their own variation or the fallback', (format) => {
  // Returns the definition that the format accepts, so that the node's evaluator can run it.
  const recorder: SdkTranslator<Flag> = {
    server: format.server,
    serialize: () => '',
    translate(flag, ...rest) {
      const item = format.translate(flag, ...rest)
      return typeof item === 'string' ? item : flag
    },
  }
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

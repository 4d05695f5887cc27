import type { LDContext } from '@launchdarkly/node-server-sdk'
import fc from 'fast-check'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { EvaluationContext } from '../../../../src/evaluation/model/model.ts'
import { createMemorySdk, type MemorySdk } from '../../../conformance/launchdarkly/memory-sdk.ts'
import { rulesetOf } from '../../../evaluation/testbed.ts'
import { inputCount } from '../../../support/input-count.ts'
import { vendorToDocument } from '../../../support/vendor-to-document.ts'
import { context, environment } from './launchdarkly-arbitraries.ts'

let original: MemorySdk

beforeAll(async () => {
  original = await createMemorySdk()
})
afterAll(() => original.client.close())

/** The context of the kind `user` is the context itself, every other kind an object in it. */
function contextHere({ kind: _, user, ...others }: Record<string, unknown>): EvaluationContext {
  const { key, ...attributes } = (user ?? {}) as Record<string, unknown>
  return { ...others, ...attributes, ...(key === undefined ? {} : { targetingKey: String(key) }) }
}

test('every context gets from each imported flag what the SDK of LaunchDarkly returns', async () => {
  await fc.assert(
    fc.asyncProperty(environment, fc.array(context, { minLength: 8, maxLength: 8 }), async (source, contexts) => {
      await original.load(source)
      const { document } = vendorToDocument('launchdarkly', source, 'default')
      const ruleset = rulesetOf(document.flags as object[], document.segments as object[])
      for (const key of Object.keys(source.flags)) {
        const flag = ruleset.find('default', 'default', key)
        const names = Object.keys(
          (document.flags as { key: string; variations: object }[]).find((one) => one.key === key)?.variations ?? {},
        )
        for (const asked of contexts) {
          const { variationIndex } = await original.client.variationDetail(key, asked as LDContext, null)
          const { variation = '', errorDetails } = flag?.evaluate(contextHere(asked), 0) ?? {}
          expect({ index: names.indexOf(variation), errorDetails, key, asked }).toEqual({
            index: variationIndex,
            key,
            asked,
          })
        }
      }
    }),
    { numRuns: inputCount() },
  )
})

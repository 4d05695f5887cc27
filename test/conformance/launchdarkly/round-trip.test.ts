import type { LDContext } from '@launchdarkly/node-server-sdk'
import fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { launchDarklyFormat } from '../../../src/features/launchdarkly/launchdarkly-format.ts'
import { documentParts } from '../../../src/features/launchdarkly/server-events.ts'
import { TranslationCache } from '../../../src/translation/translation-cache.ts'
import { rulesetOf } from '../../evaluation/testbed.ts'
import { context, environment } from '../../features/launchdarkly/model/launchdarkly-arbitraries.ts'
import { inputCount } from '../../support/input-count.ts'
import { vendorToDocument } from '../../support/vendor-to-document.ts'
import { createMemorySdk, type ServerDocument } from './memory-sdk.ts'
import { variationIndex } from './server-sdk.ts'

const numRuns = inputCount()

/** Returns what a node serves after an import. */
async function servedAfterImport(source: object, inEnvironment = 'default'): Promise<ServerDocument> {
  const { document } = vendorToDocument('launchdarkly', source, 'default')
  const ruleset = rulesetOf(document.flags as object[], document.segments as object[])
  const cache = new TranslationCache(launchDarklyFormat, ruleset)
  const all = await cache.of({ namespace: 'default', environment: inEnvironment })
  return JSON.parse([...documentParts(all)].join(''))
}

test('an SDK gets the same variations from imported flags as from LaunchDarkly, percentages included', async () => {
  const [original, own] = [await createMemorySdk(), await createMemorySdk()]
  onTestFinished(() => {
    original.client.close()
    own.client.close()
  })
  const counts = { compared: 0, omitted: 0, rollouts: 0 }
  await fc.assert(
    fc.asyncProperty(environment, fc.array(context, { minLength: 8, maxLength: 8 }), async (source, contexts) => {
      const served = await servedAfterImport(source)
      await original.load(source)
      await own.load(served)
      for (const key of Object.keys(source.flags)) {
        if (!served.flags[key]) {
          counts.omitted++
          continue
        }
        if (JSON.stringify(served.flags[key]).includes('"rollout"')) counts.rollouts++
        for (const asked of contexts as unknown as LDContext[]) {
          const at = `${key} for ${JSON.stringify(asked)}: ${JSON.stringify(served.flags[key])}`
          expect(await variationIndex(own.client, key, asked), at).toBe(
            await variationIndex(original.client, key, asked),
          )
          counts.compared++
        }
      }
    }),
    { numRuns },
  )
  expect(counts.compared).toBeGreaterThan(numRuns * 8)
  expect(counts.rollouts).toBeGreaterThan(numRuns / 4)
})

test('a segment with a percentage keeps its users in each environment, which has its own salt', async () => {
  const documentWith = (salt: string) => ({
    flags: {
      shop: {
        key: 'shop',
        version: 1,
        on: true,
        salt: 'flag',
        variations: [true, false],
        offVariation: 1,
        rules: [{ id: 'r', variation: 0, clauses: [{ attribute: '', op: 'segmentMatch', values: ['beta'] }] }],
        fallthrough: { variation: 1 },
      },
    },
    segments: { beta: { key: 'beta', version: 1, salt, rules: [{ id: 's', clauses: [], weight: 40_000 }] } },
  })
  const environments = { production: documentWith('c0ffee'), staging: documentWith('decaf') }
  for (const [name, source] of Object.entries(environments)) {
    const [original, own] = [await createMemorySdk(), await createMemorySdk()]
    onTestFinished(() => {
      original.client.close()
      own.client.close()
    })
    await original.load(source)
    await own.load(await servedAfterImport({ environments, descriptions: {} }, name))
    const variationsOf = ({ client }: typeof own) =>
      Promise.all(
        Array.from({ length: 200 }, (_, id) => variationIndex(client, 'shop', { kind: 'user', key: `u${id}` })),
      )
    const variations = await variationsOf(own)
    expect(variations).toEqual(await variationsOf(original))
    expect(new Set(variations)).toEqual(new Set([0, 1]))
  }
})

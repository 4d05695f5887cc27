import fc from 'fast-check'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Ruleset } from '../../../src/evaluation/ruleset/ruleset.ts'
import { convertContext } from '../../../src/features/launchdarkly/contexts.ts'
import { launchDarklyFormat } from '../../../src/features/launchdarkly/launchdarkly-format.ts'
import { serverFrameSince } from '../../../src/features/launchdarkly/server-events.ts'
import { findFallback } from '../../../src/formats/approximate-flag.ts'
import { TranslationCache } from '../../../src/translation/translation-cache.ts'
import { rulesetOf } from '../../evaluation/testbed.ts'
import { inputCount } from '../../support/input-count.ts'
import { documents, sdkContexts } from './arbitraries.ts'
import { changeOf, connectServerSdk, type LDClient, type LDContext, variationIndex } from './server-sdk.ts'
import { startStreamServer } from './stream-server.ts'

const numRuns = inputCount()
const scope = { namespace: 'default', environment: 'default' }

let server: Awaited<ReturnType<typeof startStreamServer>>
let client: LDClient
let documentsSent = 0

/** Sends the flags to the SDK. Returns the keys that it received, and those reported as approximated or omitted. */
async function send(ruleset: Ruleset) {
  const root = String(++documentsSent)
  const all = await new TranslationCache(launchDarklyFormat, ruleset).of(scope)
  // The SDK reports this flag as changed when it has read all of them.
  const marker = {
    text: `"key":"marker","on":false,"variations":[${root}],"offVariation":0}`,
    segments: new Map(),
    parents: [],
  }
  const changed = documentsSent === 1 ? undefined : changeOf(client, 'marker')
  server.send((await serverFrameSince({ ...all, items: new Map([...all.items, ['marker', marker]]) }, '')) as Buffer)
  await changed
  return { received: new Set(all.items.keys()), inexact: all.missing }
}

beforeAll(async () => {
  server = await startStreamServer()
  await send(rulesetOf([], []))
  client = await connectServerSdk(server.url)
})
afterAll(() => {
  client.close()
  server.close()
})

test('an SDK of LaunchDarkly evaluates random flags as a node does', async () => {
  let [compared, on] = [0, 0]
  const contexts = fc.array(sdkContexts, { minLength: 4, maxLength: 8 })
  await fc.assert(
    fc.asyncProperty(documents, contexts, async ({ flags, segments }, given) => {
      const ruleset = rulesetOf(flags, segments)
      const { received, inexact } = await send(ruleset)
      for (const key of received) {
        const definition = ruleset.flag('default', key)
        const names = Object.keys(definition?.variations ?? {})
        for (const context of given) {
          const { variation, value } = ruleset
            .find('default', 'default', key)!
            .evaluate(convertContext(context), Date.now())
          const at = `${JSON.stringify(definition)} for ${JSON.stringify(context)}`
          const expected = value === undefined ? null : names.indexOf(variation as string)
          const fallback = definition && findFallback(definition)
          // A flag that is off for want of an approximated prerequisite has no value without an off variation.
          const whileOff = definition?.prerequisites?.length && !definition.offVariation ? [null] : []
          const allowed = inexact.has(key) ? [expected, names.indexOf(fallback ?? ''), ...whileOff] : [expected]
          expect(allowed, at).toContain(await variationIndex(client, key, context as unknown as LDContext))
          compared++
          if (variation === 'on') on++
        }
      }
    }),
    { numRuns },
  )
  expect(compared).toBeGreaterThan(numRuns * 4)
  expect(on).toBeGreaterThan(numRuns / 2)
})

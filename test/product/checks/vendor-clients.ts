import { createMemorySdk, type ServerDocument } from '../../conformance/launchdarkly/memory-sdk.ts'
import { createUnleashClient } from '../../conformance/unleash/unleash-twin.ts'
import { rulesetOf } from '../../evaluation/testbed.ts'
import { flagds } from '../../features/flagd/model/flagd-twin.ts'
import { vendorToDocument } from '../../support/vendor-to-document.ts'
import type { Served } from '../state.ts'
import { type Context, compare, type Subject } from './compare.ts'

/** Returns the document of a format, and the flags that the node does not list as omitted. */
async function download<Document>({ world, scope, flags }: Subject, format: string, line: string) {
  const query = { ...scope, ...(format === 'flagd' && { format }) }
  const { json } = await world.send(line, { caller: 'service', query, ...(line.startsWith('POST') && { body: {} }) })
  const listed = await world.send('GET /export/omitted', { query: { ...scope, format } })
  const { omitted } = listed.json as { readonly omitted: readonly { readonly key: string }[] }
  return { document: json as Document, flags: flags.filter(({ key }) => !omitted.some((one) => one.key === key)) }
}

/** SDKs of other servers return the default of the caller for a disabled flag. Programs pass the off value. */
function offValue({ flag: { variations, offVariation } }: Served): unknown {
  return offVariation === undefined ? undefined : variations[offVariation]
}

async function* flagd(subject: Subject): AsyncIterable<string> {
  const { document, flags } = await download<object>(subject, 'flagd', 'GET /export')
  const evaluate = flagds(document)
  yield* compare('flagd', flags, (served, context) => {
    const outcome = evaluate(served.key, context)
    return outcome === 'nothing' ? offValue(served) : outcome === 'error' ? outcome : outcome.value
  })
}

async function* launchDarkly(subject: Subject): AsyncIterable<string> {
  const { document, flags } = await download<ServerDocument>(subject, 'launchdarkly', 'GET /ld/sdk/latest-all')
  const { client, load } = await createMemorySdk()
  try {
    await load(document)
    yield* compare('LaunchDarkly', flags, ({ key }, { targetingKey, ...attributes }: Context) =>
      client.variation(key, { kind: 'user', key: targetingKey, ...attributes }, undefined),
    )
  } finally {
    client.close()
  }
}

async function* unleash(subject: Subject): AsyncIterable<string> {
  type Features = Parameters<typeof createUnleashClient>[0]
  const { document, flags } = await download<Features>(subject, 'unleash', 'GET /api/client/features')
  const client = createUnleashClient(document)
  // Unleash has no default of the caller for a flag that serves nothing.
  const booleans = flags.filter(({ evaluations }) => evaluations.every(({ value }) => typeof value === 'boolean'))
  yield* compare('Unleash', booleans, ({ key }, { targetingKey: userId, ...properties }) =>
    client.isEnabled(key, { userId, properties }),
  )
}

/** Its evaluator is written in Go. Our importer replaces it, which other tests compare with recorded results. */
async function* goFeatureFlag(subject: Subject): AsyncIterable<string> {
  const { document, flags } = await download<{ flags: object }>(subject, 'goff', 'POST /v1/flag/configuration')
  if (flags.length === 0) return
  const ruleset = rulesetOf(vendorToDocument('goff', document.flags, 'default').document.flags as object[])
  yield* compare('GO Feature Flag', flags, (served, context) => {
    const compiled = ruleset.find('default', 'default', served.key)
    return compiled ? (compiled.evaluate(context, Date.now()).value ?? offValue(served)) : 'missing'
  })
}

/** Compare what the evaluators of other servers return for our documents with the node. */
export const vendorClients = [flagd, launchDarkly, unleash, goFeatureFlag]

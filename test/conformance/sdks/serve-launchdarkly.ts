import type { LDContext } from '@launchdarkly/node-server-sdk'
import fc from 'fast-check'
import { context, environment } from '../../features/launchdarkly/model/launchdarkly-arbitraries.ts'
import { createMemorySdk } from '../launchdarkly/memory-sdk.ts'
import { variationIndex } from '../launchdarkly/server-sdk.ts'

/**
 * `serve-launchdarkly.ts URL ADMIN_KEY`: imports random projects of LaunchDarkly, and one with percentages, each into
 * its own namespace. Prints what LaunchDarkly's SDK for Node.js returns for their original flags as JSON:
 * `[{"name", "key", "tests": [{"flag", "context", "variation"}]}]`. `key` is the API key for the namespace.
 */
const [url = '', adminKey = ''] = process.argv.slice(2)

const seed = 1
const contexts = fc.sample(context, { seed, numRuns: 25 }) as unknown as LDContext[]
const random = fc.sample(environment, { seed, numRuns: 30 }).map((project) => ({ project, contexts }))

const thirds = [33_333, 33_333, 33_334].map((weight, variation) => ({ variation, weight }))
const inSegment = { attribute: '', op: 'segmentMatch', values: ['third'], negate: false }
const flag = { version: 1, on: true, salt: 'c0ffee', offVariation: 0, variations: ['a', 'b', 'c'] }
const percentages = {
  flags: {
    rollout: { ...flag, key: 'rollout', fallthrough: { rollout: { contextKind: 'user', variations: thirds } } },
    experiment: {
      ...flag,
      key: 'experiment',
      fallthrough: { rollout: { kind: 'experiment', contextKind: 'user', seed: 61, variations: thirds } },
    },
    segment: {
      ...flag,
      key: 'segment',
      rules: [{ id: 'r', clauses: [inSegment], variation: 1 }],
      fallthrough: { variation: 2 },
    },
  },
  segments: { third: { key: 'third', version: 1, salt: 'decaf', rules: [{ clauses: [], weight: 33_333 }] } },
}
const users = Array.from({ length: 1_000 }, (_, index): LDContext => ({ kind: 'user', key: `user-${index}` }))

async function request(path: string, key: string, body?: object): Promise<unknown> {
  const headers = { 'content-type': 'application/json', 'x-api-key': key }
  const response = await fetch(url + path, { method: body ? 'POST' : 'GET', headers, body: JSON.stringify(body) })
  if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`)
  return response.json()
}

const original = await createMemorySdk()
const served: object[] = []
for (const [index, { project, contexts }] of [...random, { project: percentages, contexts: users }].entries()) {
  const name = `project-${index}`
  await request(`/import?format=launchdarkly&namespace=${name}`, adminKey, project)
  const created = await request('/keys', adminKey, { name, role: 'evaluate', namespaces: [name] })
  const { secret: key } = created as { secret: string }
  const { flags } = (await request('/ld/sdk/latest-all', key)) as { flags: object }
  await original.load(project)
  const tests = Object.keys(flags).flatMap((flag) =>
    contexts.map(async (one) => ({ flag, context: one, variation: await variationIndex(original.client, flag, one) })),
  )
  served.push({ name, key, tests: await Promise.all(tests) })
}
original.client.close()
console.log(JSON.stringify(served))

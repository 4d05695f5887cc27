import { expect, onTestFinished } from 'vitest'
import type { Ruleset } from '../../../src/evaluation/ruleset/ruleset.ts'
import { createMeshToAsk } from '../../cli/mesh-to-ask.ts'
import { rulesetOf } from '../../evaluation/testbed.ts'
import { flagds } from '../../features/flagd/model/flagd-twin.ts'
import { adminKey } from '../../http/access-keys.ts'
import { vendorToDocument } from '../../support/vendor-to-document.ts'
import { createMemorySdk } from '../launchdarkly/memory-sdk.ts'
import { createUnleashClient } from '../unleash/unleash-twin.ts'
import type { Vendor } from './vendor-files.ts'

/** The attributes have coprime periods, so they are independent of each other. */
export const users = Array.from({ length: 420 }, (_, i) => ({
  targetingKey: `user-${i}`,
  country: i % 2 === 0 ? 'DE' : 'FR',
  appVersion: `2.${3 + (i % 3)}.0`,
  beta: i % 5 === 0,
  plan: i % 7 === 0 ? 'pro' : 'free',
  seats: i % 11,
  signedUp: `${2010 + (i % 13)}-06-01T00:00:00Z`,
  ip: `10.${i % 17}.0.1`,
  company: `company-${i % 401}`,
}))

export type User = (typeof users)[number]

export function evaluateUsers(ruleset: Ruleset, key: string): readonly unknown[] {
  const flag = ruleset.find('default', 'production', key)
  return users.map((user) => flag?.evaluate(user, Date.now()).value)
}

const downloads = {
  flagd: ['GET', '/export?format=flagd'],
  goff: ['POST', '/v1/flag/configuration', {}],
  launchdarkly: ['GET', '/ld/sdk/latest-all'],
  unleash: ['GET', '/api/client/features'],
} as const

/** Starts a node that is set up as the migration guides say, with one vendor's SDK connected to production. */
export async function startMigration(vendor: Vendor) {
  // Any further setting prevents the reuse of an API that remembers another test's SDKs.
  const { run, beds } = await createMeshToAsk(0, { corsOrigins: [] })
  const { as, catalog, makeKey } = beds[0]!
  await run('init', 'staging', 'production')
  await run('default-algorithm', vendor)
  const sdkKey = await makeKey({ role: 'evaluate', environments: ['production'] })
  const launchDarkly = await createMemorySdk()
  onTestFinished(() => launchDarkly.client.close())

  async function download() {
    const [method, path, body] = downloads[vendor]
    return (await as(sdkKey, method, path, body)).json as {
      flags: Record<string, object>
      features: { name: string }[]
      segments: never
    }
  }

  /** Returns each user's value according to the vendor's evaluator. Fails if the SDK does not receive the flag. */
  async function askSdk(key = 'f'): Promise<readonly unknown[]> {
    const document = await download()
    expect(document.features?.map(({ name }) => name) ?? Object.keys(document.flags), 'received flags').toContain(key)
    if (vendor === 'flagd') {
      const evaluate = flagds(document)
      return users.map((user) => (evaluate(key, user) as { value?: unknown }).value)
    }
    if (vendor === 'launchdarkly') {
      await launchDarkly.load(document)
      const contexts = users.map(({ targetingKey, ...rest }) => ({ kind: 'user', key: targetingKey, ...rest }))
      return Promise.all(contexts.map((context) => launchDarkly.client.variation(key, context, undefined)))
    }
    if (vendor === 'unleash') {
      const client = createUnleashClient(document)
      return users.map(({ targetingKey: userId, beta, ...rest }) => {
        const variant = client.getVariant(key, { userId, properties: { ...rest, beta: String(beta) } })
        return variant.payload?.value ?? variant.feature_enabled
      })
    }
    // GO Feature Flag's evaluator is written in Go. Other tests compare our importer with its recorded results.
    return evaluateUsers(rulesetOf(vendorToDocument('goff', document.flags, 'default').document.flags as object[]), key)
  }

  await download()
  return {
    run,
    askSdk,
    ruleset: catalog.ruleset,
    send: (...request: Parameters<(typeof beds)[number]['send']>) => as(adminKey, ...request),
    askNode: (key = 'f') => evaluateUsers(catalog.ruleset, key),
    async importFile(file: object) {
      const { status, json } = await as(adminKey, 'POST', `/import?format=${vendor}&environment=production`, file)
      expect(status, JSON.stringify(json)).toBe(200)
    },
    /** Runs a command in production, and returns all that it prints. Single quotes group words, as in a shell. */
    async edit(line: string): Promise<string> {
      const argv = (line.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", ''))
      const { code, out, err } = await run(...argv, '-e', 'production')
      expect(code, `${line}: ${err}`).toBe(0)
      return out + err
    },
  }
}

export type Migration = Awaited<ReturnType<typeof startMigration>>

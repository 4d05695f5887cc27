// @module-tag heavy

import fc from 'fast-check'
import { afterEach, expect, test, vi } from 'vitest'
import type { RegisterChange } from '../../src/base/register.ts'
import { parseFlag, parseSegment } from '../../src/evaluation/compile/check/parse.ts'
import type { EvaluationContext, FlagDefinition, SegmentDefinition } from '../../src/evaluation/model/model.ts'
import {
  definitionRegisterSchema,
  switchRegisterSchema,
  targetingRegisterSchema,
} from '../../src/evaluation/model/schema.ts'
import { splitFlag, splitSegment } from '../../src/evaluation/ruleset/registers.ts'
import type { FlagsClient } from '../../src/sdk/index.ts'
import { context, documents, environmentNames } from '../evaluation/arbitraries.ts'
import { inputCount } from '../support/input-count.ts'
import { connect, type ListeningTestbed, startTestbed, until } from './testbed.ts'

/**
 * Each run compares four flags and four contexts in four environments for two clients. `npm run test:fuzz` compares
 * 10,000 results. A failure prints the seed and the path to replay it.
 */
const numRuns = Math.min(inputCount(), 120)
const instantMs = fc.integer({ min: Date.UTC(2025, 11), max: Date.UTC(2026, 8) })
let writtenAtMs = Date.UTC(2026, 8)
const keys = ['f0', 'f1', 'f2', 'f3']

afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

interface Documents {
  readonly flags: readonly object[]
  readonly segments: readonly object[]
}

/**
 * Replaces all flags and segments. Writes registers directly, because the API rejects states that a merge can create.
 */
async function replaceAll({ replica, catalog }: ListeningTestbed, { flags, segments }: Documents): Promise<string> {
  const writes = new Map<string, RegisterChange>()
  for (const { key, value } of replica.records()) if (value) writes.set(key, { key, value: null })
  const created = [
    ...flags
      .map((flag) => parseFlag('default', flag))
      .flatMap((flag: FlagDefinition) => splitFlag(flag, lifeOf('flag', flag.key))),
    ...segments
      .map((segment) => parseSegment('default', segment))
      .flatMap((segment: SegmentDefinition) => splitSegment(segment, lifeOf('segment', segment.key))),
  ]
  for (const write of created) writes.set(write.key, write)
  const before = catalog.root()
  // The stamps increase, independent of the clock.
  replica.write({ monotonicMs: 0, wallMs: ++writtenAtMs }, [...writes.values()])
  await until(() => catalog.root() !== before)
  return catalog.root()

  function lifeOf(kind: 'flag' | 'segment', key: string) {
    return { ...catalog.ruleset.generation(kind, 'default', key), birth: '' }
  }
}

/** Returns the context as JSON transports it. */
function carried(asked: object): EvaluationContext {
  const text = JSON.stringify(asked, (_name, value) => (typeof value === 'bigint' ? String(value) : value))
  const { targetingKey, ...attributes } = JSON.parse(text.replaceAll('__proto__', 'proto'))
  return typeof targetingKey === 'string' ? { ...attributes, targetingKey } : attributes
}

/** Replaces the Date header, because the HTTP server of Node.js always uses the real time. */
const byOneClock: typeof fetch = async (...asked) => {
  const response = await fetch(...asked)
  const headers = new Headers(response.headers)
  headers.set('date', new Date().toUTCString())
  return new Response(response.body, { status: response.status, headers })
}

interface Result {
  readonly value?: unknown
  readonly variation?: string | undefined
  readonly reason?: string
  readonly ruleId?: string | undefined
  readonly errorCode?: string | undefined
}

function comparable({ value = null, variation, reason, ruleId, errorCode }: Result): Result {
  return { value, variation, reason, ruleId, errorCode }
}

async function compare(
  { url }: ListeningTestbed,
  environment: string,
  client: FlagsClient,
  contexts: readonly EvaluationContext[],
): Promise<number> {
  const requests = keys.flatMap((flagKey) => contexts.map((asked) => ({ flagKey, context: asked, default: null })))
  const response = await fetch(`${url}/evaluate/batch?environment=${environment}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ requests }),
  })
  const { results } = (await response.json()) as { results: Result[] }
  const own = requests.map((one) => comparable(client.evaluate(one.flagKey, one.context)))
  expect(own).toEqual(results.map(comparable))
  return own.length
}

test('private and plain clients answer random flags and contexts as the server does, while they change', {
  timeout: 240_000,
}, async () => {
  // Clients load large changes after a random part of a second.
  const { random } = Math
  vi.spyOn(Math, 'random').mockImplementation(() => random() / 1_000)
  const bed = await startTestbed()
  const clients: { readonly environment: string; readonly client: FlagsClient }[] = []
  for (const environment of environmentNames)
    for (const isPrivate of [false, true])
      clients.push({
        environment,
        client: await connect({ urls: [bed.url], environment, private: isPrivate, fetch: byOneClock }),
      })
  let compared = 0
  // If a write ends an experiment, saving its results changes the root again, but no flag.
  const roots = new Set<string>()
  bed.catalog.onRegisters(() => void roots.add(bed.catalog.root()))
  const drawnProperties = new Set<string>()
  const contextsArbitrary = fc.array(context.map(carried), { minLength: 3, maxLength: 5 })
  await fc.assert(
    fc.asyncProperty(documents, contextsArbitrary, instantMs, async (drawn, contexts, nowMs) => {
      // The node and the clients use the same clock. Some schedules are in progress, and random rollouts depend on the
      // time.
      vi.setSystemTime(nowMs)
      roots.clear()
      roots.add(await replaceAll(bed, drawn))
      await until(() => clients.every(({ client }) => roots.has(client.status.root ?? '')))
      for (const { environment, client } of clients) compared += await compare(bed, environment, client, contexts)
      for (const flag of drawn.flags) for (const property of Object.keys(flag)) drawnProperties.add(property)
    }),
    { numRuns },
  )
  expect(compared).toBeGreaterThan(80 * numRuns)
  if (numRuns < 120) return
  const properties = [definitionRegisterSchema, switchRegisterSchema, targetingRegisterSchema].flatMap(({ shape }) =>
    Object.keys(shape),
  )
  expect(drawnProperties).toEqual(new Set(['key', 'environments', ...properties]))
})

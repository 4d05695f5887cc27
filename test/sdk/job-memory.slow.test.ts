import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { collectGarbage } from '../support/collect-garbage.ts'
import { scriptedNode, streamOf } from './scripted-node.ts'
import { connect } from './testbed.ts'

const weights = ['on', 'off'].map((variation) => ({ variation, weight: 5_000 }))
const experiment = { control: 'off', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] }
const variations = { on: true, off: false }
const flag = {
  key: 'job',
  version: 'a',
  type: 'boolean',
  variations,
  enabled: true,
  offVariation: 'off',
  fallthrough: { rollout: { weights } },
  experiment,
}

/** Bytes after a garbage collection. */
async function memoryBytes(): Promise<number> {
  await setImmediate()
  collectGarbage()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}

test('a job reports every subject, and its memory does not grow with their number', async () => {
  const ruleset = [() => Response.json({ format: 1, root: 'a', flags: [flag], segments: [] })]
  const node = scriptedNode({ ruleset, stream: [streamOf('retry: 1000\n\n')] })
  let reported = 0
  const fetch: typeof globalThis.fetch = async (url, request) => {
    if (request?.method !== 'POST') return node.fetch(url, request)
    if (new URL(String(url)).pathname === '/track') reported += JSON.parse(String(request.body)).events.length
    return new Response('', { status: 202 })
  }
  const client = await connect({ urls: ['http://node'], fetch })
  let subjects = 0
  const serve = async (count: number) => {
    for (const end = subjects + count; subjects < end; subjects++) {
      client.isEnabled('job', { targetingKey: `subject-${subjects}` })
      if (subjects % 500 === 0) await setImmediate()
    }
    await client.flush()
    return memoryBytes()
  }
  const before = await serve(40_000)
  const after = await serve(120_000)
  expect(reported).toBe(160_000)
  // 8 bytes per subject would be 960,000.
  expect(after - before).toBeLessThan(500_000)
})

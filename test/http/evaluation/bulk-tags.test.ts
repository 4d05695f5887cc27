import fc from 'fast-check'
import { expect, test } from 'vitest'
import { heavy } from '../../support/heavy.ts'
import { inputCount } from '../../support/input-count.ts'
import { createTestbed } from '../testbed.ts'

const environments = ['default', 'production', 'pr-1']
const key = fc.constantFrom('a', 'b')
const environment = fc.constantFrom(...environments)
const settings = fc.constantFrom<object>(
  { enabled: true },
  { enabled: false },
  { rolloutPercentage: 0 },
  { rolloutPercentage: 100 },
  { rules: [{ if: { segment: 's' }, serve: { variation: 'off' } }] },
)

/** Requests that change flags. Some of them fail, for example after a deletion. */
const change = fc.oneof(
  {
    weight: 4,
    arbitrary: fc
      .tuple(key, environment, settings)
      .map(([key, name, body]) => ['PATCH', `/flags/${key}?environment=${name}`, body]),
  },
  fc
    .tuple(key, environment)
    .map(([key, name]) => ['PATCH', `/flags/${key}?environment=${name}&hold=true`, { enabled: false }]),
  fc.tuple(key, settings).map(([key, body]) => ['POST', '/import', { flags: [{ key, enabled: true, ...body }] }]),
  key.map((key) => ['DELETE', `/flags/${key}`]),
  fc.subarray(['ann']).map((included) => ['PATCH', '/segments/s', { included }]),
  environment.chain((name) =>
    fc.constantFrom(
      ['PUT', `/environments/${name}`],
      ['PUT', `/environments/${name}?inherit=true`],
      ['DELETE', `/environments/${name}`],
    ),
  ),
)

test('all flags of an environment have the same entity tag only if they have the same results', heavy, async () => {
  const property = fc.asyncProperty(fc.array(change, { minLength: 12, maxLength: 12 }), async (changes) => {
    const { send } = await createTestbed()
    const flags = [
      { key: 'a', enabled: true },
      { key: 'b', enabled: true, prerequisites: [{ flag: 'a', variations: ['on'] }] },
    ]
    await send('POST', '/import', { segments: [{ key: 's' }], flags })
    const seen = new Map<unknown, unknown>()
    for (const request of changes) {
      await send(...(request as Parameters<typeof send>))
      for (const name of environments) {
        const path = `/ofrep/v1/evaluate/flags?environment=${name}`
        const { headers, json } = await send('POST', path, { context: { targetingKey: 'ann' } })
        const { flags: evaluated } = json as { flags: Record<string, unknown>[] }
        const results = evaluated.map(({ key, value, reason }) => [key, value, reason])
        expect(seen.getOrInsert(headers.etag, results), name).toEqual(results)
      }
    }
  })
  await fc.assert(property, { numRuns: inputCount(15) })
})

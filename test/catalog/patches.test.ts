import fc from 'fast-check'
import { expect, test } from 'vitest'
import { FlagsError } from '../../src/base/errors.ts'
import { documents } from '../evaluation/arbitraries.ts'
import { createMemoryCatalog } from '../support/in-memory/catalog.ts'
import { inputCount } from '../support/input-count.ts'
import { writeAs } from '../support/write-as.ts'

const ns = 'default'
const by = writeAs({ id: 'anonymous', name: 'anonymous', from: '127.0.0.1' })

const weights = [
  { variation: 'on', weight: 2_500 },
  { variation: 'off', weight: 7_500 },
]
// A literal property `then` looks like a promise to the linter.
const action = 'then'
const guards = [{ event: 'error', against: 'off', [action]: 'off' }]
const schedule = [{ at: '2030-01-01T00:00:00Z', weights }]
const serves = [{ variation: 'on' }, { rollout: { weights, guards } }, { jsonLogic: { if: [true, 'on', 'off'] } }]
const pairs = serves.flatMap((from) => serves.filter((to) => to !== from).map((to) => [from, to] as const))

test.each(pairs)('a patch replaces the fallthrough %j with %j', async (from, to) => {
  const { flags } = createMemoryCatalog().catalog
  await flags.create(ns, { key: 'f', fallthrough: from, environments: { qa: { fallthrough: from } } }, by)
  await flags.patch(ns, 'f', { fallthrough: to, environments: { qa: { fallthrough: to } } }, by)
  expect(flags.get(ns, 'f')).toMatchObject({ fallthrough: to, environments: { qa: { fallthrough: to } } })
  expect(flags.get(ns, 'f')?.fallthrough).toEqual(to)
})

test('a patch of the same kind merges with the stored rollout', async () => {
  const { flags } = createMemoryCatalog().catalog
  await flags.create(ns, { key: 'f', fallthrough: { rollout: { weights, guards } } }, by)
  await flags.patch(ns, 'f', { fallthrough: { rollout: { salt: 's' } } }, by)
  expect(flags.get(ns, 'f')?.fallthrough).toEqual({ rollout: { weights, guards, salt: 's' } })
})

test('a patch replaces the condition of a segment with one of another kind', async () => {
  const { segments } = createMemoryCatalog().catalog
  await segments.create(ns, { key: 's', if: { attribute: 'plan', op: 'eq', values: ['pro'] } }, by)
  await segments.patch(ns, 's', { if: { any: [] } }, by)
  expect(segments.get(ns, 's')?.if).toEqual({ any: [] })
})

test('a fallthrough of two kinds is an error that names both', async () => {
  const { flags } = createMemoryCatalog().catalog
  const both = { variation: 'on', rollout: { weights } }
  const message = expect.stringContaining('fallthrough has rollout and variation: only one is allowed')
  await expect(flags.create(ns, { key: 'f', fallthrough: both }, by)).rejects.toMatchObject({ message })
  await flags.create(ns, { key: 'f' }, by)
  await expect(flags.patch(ns, 'f', { fallthrough: both }, by)).rejects.toMatchObject({ message })
})

test('a percentage keeps the guards of the rollout, sent or stored', async () => {
  const { flags } = createMemoryCatalog().catalog
  const sent = { key: 'f', rolloutPercentage: 10, fallthrough: { rollout: { weights, guards } } }
  await flags.create(ns, sent, by)
  const served = (weight: number) => ({ rollout: { guards, weights: [{ weight }, { weight: 10_000 - weight }] } })
  expect(flags.get(ns, 'f')?.fallthrough).toMatchObject(served(1_000))
  await flags.patch(ns, 'f', { rolloutPercentage: 20 }, by)
  expect(flags.get(ns, 'f')?.fallthrough).toMatchObject(served(2_000))
})

test.each([
  [{ fallthrough: { variation: 'on' } }, 'fallthrough.variation'],
  [{ fallthrough: { jsonLogic: 'on' } }, 'fallthrough.jsonLogic'],
  [{ fallthrough: { rollout: { weights, schedule } } }, 'fallthrough.rollout.schedule'],
  [{ rollout_percentage: 20 }, 'rollout_percentage'],
])('a percentage replaces %j, with a warning', async (other, name) => {
  const { flags } = createMemoryCatalog().catalog
  const both = { rolloutPercentage: 10, ...other }
  const served = { fallthrough: { rollout: { weights: [{ variation: 'on', weight: 1_000 }, {}] } } }
  const written = { value: served, warnings: [{ code: 'PROPERTY_IGNORED', path: name }] }
  expect(await flags.create(ns, { key: 'f', ...both }, by)).toMatchObject(written)
  expect(await flags.put(ns, 'g', both, by)).toMatchObject(written)
  await flags.create(ns, { key: 'h', fallthrough: { variation: 'off' }, environments: { qa: { enabled: true } } }, by)
  expect(await flags.patch(ns, 'h', both, by)).toMatchObject(written)
  const warnings = [{ path: `environments.qa.${name}` }]
  const inQa = await flags.patch(ns, 'h', { environments: { qa: both } }, by)
  expect(inQa).toMatchObject({ value: { environments: { qa: served } }, warnings })
})

test('a fallthrough for the users outside of the percentage is no mistake', async () => {
  const { flags } = createMemoryCatalog().catalog
  const rest = { key: 'f', rolloutPercentage: 25, fallthrough: { variation: 'off' } }
  expect((await flags.create(ns, rest, by)).warnings).toEqual([])
})

test('a client can read a flag once and raise its percentage in steps', async () => {
  const { flags } = createMemoryCatalog().catalog
  const { value: read } = await flags.put(ns, 'f', { enabled: true, fallthrough: { variation: 'on' } }, by)
  for (const rolloutPercentage of [10, 10, 20]) {
    const { value } = await flags.put(ns, 'f', { ...read, rolloutPercentage }, by)
    expect(value.fallthrough).toMatchObject({ rollout: { weights: [{ weight: rolloutPercentage * 100 }, {}] } })
  }
})

test('a client can add a percentage to a flag that it has read, and send the whole flag', async () => {
  const { flags } = createMemoryCatalog().catalog
  const settings = { enabled: true, fallthrough: { variation: 'on' } }
  await flags.create(ns, { key: 'f', ...settings, environments: { qa: settings } }, by)
  const read = flags.get(ns, 'f') ?? {}
  const environments = { qa: { ...settings, rolloutPercentage: 20 } }
  await flags.patch(ns, 'f', { ...read, rolloutPercentage: 10, environments }, by)
  const served = (weight: number) => ({ fallthrough: { rollout: { weights: [{ variation: 'on', weight }, {}] } } })
  expect(flags.get(ns, 'f')).toMatchObject({ ...served(1_000), environments: { qa: served(2_000) } })
})

test('a percentage replaces the weights of a third variation, sent with a warning or stored', async () => {
  const { flags } = createMemoryCatalog().catalog
  const shares = ['on', 'off', 'blue'].map((variation, index) => ({ variation, weight: index === 2 ? 0 : 5_000 }))
  const flag = { key: 'f', type: 'json', variations: { on: 1, off: 2, blue: 3 }, offVariation: 'off' }
  const served = { ...flag, fallthrough: { rollout: { weights: shares } } }
  const value = { fallthrough: { rollout: { weights: [{ weight: 1_000 }, {}] } } }
  const warnings = [{ path: 'fallthrough.rollout.weights' }]
  expect(await flags.create(ns, { ...served, rolloutPercentage: 10 }, by)).toMatchObject({ value, warnings })
  await flags.put(ns, 'f', served, by)
  expect(await flags.patch(ns, 'f', { rolloutPercentage: 10 }, by)).toMatchObject({ value, warnings: [] })
})

test('a percentage ends a stored schedule', async () => {
  const { flags } = createMemoryCatalog().catalog
  await flags.create(ns, { key: 'f', fallthrough: { rollout: { weights, schedule } } }, by)
  await flags.patch(ns, 'f', { rolloutPercentage: 10 }, by)
  expect(flags.get(ns, 'f')?.fallthrough).not.toHaveProperty('rollout.schedule')
})

test('reading returns everything that a write sent', async () => {
  let accepted = 0
  // A client sends JSON, in which -0 becomes 0.
  const sentDocuments = documents.map((document): typeof document => JSON.parse(JSON.stringify(document)))
  const property = fc.asyncProperty(sentDocuments, async ({ flags, segments }) => {
    const { catalog } = createMemoryCatalog()
    const create = async (kind: 'flags' | 'segments', sent: object) => {
      try {
        await catalog[kind].create(ns, sent, by)
      } catch (error) {
        if (error instanceof FlagsError) return
        throw error
      }
      accepted++
      const { key, environments = {}, ...rest } = sent as { key: string; environments?: object }
      const read = catalog[kind].get(ns, key)
      expect(read).toMatchObject(rest)
      expect({ environments: {}, ...read }).toMatchObject({ environments })
    }
    for (const sent of segments) await create('segments', sent)
    for (const sent of flags) await create('flags', sent)
  })
  await fc.assert(property)
  expect(accepted).toBeGreaterThan(inputCount() / 5)
})

import fc from 'fast-check'
import { expect, test } from 'vitest'
import { documents } from '../evaluation/arbitraries.ts'
import { heavy } from '../support/heavy.ts'
import { inputCount } from '../support/input-count.ts'
import { createTestbed } from './testbed.ts'

const numRuns = inputCount(200)
const ofServer = ['namespace', 'version', 'createdAt', 'updatedAt', 'updatedBy']
const withDefault = ['type', 'enabled', 'variations', 'offVariation', 'fallthrough']

// No request sends the stored fallthrough, which a percentage would replace.
const variations = { on: 1, off: 2, blue: 3, stored: 4 }
const plain = { type: 'json', variations, fallthrough: { variation: 'stored' } }

interface Settings {
  readonly rolloutPercentage?: number
  readonly fallthrough?: { readonly rollout?: object }
}

/** Adds a percentage to some flags and environments. */
const withPercentages = (body: object) => {
  const { environments = {} } = body as { readonly environments?: Readonly<Record<string, object>> }
  const percentage = fc.oneof({ weight: 4, arbitrary: fc.constant(undefined) }, fc.integer({ min: 0, max: 100 }))
  const added = <Holder extends object>(holder: Holder, rolloutPercentage: number | undefined) =>
    rolloutPercentage === undefined ? holder : { ...holder, rolloutPercentage }
  return fc.tuple(percentage, percentage).map(([own, inEnvironments]) => {
    const named = Object.entries(environments).map(([name, settings]) => [name, added(settings, inEnvironments)])
    return added(named.length > 0 ? { ...body, environments: Object.fromEntries(named) } : body, own)
  })
}

/**
 * The percentage sets the weights and replaces a variation. Everything else stays as it was sent, except for the parts
 * that a warning names.
 */
function withWeights({ rolloutPercentage, ...sent }: Settings, ignored: readonly string[], place = ''): object {
  if (rolloutPercentage === undefined) return sent
  const kept = Object.entries(sent.fallthrough ?? {}).filter(
    ([name]) => name !== 'variation' && !ignored.includes(`${place}fallthrough.${name}`),
  )
  const ofRollout = Object.entries(sent.fallthrough?.rollout ?? {}).filter(
    ([name]) => !ignored.includes(`${place}fallthrough.rollout.${name}`),
  )
  const weights = expect.arrayContaining([{ variation: 'on', weight: rolloutPercentage * 100 }])
  const rollout = { ...Object.fromEntries(ofRollout), weights }
  return { ...sent, fallthrough: { ...Object.fromEntries(kept), rollout } }
}

test('GET returns what POST, PUT and PATCH have sent, if they were accepted', heavy, async () => {
  const { send } = await createTestbed()
  const accepted = { POST: 0, PUT: 0, PATCH: 0 }
  const drawn = documents.chain(({ flags, segments }) =>
    fc.tuple(...flags.map(withPercentages)).map((shortened) => ({ flags: shortened, segments })),
  )
  const resources = drawn.map(({ flags, segments }) => [
    ...segments.map((body) => ({ kind: 'segments', body: body as { key: string } })),
    ...flags.map((body) => ({ kind: 'flags', body: body as { key: string } })),
  ])
  const property = fc.asyncProperty(resources, fc.constantFrom('POST', 'PUT', 'PATCH'), async (all, method) => {
    const held = all.flatMap(({ kind, body }) => (kind === 'flags' ? { ...plain, key: body.key } : []))
    await send('POST', '/import?mode=replace', { flags: method === 'PATCH' ? held : [] })
    for (const { kind, body } of all) {
      const { key, ...patch } = body
      const path = `/${kind}/${key}`
      const isPatch = method === 'PATCH'
      // A merge patch removes properties with null (RFC 7396).
      if (isPatch && JSON.stringify(patch).includes('null')) continue
      const { status, json } = await send(method, method === 'POST' ? `/${kind}` : path, isPatch ? patch : body)
      if (status >= 300) continue
      accepted[method]++
      const { warnings = [] } = json as { readonly warnings?: readonly { readonly path: string }[] }
      const ignored = warnings.map((warning) => warning.path)
      const stored = (await send('GET', path)).json as object
      const sent = JSON.parse(JSON.stringify(isPatch ? patch : body))
      // Without environments, the property has no meaning.
      if (Object.keys(sent.environments ?? {}).length === 0) delete sent.environments
      for (const [name, settings] of Object.entries(sent.environments ?? {}))
        sent.environments[name] = withWeights(settings as Settings, ignored, `environments.${name}.`)
      expect(stored).toMatchObject(withWeights(sent, ignored))
      if (isPatch) continue
      const more = Object.keys(stored).filter((name) => !Object.hasOwn(sent, name))
      expect([...ofServer, ...withDefault]).toEqual(expect.arrayContaining(more))
    }
  })
  await fc.assert(property, { numRuns })
  for (const count of Object.values(accepted)) expect(count).toBeGreaterThan(numRuns / 20)
})

test('a write and a plan report only the warnings of what they change', async () => {
  const { send } = await createTestbed()
  const warnings = async (...request: Parameters<typeof send>) =>
    ((await send(...request)).json as { warnings?: { code: string }[] }).warnings?.map(({ code }) => code) ?? []
  const flag = { key: 'a', enabled: true, rolloutPercentage: 0.5, environments: { dev: {}, test: {} } }
  expect(await warnings('POST', '/flags', flag)).toEqual(['ROLLOUT_TINY'])
  expect(await warnings('POST', '/flags', { key: 'b' })).toEqual([])
  expect(await warnings('PATCH', '/flags/a', { description: 'Second version' })).toEqual([])
  expect(await warnings('PATCH', '/flags/b?environment=tset', { enabled: true })).toEqual(['ENVIRONMENT_NAMED_ALONE'])
  expect(await warnings('PATCH', '/flags/b?environment=tset', { enabled: false })).toEqual([])
  const rule = { if: { attribute: 'country', op: 'in', values: ['DE AT'] }, serve: { variation: 'on' } }
  expect(await warnings('PATCH', '/flags/b', { rules: [rule] })).toEqual(['VALUES_JOINED'])
  const other = { if: { attribute: 'plan', op: 'eq', values: ['pro'] }, serve: { variation: 'on' } }
  expect(await warnings('PATCH', '/flags/b', { rules: [other, rule] })).toEqual([])
  const document = (await send('GET', '/export')).json
  expect(await warnings('POST', '/import?dryRun=true', document)).toEqual([])
})

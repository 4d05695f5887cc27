import { expect, test } from 'vitest'
import { createNewTestbed } from '../http/testbed.ts'
import { heavy } from '../support/heavy.ts'

const needing = (key: string, flag: string) => ({ key, enabled: true, prerequisites: [{ flag, variations: ['on'] }] })
const forSegment = (key: string, segment: string) => ({
  key,
  enabled: true,
  rules: [{ if: { segment }, serve: { variation: 'off' } }],
})
const isNew = { attribute: 'joined', op: 'after', values: ['-30d'] }

/** Starts a node in which `theme` needs `search`, which needs `pay`, and `banner` needs two nested segments. */
async function start() {
  const { send } = await createNewTestbed()
  const segments = [
    { key: 'beta', included: ['ann'] },
    { key: 'insiders', if: { segment: 'beta' } },
  ]
  const flags = [{ key: 'pay' }, needing('search', 'pay'), needing('theme', 'search'), forSegment('banner', 'insiders')]
  expect((await send('POST', '/import', { flags, segments })).status).toBe(200)
  const received = async () =>
    Object.keys(((await send('GET', '/ld/sdk/latest-all')).json as { flags: object }).flags).sort()
  async function lossesOf(...request: Parameters<typeof send>) {
    const { status, json } = await send(...request)
    expect(status, JSON.stringify(json)).toBe(200)
    const { warnings = [] } = json as { warnings?: { code: string; message: string }[] }
    return warnings
      .filter(({ code }) => code === 'SDK_UNSUPPORTED')
      .map(({ message }) => /receive (.*?) in default/.exec(message)?.[1])
  }
  return { send, received, lossesOf }
}

const pay = { key: 'pay', offVariation: 'on' }
const beta = { key: 'beta', if: isNew }

test.each([
  ['PATCH', '/flags/pay', ['search', 'theme'], { offVariation: 'on' }],
  ['POST', '/import', ['search', 'theme'], { flags: [pay] }],
  ['PATCH', '/segments/beta', ['banner'], { if: isNew }],
  ['PUT', '/segments/beta', ['banner'], beta],
  ['POST', '/import', ['banner'], { flags: [], segments: [beta] }],
] as const)(
  '%s %s warns once that SDKs only approximate the dependents %j',
  heavy,
  async (method, path, lost, body) => {
    const { send, received, lossesOf } = await start()
    const before = await received()
    expect(await lossesOf(method, path, body)).toEqual([lost.join(', ')])
    expect(await received()).toEqual(before)
    const omitted = lost.map((key) => ({ key, approximated: true }))
    expect((await send('GET', '/export/omitted?format=launchdarkly')).json).toMatchObject({ omitted })
    for (const resource of ['/flags/pay', '/segments/beta'])
      expect(await lossesOf('PATCH', resource, { description: 'Later' })).toEqual([])
  },
)

test('a draft and a dry run name the dependents too, once an SDK has connected', async () => {
  const { received, lossesOf } = await start()
  const draft = { key: 'pay', patch: { offVariation: 'on' }, contexts: [] }
  expect(await lossesOf('POST', '/whatif', draft)).toEqual([])
  await received()
  expect(await lossesOf('POST', '/whatif', draft)).toEqual(['search, theme'])
  expect(await lossesOf('POST', '/import?dryRun=true', { flags: [pay] })).toEqual(['search, theme'])
})

test('a dependent that the same write changes has its own warning', async () => {
  const { received, lossesOf } = await start()
  await received()
  const flags = [pay, { ...needing('search', 'pay'), description: 'Changed' }]
  expect(await lossesOf('POST', '/import', { flags })).toEqual(['search', 'theme'])
})

test('the users that make a segment too large for providers of GO Feature Flag cause the warning', async () => {
  const { send, lossesOf } = await start()
  const hasSegment = async () =>
    JSON.stringify((await send('POST', '/v1/flag/configuration', {})).json).includes('\\"ann\\"')
  const add = (count: number) =>
    lossesOf('POST', '/segments/beta/users', { add: Array.from({ length: count }, () => crypto.randomUUID()) })
  await hasSegment()
  expect([await add(2_000), await hasSegment()]).toEqual([[], true])
  expect([await add(6_000), await hasSegment()]).toEqual([['banner'], false])
})

import { expect, test } from 'vitest'
import { sdkAddress } from '../../../src/features/launchdarkly/cli.ts'
import { type Heard, startFakeServer } from '../../cli/fake-node.ts'
import { createNodeToAsk } from '../../cli/mesh-to-ask.ts'
import { apiVersion } from '../../conformance/contracts/launchdarkly.ts'

const config = (on: boolean, more: object = {}) => ({
  on,
  salt: 'c0ffee',
  offVariation: 1,
  fallthrough: { variation: 0 },
  variations: [true, false],
  ...more,
})
const described = (key: string) => ({
  key,
  name: `The ${key}`,
  variations: [{ value: true }, { value: false }],
  environments: {},
})
const environments = [
  { key: 'production', apiKey: 'sdk-production' },
  { key: 'staging', apiKey: 'sdk-staging' },
]
/** By SDK key. */
const rules: Readonly<Record<string, object>> = {
  'sdk-production': {
    flags: { shop: config(true), cart: config(false), moving: config(true, { migration: {} }) },
    segments: {},
  },
  'sdk-staging': {
    flags: { shop: config(false), cart: config(false), moving: config(true, { migration: {} }) },
    segments: {},
  },
}

/** Starts a REST API with two pages of flags. Its second response asks to wait. */
async function startLaunchDarkly() {
  let requests = 0
  return startFakeServer(({ url = '', authorization = '', headers }: Heard) => {
    if (++requests === 2) return [429, {}, { 'retry-after': '0' }]
    const found = url === '/sdk/latest-all' ? rules[authorization] : undefined
    if (found) return [200, found]
    if (authorization !== 'api-1') return [401, {}]
    // A token keeps the version of its creation.
    if (headers['ld-api-version'] !== apiVersion) return [410, {}]
    if (url.startsWith('/api/v2/projects/my%20shop/environments?')) return [200, { items: environments }]
    if (url === '/api/v2/flags/my%20shop?limit=100')
      return [
        200,
        { items: ['shop', 'cart'].map(described), _links: { next: { href: '/api/v2/flags/my%20shop?page=2' } } },
      ]
    return url === '/api/v2/flags/my%20shop?page=2' ? [200, { items: [described('moving')], _links: {} }] : [404, {}]
  })
}

const project = ['import', '--from', 'launchdarkly', '--project', 'my shop']

test('a dry run shows the changes in all environments and what has no equivalent, and the import then needs --skip-invalid', async () => {
  const { run, flag } = await createNodeToAsk()
  const { url } = await startLaunchDarkly()
  const asked = [...project, '--token', 'api-1', '--api-url', `${url}/`]
  const planned = await run(...asked, '--dry-run')
  expect(planned.code).toBe(0)
  expect(planned.out).toContain('+ flag shop\n')
  expect(planned.out).toContain('skipped: flags.moving is a migration flag')
  expect(planned.err).toMatch(/^LaunchDarkly is rate limiting the import. Continuing in 0 s\.\n.*--skip-invalid\.\n$/s)
  expect(planned.out + planned.err).not.toMatch(/api-1|sdk-/)
  expect(await flag('shop')).toMatchObject({ code: 'FLAG_NOT_FOUND' })

  expect((await run(...asked)).err).toContain('flags.moving: is a migration flag')
  expect((await run(...asked, '--skip-invalid', '--default', 'staging')).code).toBe(0)
  expect(await flag('shop')).toMatchObject({
    name: 'The shop',
    enabled: false,
    environments: { production: { enabled: true }, staging: { enabled: false } },
  })
  expect((await run(...asked, '--skip-invalid', '--dry-run')).out).toContain('enabled: false -> true')
})

test('the token comes from the environment, and no message contains a key', async () => {
  const { run, env } = await createNodeToAsk()
  const { url, heard } = await startLaunchDarkly()
  const asked = [...project, '--api-url', url]
  expect(await run(...asked)).toMatchObject({ code: 2, err: expect.stringContaining('LAUNCHDARKLY_ACCESS_TOKEN') })
  env.LAUNCHDARKLY_ACCESS_TOKEN = 'api-1'
  expect((await run(...asked, '--skip-invalid')).code).toBe(0)
  env.LAUNCHDARKLY_ACCESS_TOKEN = undefined
  expect(heard[0]?.authorization).toBe('api-1')

  const wrong = await run(...asked, '--token', 'api-2')
  expect(wrong.err).toMatch(/answered 401: set --token/)
  const broken = await run(...asked, '--token', 'api-3\nx')
  expect(broken.err).toContain('invalid characters')
  const unleash = await run('import', '--from', url, '--token', 'api-3\nx')
  expect(wrong.err + broken.err + unleash.err).not.toContain('api-')
  expect((await run(...asked, '--token', 'api-1', '--default', 'qa')).err).toContain('only: production, staging')
})

test.each([
  ['https://app.launchdarkly.com', 'https://sdk.launchdarkly.com'],
  ['https://app.eu.launchdarkly.com', 'https://sdk.eu.launchdarkly.com'],
  ['https://app.launchdarkly.us', 'https://sdk.launchdarkly.us'],
  ['http://127.0.0.1:8030/proxy', 'http://127.0.0.1:8030/proxy'],
])('with the REST API at %s, rules come from %s', (api, sdk) => {
  expect(sdkAddress(api)).toBe(sdk)
})

test('an import without a project names the option', async () => {
  const { run } = await createNodeToAsk()
  const { url } = await startLaunchDarkly()
  const { err } = await run('import', '--from', 'launchdarkly', '--token', 'api-1', '--api-url', url)
  expect(err).toContain('Name the project with --project.')
})

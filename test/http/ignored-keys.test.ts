import { expect, test } from 'vitest'
import { connect, startTestbed } from '../sdk/testbed.ts'

/** A node without an admin key, with a flag that is on, except in `staging`, and a key for `staging`. */
async function startOpenNode() {
  // Without `instrument`, the node answers common requests on the fast path, as in production.
  const bed = await startTestbed({}, { instrument: undefined as never })
  await bed.send('POST', '/flags', {
    key: 'new-checkout',
    enabled: true,
    environments: { staging: { enabled: false } },
  })
  const created = await bed.send('POST', '/keys', { name: 'shop', role: 'evaluate', environments: ['staging'] })
  return { ...bed, apiKey: (created.json as { secret: string }).secret }
}

const warning = expect.stringContaining('ignores API keys: start the nodes with FLAGS_ADMIN_KEY')

test('a node without an admin key warns about keys, and uses their environment', async () => {
  const { url, apiKey } = await startOpenNode()
  const ask = async (path: string, headers: Record<string, string> = {}, body?: object) => {
    const json = { 'content-type': 'application/json' }
    const sent = body && { method: 'POST', body: JSON.stringify(body) }
    const response = await fetch(url + path, { ...sent, headers: { ...headers, ...(body && json) } })
    const { value } = (await response.json()) as { readonly value: unknown }
    return { value, warning: response.headers.get('flags-warning') }
  }
  const key = { 'x-api-key': apiKey }
  expect(await ask('/flags/new-checkout/evaluate')).toEqual({ value: true, warning: null })
  expect(await ask('/flags/new-checkout/evaluate', key)).toEqual({ value: false, warning })
  expect(await ask('/flags/new-checkout/evaluate?environment=default', key)).toEqual({ value: true, warning })
  expect(await ask('/evaluate', key, { flagKey: 'new-checkout' })).toEqual({ value: false, warning })
  const ofrep = '/ofrep/v1/evaluate/flags/new-checkout'
  expect(await ask(ofrep, { authorization: `Bearer ${apiKey}` }, { context: {} })).toEqual({ value: false, warning })
  expect(await ask('/flags/new-checkout/evaluate', { 'x-api-key': 'unknown' })).toEqual({ value: true, warning })
})

test('the client reports that its key has no effect, and gets the values of its environment', async () => {
  const { url, apiKey } = await startOpenNode()
  const client = await connect({ urls: [url], apiKey })
  expect(client.isEnabled('new-checkout')).toBe(false)
  expect(client.status).toMatchObject({
    state: 'ready',
    error: undefined,
    warning: { code: 'WARNING', message: warning },
  })
})

test('a response with several warnings has all of them, and each only once', async () => {
  const { send } = await startOpenNode()
  const key = { 'x-api-key': 'unknown' }
  const warningsOf = async (...request: Parameters<typeof send>) =>
    String((await send(...request)).headers['flags-warning']).split('; ')
  const unnamed = 'no flag has the environment prod'
  expect(await warningsOf('GET', '/flags/new-checkout/evaluate?userid=u&environment=prod', undefined, key)).toEqual([
    warning,
    expect.stringContaining('userid'),
    unnamed,
  ])
  expect(await warningsOf('GET', '/ruleset?environment=prod&prefix=nothing')).toEqual([
    unnamed,
    expect.stringContaining('no flag matches'),
  ])
  expect(await warningsOf('GET', '/ruleset?environment=staging&namespace=shpo')).toEqual([
    'no flag is in the namespace shpo',
  ])
  const repeated = expect.stringContaining('"pattern"')
  expect(await warningsOf('PUT', '/key-patterns/default', '{"pattern":"^a$","pattern":"^.*$"}', key)).toEqual([
    warning,
    repeated,
  ])
  const created = await send('POST', '/flags', '{"key":"a","key":"b"}', key)
  expect(created.json).toMatchObject({ warnings: [{ code: 'NAME_REPEATED' }] })
  expect(String(created.headers['flags-warning']).split('; ')).toEqual([warning])
})

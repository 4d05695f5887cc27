import { createHash, randomBytes } from 'node:crypto'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { invalidLogoutStatus } from '../../conformance/contracts/openid-connect.ts'
import { adminKey, createGuardedTestbed, type GuardedTestbed } from '../../http/access-keys.ts'
import { signInMeshKeyring } from '../../http/signed-in.ts'
import type { ReceivedResponse } from '../../http/testbed.ts'
import { type IdentityProvider, ProviderBrowser, startIdentityProvider } from '../../support/identity-provider.ts'

const ada = { sub: 'ada', email: 'Ada@example.org', email_verified: true, groups: ['platform', 'staff'] }
const bob = { sub: 'bob', email: 'bob@example.org', email_verified: false, groups: ['shop'] }

let provider: IdentityProvider
beforeAll(async () => {
  provider = await startIdentityProvider({ accounts: [ada, bob] })
})
afterAll(() => provider.stop())
afterEach(() => {
  vi.useRealTimers()
  provider.accounts.set('ada', ada)
  provider.user = 'ada'
  provider.behindMs = 0
})

interface Session {
  readonly token: string
  readonly renewal: string
  readonly expiresInSeconds: number
}

/** Creates a node of the same mesh, with a grant for the group `platform`. */
async function createNode(settings = {}): Promise<GuardedTestbed> {
  const node = await createGuardedTestbed({ signIn: provider.signIn, meshKeyring: signInMeshKeyring, ...settings })
  await allow(node, { claim: 'groups', value: 'platform', role: 'admin' })
  return node
}

async function allow(node: GuardedTestbed, grant: object): Promise<string> {
  const { status, json } = await node.as(adminKey, 'POST', '/grants', grant)
  expect(status).toBe(201)
  return (json as { id: string }).id
}

/** Begins at one node, signs in at the provider, and finishes at another node. */
async function signIn(
  node: GuardedTestbed,
  { at = node, prompt, browser = new ProviderBrowser() }: SignInOptions = {},
) {
  const secret = randomBytes(32).toString('base64url')
  const hash = createHash('sha256').update(secret).digest('base64url')
  const { json } = await node.send('POST', '/sign-in/begin', { hash, prompt })
  const returned = await browser.open((json as { url: string }).url)
  const body = { response: returned.search, secret }
  return { returned, body, answer: (await at.send('POST', '/sign-in/finish', body)) as ReceivedResponse }
}

interface SignInOptions {
  readonly at?: GuardedTestbed
  readonly prompt?: string
  readonly browser?: ProviderBrowser
}

const sessionOf = ({ status, json }: ReceivedResponse) => {
  expect([status, json]).toEqual([200, expect.objectContaining({ token: expect.any(String) })])
  return json as Session
}

test('a person who began to sign in at one node finishes at another, and both accept the session', async () => {
  const [a, b] = [await createNode(), await createNode()]
  const { answer } = await signIn(a, { at: b })
  const { token } = sessionOf(answer)
  expect(answer.headers['cache-control']).toBe('no-store')
  for (const node of [a, b]) {
    const { status, json } = await node.as(token, 'GET', '/whoami')
    expect([status, json]).toEqual([200, expect.objectContaining({ name: 'Ada@example.org', role: 'admin' })])
  }
  await b.as(token, 'POST', '/flags', { key: 'new-checkout' })
  const { json } = await b.as(adminKey, 'GET', '/audit?key=new-checkout')
  expect(json).toMatchObject({
    entries: [{ actor: { id: expect.stringMatching(/^person:[0-9a-f]{16}$/), name: ada.email } }],
  })
})

test('another browser cannot finish a sign-in, and neither can a text of another mesh or an old one', async () => {
  const node = await createNode()
  const stranger = await createGuardedTestbed({ signIn: provider.signIn, adminKey: 'the-admin-key-of-a-stranger' })
  const { body } = await signIn(node)
  const unknown = { status: 401, json: { detail: expect.stringContaining('began in another tab') } }
  expect(await node.send('POST', '/sign-in/finish', { ...body, secret: 'guess' })).toMatchObject(unknown)
  expect(await stranger.send('POST', '/sign-in/finish', body)).toMatchObject(unknown)
  vi.useFakeTimers({ now: Date.now() + 601_000, toFake: ['Date'] })
  expect(await node.send('POST', '/sign-in/finish', body)).toMatchObject(unknown)
})

test('a code works once', async () => {
  const node = await createNode()
  const { body, answer } = await signIn(node)
  sessionOf(answer)
  const repeated = await node.send('POST', '/sign-in/finish', body)
  expect(repeated).toMatchObject({ status: 401, json: { detail: expect.stringContaining('refused') } })
})

test('a browser that the provider knows signs in without a login page, and another one must use it', async () => {
  const node = await createNode()
  const browser = new ProviderBrowser()
  const { returned } = await signIn(node, { prompt: 'none', browser })
  expect(returned.searchParams.get('error')).toBe('login_required')
  sessionOf((await signIn(node, { browser })).answer)
  provider.user = 'nobody'
  sessionOf((await signIn(node, { prompt: 'none', browser })).answer)
})

test('a person without a grant learns which claims arrived', async () => {
  const node = await createNode()
  provider.user = 'bob'
  const { answer } = await signIn(node)
  expect(answer).toMatchObject({ status: 403, json: { code: 'FORBIDDEN' } })
  expect(answer.text).toContain('groups=[\\"shop\\"]')
  expect(answer.text).toContain('email=\\"bob@example.org\\" (not verified)')
  // An unverified address can be that of a colleague.
  await allow(node, { claim: 'email', value: '*@example.org', role: 'read' })
  expect((await signIn(node)).answer.status).toBe(403)
  provider.user = 'ada'
  sessionOf((await signIn(node)).answer)
})

test('a grant can be restricted, and removing it ends the session', async () => {
  const node = await createNode()
  provider.user = 'bob'
  const id = await allow(node, { claim: 'groups', value: 'shop', role: 'write', namespaces: ['shop'] })
  const { token } = sessionOf((await signIn(node)).answer)
  expect((await node.as(token, 'POST', '/flags?namespace=shop', { key: 'sale' })).status).toBe(201)
  expect((await node.as(token, 'POST', '/flags?namespace=default', { key: 'sale' })).status).toBe(403)
  expect((await node.as(token, 'GET', '/grants')).status).toBe(403)
  expect((await node.as(adminKey, 'DELETE', `/grants/${id}`)).status).toBe(204)
  const ended = await node.as(token, 'GET', '/flags?namespace=shop')
  expect(ended).toMatchObject({
    status: 401,
    json: { detail: 'Your account has no access to this cluster. Ask an administrator.' },
  })
})

test('a disabled person loses access within an hour', async () => {
  const node = await createNode()
  const { token, renewal, expiresInSeconds } = sessionOf((await signIn(node)).answer)
  expect(expiresInSeconds).toBeLessThanOrEqual(3_600)
  provider.accounts.delete('ada')
  expect((await node.send('POST', '/sign-in/renew', { renewal })).status).toBe(401)
  expect((await node.as(token, 'GET', '/whoami')).status).toBe(200)
  vi.useFakeTimers({ now: Date.now() + 3_661_000, toFake: ['Date'] })
  expect((await node.as(token, 'GET', '/whoami')).status).toBe(401)
})

test('a renewal reads the groups again, and its token works once', async () => {
  const [a, b] = [await createNode(), await createNode()]
  const first = sessionOf((await signIn(a)).answer)
  const second = sessionOf(await b.send('POST', '/sign-in/renew', { renewal: first.renewal }))
  expect((await a.as(second.token, 'GET', '/whoami')).status).toBe(200)
  provider.accounts.set('ada', { ...ada, groups: ['staff'] })
  expect((await b.send('POST', '/sign-in/renew', { renewal: second.renewal })).status).toBe(403)
  // The second use of a replaced token ends the chain at the provider.
  expect((await a.send('POST', '/sign-in/renew', { renewal: first.renewal })).status).toBe(401)
})

test('sessions continue while the provider is down, for up to 12 hours', async () => {
  const own = await startIdentityProvider({ accounts: [ada] })
  const node = await createNode({ signIn: own.signIn })
  let session = sessionOf((await signIn(node)).answer)
  await own.stop()
  const startedMs = Date.now()
  const begun = await node.send('POST', '/sign-in/begin', { hash: 'a'.repeat(43) })
  expect(begun).toMatchObject({ status: 503, json: { code: 'PROVIDER_UNAVAILABLE' } })
  for (const hours of [1, 11.5]) {
    vi.useFakeTimers({ now: startedMs + hours * 3_600_000, toFake: ['Date'] })
    session = sessionOf(await node.send('POST', '/sign-in/renew', { renewal: session.renewal }))
    expect((await node.as(session.token, 'GET', '/whoami')).status).toBe(200)
  }
  expect(session.expiresInSeconds).toBeLessThanOrEqual(1_800)
  vi.useFakeTimers({ now: startedMs + 12.1 * 3_600_000, toFake: ['Date'] })
  expect((await node.send('POST', '/sign-in/renew', { renewal: session.renewal })).status).toBe(503)
  vi.useRealTimers()
  await own.start()
  sessionOf(await node.send('POST', '/sign-in/renew', { renewal: session.renewal }))
  await own.stop()
})

test('an administrator ends all sessions of a person, who must prove again who they are', async () => {
  const node = await createNode()
  const browser = new ProviderBrowser()
  const { token, renewal } = sessionOf((await signIn(node, { browser })).answer)
  expect((await node.as(adminKey, 'DELETE', '/sessions/ada@example.org?reason=lost%20laptop')).status).toBe(204)
  expect((await node.as(token, 'GET', '/whoami')).status).toBe(401)
  expect((await node.send('POST', '/sign-in/renew', { renewal })).status).toBe(401)
  expect((await signIn(node, { browser })).answer).toMatchObject({
    status: 401,
    json: { detail: expect.stringContaining('password') },
  })
  // Providers state the time of the login in whole seconds.
  vi.useFakeTimers({ now: Date.now() + 1_000, toFake: ['Date'] })
  sessionOf((await signIn(node, { browser, prompt: 'login' })).answer)
  const { json } = await node.as(adminKey, 'GET', '/audit?limit=1')
  expect(json).toMatchObject({ entries: [{ kind: 'session', key: 'ada@example.org', reason: 'lost laptop' }] })
})

test('the provider ends a session immediately, and its token changes nothing the second time', async () => {
  const node = await createNode()
  const browser = new ProviderBrowser()
  const [first, other] = [sessionOf((await signIn(node, { browser })).answer), sessionOf((await signIn(node)).answer)]
  const sent: string[] = []
  provider.onLogout = (token) => sent.push(token)
  await browser.open(`${provider.issuer}/session/end?client_id=flags`)
  const send = (token: string) => {
    const type = { 'content-type': 'application/x-www-form-urlencoded' }
    return node.send('POST', '/sign-in/ended', `logout_token=${token}`, type)
  }
  expect(sent).toHaveLength(1)
  for (const token of [sent[0] as string, sent[0] as string]) expect((await send(token)).status).toBe(200)
  expect((await node.as(first.token, 'GET', '/whoami')).status).toBe(401)
  expect((await node.as(other.token, 'GET', '/whoami')).status).toBe(200)
  const { json } = await node.as(adminKey, 'GET', '/audit?actor=provider')
  expect((json as { entries: object[] }).entries).toHaveLength(1)
  const forged = `${sent[0]?.split('.', 2).join('.')}.${'A'.repeat(342)}`
  expect((await send(forged)).status).toBe(invalidLogoutStatus)
})

test('the command line signs in without a redirect', async () => {
  const [a, b] = [await createNode(), await createNode()]
  const { json } = await a.send('POST', '/sign-in/device')
  const { ticket, completeUrl, userCode } = json as { ticket: string; completeUrl: string; userCode: string }
  expect(completeUrl).toContain(userCode)
  const pending = { status: 202, json: { pending: true } }
  expect(await b.send('POST', '/sign-in/device/finish', { ticket })).toMatchObject(pending)
  await new ProviderBrowser().open(completeUrl)
  const { token } = sessionOf(await b.send('POST', '/sign-in/device/finish', { ticket }))
  expect((await a.as(token, 'GET', '/whoami')).status).toBe(200)
  expect((await a.send('POST', '/sign-in/device/finish', { ticket: `${ticket}x` })).status).toBe(401)
})

test('the clocks of the node and the provider may differ by a minute', async () => {
  const node = await createNode()
  provider.behindMs = 3_640_000
  sessionOf((await signIn(node)).answer)
  provider.behindMs = 3_680_000
  const { answer } = await signIn(node)
  expect(answer).toMatchObject({ status: 503, json: { detail: expect.stringContaining('The clocks of this node') } })
})

test('a node without a provider refuses to sign people in', async () => {
  const node = await createGuardedTestbed()
  expect(await node.send('GET', '/sign-in')).toMatchObject({ status: 200, json: { issuer: null } })
  expect((await node.send('POST', '/sign-in/device')).status).toBe(404)
  const { json } = await (await createNode()).send('GET', '/sign-in')
  expect(json).toEqual({ issuer: new URL(provider.issuer).host, url: provider.signIn.url })
})

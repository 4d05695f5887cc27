// @module-tag heavy

import { createHash } from 'node:crypto'
import { expect, onTestFinished, test } from 'vitest'
import { signInsPerMinuteMax } from '../../../src/base/limits.ts'
import { deviceRejections, invalidLogoutStatus } from '../../conformance/contracts/openid-connect.ts'
import { adminKey, createGuardedTestbed, type GuardedTestbed } from '../../http/access-keys.ts'
import { signInMeshKeyring } from '../../http/signed-in.ts'
import { type StandInIssuer, startStandInIssuer } from '../../support/stand-in-issuer.ts'

const url = 'https://flags.example'

async function startIssuer(path?: string): Promise<StandInIssuer> {
  const issuer = await startStandInIssuer(path)
  onTestFinished(issuer.stop)
  return issuer
}

/** Creates a node that signs everyone in as reader. */
async function createNode(issuer: string): Promise<GuardedTestbed> {
  const signIn = { issuer, client: 'flags', secret: 'a-client-secret', url, scope: 'openid', hours: 8 }
  const node = await createGuardedTestbed({ signIn, meshKeyring: signInMeshKeyring })
  await node.as(adminKey, 'POST', '/grants', { claim: 'sub', value: '*', role: 'read' })
  return node
}

/** Signs a person in with the device flow, at a provider that confirms every code. */
async function signIn(node: GuardedTestbed, provider: StandInIssuer, claims: object = {}) {
  const device = { device_code: 'd', user_code: 'u', verification_uri: `${provider.issuer}confirm`, expires_in: 600 }
  provider.answers.set('/device', { body: device })
  const token = await provider.tokenWith({ aud: 'flags', sub: 'ada', sid: 'one', ...claims })
  provider.answers.set('/token', { body: { access_token: 'a', token_type: 'bearer', id_token: token } })
  const { ticket } = (await node.send('POST', '/sign-in/device')).json as { readonly ticket: string }
  return node.send('POST', '/sign-in/device/finish', { ticket })
}

const logoutEvent = { 'http://schemas.openid.net/event/backchannel-logout': {} }

function end(node: GuardedTestbed, logoutToken: string) {
  const type = { 'content-type': 'application/x-www-form-urlencoded' }
  return node.send('POST', '/sign-in/ended', `logout_token=${logoutToken}`, type)
}

test.for([
  ...deviceRejections.map(({ status, error, description }) => ({
    status,
    body: { error, error_description: description },
    headers: { 'www-authenticate': status === 401 ? 'Basic realm="x"' : '' },
  })),
  { status: 404, body: '<h1>Not found</h1>', headers: {} },
])('a provider that rejects the device flow with $status $body.error leads to the page', async (rejection) => {
  const provider = await startIssuer()
  provider.answers.set('/device', rejection)
  const response = await (await createNode(provider.issuer)).send('POST', '/sign-in/device')
  expect(response).toMatchObject({ status: 404, json: { code: 'NOT_FOUND' } })
  expect(response.text).toContain(`Sign in at ${url}, copy a token from the account menu`)
})

test('a wrong client secret is a fault of the configuration, and an overloaded provider is a temporary one', async () => {
  const provider = await startIssuer()
  const node = await createNode(provider.issuer)
  provider.answers.set('/device', {
    body: { device_code: 'd', user_code: 'u', verification_uri: url, expires_in: 600 },
  })
  const { ticket } = (await node.send('POST', '/sign-in/device')).json as { readonly ticket: string }
  const responseTo = async (error: string, status: number) => {
    provider.answers.set('/token', { status, body: { error, error_description: 'Secret expired.' } })
    return node.send('POST', '/sign-in/device/finish', { ticket })
  }
  expect(await responseTo('invalid_client', 401)).toMatchObject({
    status: 401,
    json: { detail: expect.stringContaining('rejected this cluster: Secret expired. An administrator needs to fix') },
  })
  expect(await responseTo('access_denied', 400)).toMatchObject({
    status: 401,
    json: { detail: 'The identity provider refused: Secret expired. Sign in again.' },
  })
  expect((await responseTo('temporarily_unavailable', 400)).status).toBe(503)
  expect(await responseTo('authorization_pending', 400)).toMatchObject({ status: 202, json: { pending: true } })
  expect(await responseTo('slow_down', 400)).toMatchObject({ status: 202, json: { pending: true, slowDown: true } })
})

test('an error in the response to a browser names its reason', async () => {
  const node = await createNode((await startIssuer()).issuer)
  const hash = createHash('sha256').update('secret').digest('base64url')
  const begun = (await node.send('POST', '/sign-in/begin', { hash })).json as { readonly url: string }
  const state = new URL(begun.url).searchParams.get('state')
  const finish = (error: string) =>
    node.send('POST', '/sign-in/finish', { response: `?error=${error}&state=${state}`, secret: 'secret' })
  expect(await finish('invalid_scope')).toMatchObject({
    status: 401,
    json: { detail: expect.stringContaining('--sign-in-*') },
  })
  expect((await finish('server_error')).status).toBe(503)
})

test.for([
  { path: '/', setting: (issuer: string) => issuer.slice(0, -1) },
  { path: '/application/o/flags/', setting: (issuer: string) => issuer.slice(0, -1) },
  { path: '/realms/flags', setting: (issuer: string) => `${issuer}/` },
])('an issuer with the path $path signs people in and out, with and without the final slash', async (issuer) => {
  const provider = await startIssuer(issuer.path)
  for (const setting of [provider.issuer, issuer.setting(provider.issuer)]) {
    const node = await createNode(setting)
    const response = await signIn(node, provider)
    expect(response.status).toBe(200)
    const { token } = response.json as { readonly token: string }
    expect((await node.as(token, 'GET', '/whoami')).status).toBe(200)
    const logout = await provider.tokenWith({ aud: 'flags', sub: 'ada', sid: 'one', events: logoutEvent })
    expect((await end(node, logout)).status).toBe(200)
    expect((await node.as(token, 'GET', '/whoami')).status).toBe(401)
  }
})

test('invalid logout tokens get the status that providers expect, and valid ones have no limit', async () => {
  const provider = await startIssuer()
  const node = await createNode(provider.issuer)
  const logoutWith = (claims: object) =>
    provider.tokenWith({ aud: 'flags', sid: 'two', events: logoutEvent, ...claims })
  const invalid = [logoutWith({ aud: 'other' }), logoutWith({ nonce: 'n' }), logoutWith({ events: {} }), 'no-token']
  for (const token of await Promise.all(invalid)) expect((await end(node, token)).status).toBe(invalidLogoutStatus)
  const valid = await logoutWith({})
  for (let sent = 0; sent <= signInsPerMinuteMax; sent++) expect((await end(node, valid)).status).toBe(200)
  for (let sent = 0; sent < signInsPerMinuteMax; sent++) await end(node, 'no-token')
  expect((await end(node, 'no-token')).status).toBe(429)
})

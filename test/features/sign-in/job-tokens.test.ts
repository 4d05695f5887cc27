import { generateKeyPair, SignJWT } from 'jose'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { subjects } from '../../conformance/contracts/github-actions.ts'
import { withoutRoleStatus } from '../../conformance/contracts/kubernetes.ts'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'
import { type StandInIssuer, startStandInIssuer } from '../../support/stand-in-issuer.ts'

const audience = 'https://flags.example'
const subject = subjects.withIds
let provider: StandInIssuer
let issuer = ''

beforeAll(async () => {
  provider = await startStandInIssuer()
  issuer = provider.issuer
})
afterAll(() => provider.stop())

const tokenWith = (claims: object = {}) =>
  provider.tokenWith({ sub: subject, aud: audience, repository: 'acme/shop', ...claims })

async function createNode() {
  const node = await createGuardedTestbed({ jobTokens: { issuers: [issuer], audience } })
  const grant = { claim: 'sub', value: subject, issuer, role: 'admin' }
  expect((await node.as(adminKey, 'POST', '/grants', grant)).status).toBe(201)
  return node
}

test('a CI job uses the token of its CI system as API key', async () => {
  const { as } = await createNode()
  const token = await tokenWith()
  const created = await Promise.all(['a', 'b'].map((key) => as(token, 'POST', '/flags', { key })))
  expect(created.map(({ status }) => status)).toEqual([201, 201])
  const { json } = await as(adminKey, 'GET', '/audit?key=a')
  expect(json).toMatchObject({ entries: [{ actor: { id: expect.stringMatching(/^job:/), name: subject } }] })
  // Rights that outlive the job would be rights that an attacker keeps.
  expect((await as(token, 'POST', '/keys', { name: 'k', role: 'read' })).status).toBe(403)
  expect((await as(token, 'POST', '/grants', { claim: 'a', value: 'b', role: 'admin' })).status).toBe(403)
})

test('tokens for other services, jobs and issuers are rejected, and so are forged ones', async () => {
  const { as } = await createNode()
  const { privateKey } = await generateKeyPair('RS256')
  const forged = new SignJWT({ sub: subject, iss: issuer, aud: audience })
    .setProtectedHeader({ alg: 'RS256', kid: 'one' })
    .setIssuedAt()
    .setExpirationTime('5m')
  const statusOf = async (token: Promise<string>) => (await as(await token, 'GET', '/flags')).status
  expect(await statusOf(tokenWith({ aud: 'https://other.example' }))).toBe(401)
  expect(await statusOf(tokenWith({ iss: 'https://other.example' }))).toBe(401)
  expect(await statusOf(forged.sign(privateKey))).toBe(401)
  expect(await statusOf(tokenWith({ sub: subject.replace('main', 'feature') }))).toBe(403)
  const [header, payload] = (await tokenWith()).split('.')
  const none = Buffer.from('{"alg":"none"}').toString('base64url')
  expect(await statusOf(Promise.resolve(`${none}.${payload}.AAAA`))).toBe(401)
  expect(await statusOf(Promise.resolve(`${header}.${payload}.`))).toBe(401)
})

test('a grant for people gives nothing to CI jobs, and an issuer must be trusted', async () => {
  const { as } = await createGuardedTestbed({ jobTokens: { issuers: [issuer], audience } })
  expect((await as(adminKey, 'POST', '/grants', { claim: 'sub', value: '*', role: 'admin' })).status).toBe(201)
  expect((await as(await tokenWith(), 'GET', '/flags')).status).toBe(403)
  const unknown = { claim: 'sub', value: '*', role: 'admin', issuer: 'https://other.example' }
  expect(await as(adminKey, 'POST', '/grants', unknown)).toMatchObject({
    status: 422,
    json: { errors: [{ path: 'issuer' }] },
  })
})

test('a job without a grant learns the value to grant, also if GitHub has added ids to its subject', async () => {
  const { as } = await createGuardedTestbed({ jobTokens: { issuers: [issuer], audience } })
  const grant = { claim: 'sub', value: subjects.withNames, issuer, role: 'write' }
  expect((await as(adminKey, 'POST', '/grants', grant)).status).toBe(201)
  expect((await as(await tokenWith({ sub: subjects.withNames }), 'GET', '/flags')).status).toBe(200)
  const rejected = await as(await tokenWith({ sub: subjects.withIds }), 'GET', '/flags')
  expect(rejected).toMatchObject({
    status: 403,
    json: { detail: expect.stringContaining(`'sub=${subjects.withIds}'`) },
  })
})

test('an issuer works with and without its final slash, in the setting and in grants', async () => {
  const own = await startStandInIssuer('/')
  const token = await own.tokenWith({ sub: subject, aud: audience })
  const names = [own.issuer, own.issuer.slice(0, -1)]
  for (const [setting, granted] of [names, names.toReversed()]) {
    const { as } = await createGuardedTestbed({ jobTokens: { issuers: [String(setting)], audience } })
    const grant = { claim: 'sub', value: subject, issuer: granted, role: 'write' }
    expect((await as(adminKey, 'POST', '/grants', grant)).status).toBe(201)
    expect((await as(token, 'GET', '/flags')).status).toBe(200)
  }
  own.stop()
})

test('an issuer that hides its configuration, as Kubernetes does, is named with the solution', async () => {
  const own = await startStandInIssuer()
  own.answers.set('/.well-known/openid-configuration', { status: withoutRoleStatus, body: { kind: 'Status' } })
  const { as } = await createGuardedTestbed({ jobTokens: { issuers: [own.issuer], audience } })
  const response = await as(
    await own.tokenWith({ sub: 'system:serviceaccount:ci:deploy', aud: audience }),
    'GET',
    '/flags',
  )
  own.stop()
  expect(response).toMatchObject({ status: 503, json: { code: 'PROVIDER_UNAVAILABLE' } })
  expect(response.text).toContain(`${withoutRoleStatus}. It must publish its configuration to everyone`)
})

import { createHash } from 'node:crypto'
import { expect, test, vi } from 'vitest'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'
import { ProviderBrowser } from '../../support/identity-provider.ts'

const { KEYCLOAK_URL: keycloak = 'http://127.0.0.1:8180' } = process.env
const signIn = {
  issuer: `${keycloak}/realms/flags`,
  client: 'flags',
  secret: 'a-client-secret',
  url: 'http://127.0.0.1:8080',
  scope: 'openid profile email',
  hours: 8,
}
const fields = { username: 'ada', password: 'a-password', accept: 'Yes' }

interface Session {
  readonly token: string
  readonly renewal: string
}

async function createNode() {
  const node = await createGuardedTestbed({ signIn })
  await node.as(adminKey, 'POST', '/grants', { claim: 'groups', value: 'platform', role: 'write' })
  return node
}

async function setEnabled(enabled: boolean): Promise<void> {
  const login = new URLSearchParams({
    grant_type: 'password',
    client_id: 'admin-cli',
    username: 'admin',
    password: 'admin',
  })
  const response = await fetch(`${keycloak}/realms/master/protocol/openid-connect/token`, {
    method: 'POST',
    body: login,
  })
  const { access_token: token } = (await response.json()) as { access_token: string }
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' }
  const users = `${keycloak}/admin/realms/flags/users`
  const [user] = (await (await fetch(`${users}?username=ada`, { headers })).json()) as { id: string }[]
  const changed = await fetch(`${users}/${user?.id}`, { method: 'PUT', headers, body: JSON.stringify({ enabled }) })
  expect(changed.status).toBe(204)
}

test('a person signs in at one node, uses and renews the session at another, and loses it with the account', async () => {
  const [a, b] = [await createNode(), await createNode()]
  const secret = 'a-secret'
  const begun = await a.send('POST', '/sign-in/begin', {
    hash: createHash('sha256').update(secret).digest('base64url'),
  })
  const { search } = await new ProviderBrowser(fields).open((begun.json as { url: string }).url)
  const finished = await b.send('POST', '/sign-in/finish', { response: search, secret })
  expect(finished).toMatchObject({ status: 200, json: { name: 'ada@example.org', role: 'write' } })
  const { token, renewal } = finished.json as Session
  expect((await a.as(token, 'POST', '/flags', { key: 'f' })).status).toBe(201)
  const renewed = await a.send('POST', '/sign-in/renew', { renewal })
  expect(renewed.status).toBe(200)
  await setEnabled(false)
  const rejected = await b.send('POST', '/sign-in/renew', { renewal: (renewed.json as Session).renewal })
  expect(rejected.status).toBe(401)
  await setEnabled(true)
})

test('a person signs in without a redirect', async () => {
  const node = await createNode()
  const { json } = await node.send('POST', '/sign-in/device')
  const { completeUrl, ticket } = json as { completeUrl: string; ticket: string }
  await new ProviderBrowser(fields).open(completeUrl)
  // Keycloak refuses to be asked more than once in 5 seconds.
  const finished = await vi.waitUntil(
    async () => {
      const response = await node.send('POST', '/sign-in/device/finish', { ticket })
      return response.status !== 202 && response
    },
    { timeout: 60_000, interval: 6_000 },
  )
  expect(finished).toMatchObject({ status: 200, json: { name: 'ada@example.org' } })
})

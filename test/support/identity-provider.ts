import { generateKeyPairSync } from 'node:crypto'
import { createServer, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import Provider from 'oidc-provider'

export interface Account {
  readonly sub: string
  readonly email?: string
  readonly email_verified?: boolean
  readonly groups?: readonly string[]
}

export interface IdentityProvider {
  readonly issuer: string
  /** The settings of a node that signs people in here. */
  readonly signIn: {
    readonly issuer: string
    readonly client: string
    readonly secret: string
    readonly url: string
    readonly scope: string
    readonly hours: number
  }
  /** Accounts by subject. Deleting one disables it. */
  readonly accounts: Map<string, Account>
  /** The subject that the next login page accepts. */
  user: string
  /** Receives the logout tokens that the provider sends to the node. */
  onLogout: (token: string) => void
  /** Milliseconds by which the clock of the provider is behind when it issues tokens. They are valid for an hour. */
  behindMs: number
  /** Closes all connections and refuses new ones until `start`. */
  stop(): Promise<void>
  start(): Promise<void>
}

interface Options {
  readonly accounts: readonly Account[]
  /** Where the provider sends browsers back, without a slash at the end. */
  readonly url?: string
  readonly port?: number
  /** More of the configuration of oidc-provider. */
  readonly more?: object
}

const scopes = 'openid profile email groups'

/** Starts a real OpenID Connect provider on loopback. Its login page accepts `user` without a password. */
export async function startIdentityProvider(options: Options): Promise<IdentityProvider> {
  const { accounts, url = 'http://127.0.0.1:8080', more = {} } = options
  let listener: Parameters<typeof createServer>[1] = (_request, response) => void response.end()
  let server = createServer((request, response) => listener?.(request as never, response as never))
  const port = await listen(server, options.port ?? 0)
  const issuer = `http://127.0.0.1:${port}`
  const byId = new Map(accounts.map((account) => [account.sub, account]))
  const provider = new Provider(issuer, {
    ...configuration(byId, url),
    ttl,
    async fetch(_url: string, { body }: { readonly body: string }) {
      self.onLogout(new URLSearchParams(body).get('logout_token') ?? '')
      return new Response()
    },
    ...more,
  })
  const respond = provider.callback()
  listener = (request, response) => {
    if (request.url === '/token' && self.behindMs > 0) turnBack(self.behindMs, response)
    if (!request.url?.startsWith('/interaction/')) return respond(request as never, response as never)
    const result = { login: { accountId: self.user } }
    void provider.interactionFinished(request as never, response as never, result)
  }
  const self: IdentityProvider = {
    issuer,
    signIn: { issuer, client: 'flags', secret: 'a-client-secret', url, scope: scopes, hours: 8 },
    accounts: byId,
    user: accounts[0]?.sub ?? '',
    onLogout: () => undefined,
    behindMs: 0,
    async stop() {
      server.closeAllConnections()
      await new Promise((resolve) => server.close(resolve))
    },
    async start() {
      server = createServer((request, response) => listener?.(request as never, response as never))
      await listen(server, port)
    },
  }
  return self
}

/** Seconds. The provider warns about each missing one. */
const ttl = {
  Interaction: 600,
  Grant: 86_400,
  Session: 86_400,
  AccessToken: 86_400,
  RefreshToken: 86_400,
  DeviceCode: 600,
}

/** Sets the clock of this process back until the response is sent. The node waits for it meanwhile. */
function turnBack(byMs: number, response: ServerResponse): void {
  const { now } = Date
  Date.now = () => now() - byMs
  response.once('finish', () => {
    Date.now = now
  })
}

async function listen(server: Server, port: number): Promise<number> {
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve))
  return (server.address() as AddressInfo).port
}

function configuration(accounts: ReadonlyMap<string, Account>, url: string): object {
  const key = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' })
  return {
    clients: [
      {
        client_id: 'flags',
        client_secret: 'a-client-secret',
        grant_types: ['authorization_code', 'refresh_token', 'urn:ietf:params:oauth:grant-type:device_code'],
        redirect_uris: [`${url}/`],
        response_types: ['code'],
        backchannel_logout_uri: `${url}/sign-in/ended`,
        backchannel_logout_session_required: true,
      },
    ],
    jwks: { keys: [{ ...key, alg: 'RS256', use: 'sig' }] },
    cookies: { keys: ['a-cookie-key'] },
    claims: { openid: ['sub'], email: ['email', 'email_verified'], groups: ['groups'], profile: [] },
    features: {
      devInteractions: { enabled: false },
      deviceFlow: { enabled: true },
      backchannelLogout: { enabled: true },
    },
    interactions: { url: (_context: unknown, { uid }: { uid: string }) => `/interaction/${uid}` },
    issueRefreshToken: () => true,
    rotateRefreshToken: true,
    pkce: { required: () => true },
    findAccount: (_context: unknown, id: string) => {
      const account = accounts.get(id)
      return account && { accountId: id, claims: () => account }
    },
    // Replaces the page that asks for consent.
    async loadExistingGrant({
      oidc,
    }: {
      oidc: { provider: Provider; client: { clientId: string }; session: { accountId: string } }
    }) {
      const grant = new oidc.provider.Grant({ clientId: oidc.client.clientId, accountId: oidc.session.accountId })
      grant.addOIDCScope(scopes)
      await grant.save()
      return grant
    },
  }
}

/** Follows redirects and submits forms at the provider, as a browser does. Keeps its cookies. */
export class ProviderBrowser {
  readonly #cookies = new Map<string, string>()
  /** What the person enters, by the name of the field. */
  readonly #fields: Readonly<Record<string, string>>

  constructor(fields: Readonly<Record<string, string>> = {}) {
    this.#fields = fields
  }

  /** Returns the first URL outside of the provider, or the URL of the last page. */
  async open(url: string): Promise<URL> {
    const { origin } = new URL(url)
    let request: { url: string; body?: URLSearchParams } = { url }
    for (let step = 0; step < 20; step++) {
      const response = await fetch(request.url, {
        method: request.body ? 'POST' : 'GET',
        body: request.body ?? null,
        redirect: 'manual',
        headers: { cookie: [...this.#cookies].map(([name, value]) => `${name}=${value}`).join('; ') },
      })
      for (const cookie of response.headers.getSetCookie()) {
        const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(cookie) ?? []
        if (value === '') this.#cookies.delete(name)
        else this.#cookies.set(name, value)
      }
      const location = response.headers.get('location')
      const next = location ? new URL(location, request.url) : undefined
      if (next && next.origin !== origin) return next
      const text = next ? '' : await response.text()
      if (response.status >= 400) throw new Error(`The provider returned ${response.status}: ${text}`)
      const form = formIn(text, this.#fields)
      if (!next && !form) return new URL(request.url)
      request = next
        ? { url: next.href }
        : { url: new URL(form?.action ?? '', request.url).href, body: form?.body as URLSearchParams }
    }
    throw new Error('The provider redirects in a loop')
  }
}

function formIn(
  html: string,
  fields: Readonly<Record<string, string>>,
): { action: string; body: URLSearchParams } | undefined {
  const action = /<form[^>]* action="([^"]+)"/.exec(html)?.[1]
  if (!action) return undefined
  const body = new URLSearchParams(fields)
  for (const [input] of html.matchAll(/<input[^>]*type="hidden"[^>]*>/g))
    body.set(/name="([^"]*)"/.exec(input)?.[1] ?? '', /value="([^"]*)"/.exec(input)?.[1] ?? '')
  // The logout page has a button for this.
  body.set('logout', 'yes')
  return { action: action.replaceAll('&amp;', '&'), body }
}

import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { exportJWK, generateKeyPair, SignJWT } from 'jose'

interface ReceivedResponse {
  readonly status?: number
  readonly headers?: Readonly<Record<string, string>>
  /** Sent as JSON, or as HTML if it is a text. */
  readonly body: object | string
}

/** An issuer of tokens whose answers a test chooses, for behavior that no provider for tests has. */
export interface StandInIssuer {
  /** Contains `path`. */
  readonly issuer: string
  /** Replace the responses of endpoints, by path. */
  readonly answers: Map<string, ReceivedResponse>
  tokenWith(claims: object): Promise<string>
  stop(): void
}

/** `path` is that of the issuer, such as `/` for one with a final slash. */
export async function startStandInIssuer(path = ''): Promise<StandInIssuer> {
  const { privateKey, publicKey } = await generateKeyPair('RS256')
  const jwk = { ...(await exportJWK(publicKey)), kid: 'one', alg: 'RS256', use: 'sig' }
  const answers = new Map<string, ReceivedResponse>()
  const server = createServer((request, response) => {
    const { status = 200, headers = {}, body } = answers.get(request.url ?? '') ?? { status: 404, body: {} }
    response.writeHead(status, {
      'content-type': typeof body === 'string' ? 'text/html' : 'application/json',
      ...headers,
    })
    response.end(typeof body === 'string' ? body : JSON.stringify(body))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const issuer = origin + path
  answers.set('/keys', { body: { keys: [jwk] } })
  answers.set(`${path.replace(/\/$/, '')}/.well-known/openid-configuration`, {
    body: {
      issuer,
      jwks_uri: `${origin}/keys`,
      authorization_endpoint: `${origin}/authorize`,
      token_endpoint: `${origin}/token`,
      device_authorization_endpoint: `${origin}/device`,
    },
  })
  return {
    issuer,
    answers,
    tokenWith: (claims) =>
      new SignJWT({ iss: issuer, ...claims })
        .setProtectedHeader({ alg: 'RS256', kid: 'one' })
        .setIssuedAt()
        .setExpirationTime('5m')
        .sign(privateKey),
    stop: () => void server.close(),
  }
}

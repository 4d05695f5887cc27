import type * as Client from 'openid-client'
import { isSameIssuer } from './same-issuer.ts'

export interface Discovery {
  readonly issuer: string
  readonly clientId: string
  readonly metadata?: Partial<Client.ClientMetadata>
  readonly authentication: Client.ClientAuth
}

export const issuerTimeoutMs = 10_000

/** Fetches an issuer's discovery document. Accepts its URL with or without a trailing slash. */
export async function discover(client: typeof Client, discovery: Discovery): Promise<Client.Configuration> {
  const { issuer, clientId, metadata, authentication } = discovery
  const read = (url: string) =>
    client.discovery(new URL(url), clientId, metadata, authentication, {
      timeout: issuerTimeoutMs / 1_000,
      execute: url.startsWith('http:') ? [client.allowInsecureRequests] : [],
    })
  try {
    return await read(issuer)
  } catch (error) {
    const published = publishedIssuer(error)
    if (published === undefined || !isSameIssuer(published, issuer)) throw error
    return read(published)
  }
}

/** Returns the name that a configuration contains, if it is not the expected one. */
function publishedIssuer(error: unknown): string | undefined {
  const { code, cause } = error as { readonly code?: string; readonly cause?: unknown }
  if (code !== 'OAUTH_JSON_ATTRIBUTE_COMPARISON_FAILED') return undefined
  const { attribute, body } = cause as { readonly attribute?: string; readonly body?: Client.ServerMetadata }
  return attribute === 'issuer' ? body?.issuer : undefined
}

/** Returns why an issuer cannot be used, with the solution if the operator can correct it. */
export function explainFailure({ message, cause }: Error): string {
  if (cause instanceof Response) {
    const { status } = cause
    const advice = status === 401 || status === 403 ? '. It must publish its configuration to everyone' : ''
    return `${message} ${status}${advice}`
  }
  if (!(cause instanceof Error)) return message
  const { code = '' } = cause as NodeJS.ErrnoException
  const isUntrusted = /CERT|UNABLE_TO_VERIFY/.test(code)
  const advice = isUntrusted ? '. Set NODE_EXTRA_CA_CERTS on the node to the file of its certificate authority' : ''
  // The advice of Node.js follows a semicolon.
  return `${message} (${isUntrusted ? cause.message.split(';')[0] : cause.message})${advice}`
}

import type { Source } from './source.ts'

export const sources: readonly Source[] = [
  { name: 'RFC 8628, Device Authorization Grant', url: 'https://www.rfc-editor.org/rfc/rfc8628', read: '2026-12-23' },
  {
    name: 'OpenID Connect Back-Channel Logout 1.0',
    url: 'https://openid.net/specs/openid-connect-backchannel-1_0.html',
    read: '2026-12-23',
  },
  {
    name: 'Keycloak, DeviceEndpoint.java',
    url: 'https://github.com/keycloak/keycloak',
    version: '04172d34fad8',
    read: '2026-12-23',
  },
]

/**
 * Responses of device endpoints to a client that may not use the flow. Keycloak publishes the endpoint for a whole
 * realm, and allows the flow for each client. Google requires a client of another type.
 */
export const deviceRejections = [
  {
    status: 400,
    error: 'invalid_grant',
    description: 'Client not allowed for OAuth 2.0 Device Authorization Grant',
  },
  { status: 400, error: 'unauthorized_client', description: undefined },
  { status: 401, error: 'invalid_client', description: 'Invalid client type.' },
] as const

/** Seconds by which clients increase their interval after each `slow_down` (RFC 8628, section 3.5). */
export const slowDownSeconds = 5

/** Status for an invalid logout token (Back-Channel Logout, section 2.8). */
export const invalidLogoutStatus = 400

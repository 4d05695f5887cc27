import type { KeyObject } from 'node:crypto'

/** This mesh's client registration with an OpenID Connect provider. */
export interface SignInSettings {
  readonly issuer: string
  /** Its name on the page. Default: its host. */
  readonly name?: string | undefined
  readonly client: string
  /** undefined for a public client. */
  readonly secret: string | undefined
  /** Where browsers reach the web page, without a slash at the end. The provider sends users back to this URL. */
  readonly url: string
  readonly scope: string
  /** Duration of a session if the provider issues no refresh token. */
  readonly hours: number
}

/** Issuers whose tokens CI jobs can use instead of an API key. */
export interface JobTokenSettings {
  readonly issuers: readonly string[]
  /** Must be in each token, so that a token for another service is invalid here. */
  readonly audience: string
}

/** PEM files, which can be replaced while the node runs. */
export interface TlsFiles {
  /** The certificate and the intermediate certificates. */
  readonly certFile: string
  readonly keyFile: string
  /** Milliseconds between checks for changed files. Default: 5,000. */
  readonly lookMs?: number
}

/** A network in CIDR notation. A single address has a full-length prefix. */
export interface Network {
  readonly address: string
  readonly prefixBits: number
}

/** The HTTP settings that an operator configures. The caller of `app.listen` chooses the host and port. */
export interface HttpSettings {
  /** The API key with all permissions. Without it, the node is open to everyone who can reach it. */
  readonly adminKey?: string
  /** Requests per minute for API keys without a limit of their own. Default: 0, no limit. */
  readonly rateLimitPerMinute?: number
  /** The same for keys with the role `evaluate`. All visitors of a page share one key. */
  readonly evaluateRateLimitPerMinute?: number
  /**
   * Requests per minute for the admin key. Default: 0, no limit, because scripts and administrators send many requests
   * in a short time.
   */
  readonly adminRateLimitPerMinute?: number
  /** undefined means plain HTTP. */
  readonly tls?: TlsFiles
  /**
   * Threads that answer evaluations. With more than one, the app receives only the requests that they cannot answer.
   * Default: 1.
   */
  readonly workers?: number
  /** Origins of pages that can evaluate through OFREP. `*` allows all. Default: all. */
  readonly corsOrigins?: readonly string[]
  /** Where clients reach this node, if a proxy is in front of it. */
  readonly publicUrl?: string | null
  /** The load balancer in front of all nodes. */
  readonly balancerUrl?: string | null
  /** The proxies whose `X-Forwarded-For` counts. Default: none. */
  readonly trustedProxies?: readonly Network[]
  /** True if other machines may use the node without keys. */
  readonly insecure?: boolean
  /** Encrypts the sessions of people. Default: a key derived from `adminKey`. */
  readonly meshKeyring?: readonly (KeyObject | null)[]
  /** undefined means that people cannot sign in. */
  readonly signIn?: SignInSettings | undefined
  readonly jobTokens?: JobTokenSettings | undefined
}

/** True if the app listens only to worker threads, which own the port. */
export function isBehindWorkers({ workers = 1 }: HttpSettings): boolean {
  return workers > 1
}

/** Maximum milliseconds without data while a request arrives. */
export const silenceMs = 30_000
/** Maximum milliseconds until a whole request has arrived. Allows the largest import over 150 kbit/s. */
export const requestTimeoutMs = 3_600_000
/** Maximum milliseconds until the headers have arrived. */
export const headersTimeoutMs = 10_000
/**
 * Milliseconds until an idle connection closes. Longer than the 60 s of common load balancers, so that they close
 * first.
 */
export const keepAliveTimeoutMs = 72_000
/** Maximum milliseconds for a TLS handshake. */
export const handshakeTimeoutMs = 10_000
/** Milliseconds between checks of these limits. */
export const connectionsCheckedMs = 2_000
/** Maximum bytes of the request headers, including the URL. */
export const headerBytesMax = 16 * 1024
/** Maximum characters of a path segment: a key of 128 characters, all percent-encoded. */
export const pathSegmentCharactersMax = 3 * 128

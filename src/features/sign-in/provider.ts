import type * as Client from 'openid-client'
import { FlagsError } from '../../base/errors.ts'
import type { SignInSettings } from '../../http/transport/limits.ts'
import { discover, explainFailure } from './discover.ts'
import { clockDifferenceMs } from './sessions.ts'

/** What the provider states about a person. */
export interface Identity {
  readonly claims: Readonly<Record<string, unknown>>
  readonly refreshToken: string | undefined
}

/** The claims are undefined if the provider did not repeat them. */
export interface Refreshed extends Pick<Identity, 'refreshToken'> {
  readonly claims: Identity['claims'] | undefined
}

export interface DeviceCode {
  readonly deviceCode: string
  readonly userCode: string
  readonly url: string
  /** Contains the user code. */
  readonly completeUrl: string | undefined
  readonly expiresInSeconds: number
  readonly intervalSeconds: number
}

/** The provider answered, and refused. `reason` is an error code of OAuth, such as `invalid_grant`. */
export class Rejection extends Error {
  readonly reason: string

  constructor(reason: string, message: string) {
    super(message)
    this.reason = reason
  }
}

/** What a response from the authorization endpoint must match. */
export interface Expected {
  readonly verifier: string
  readonly nonce: string
  readonly state: string
}

/** People must reauthenticate at least this often. Nodes remember revoked sessions for just as long. */
export const provenSecondsMax = 30 * 86_400

type Tokens = Client.TokenEndpointResponse & Client.TokenEndpointResponseHelpers

/**
 * Sends requests to the identity provider. Each method throws Rejection, or PROVIDER_UNAVAILABLE if the provider does
 * not answer.
 */
export class Provider {
  readonly #settings: SignInSettings
  #discovering: Promise<Client.Configuration> | undefined

  constructor(settings: SignInSettings) {
    this.#settings = settings
  }

  /** Returns the URL at which a person signs in. `prompt` is that of OpenID Connect. */
  buildAuthorizationUrl({ verifier, nonce, state }: Expected, prompt: 'none' | 'login' | undefined): Promise<string> {
    return this.#ask(async (client, config) => {
      const parameters = {
        redirect_uri: this.#returnUrl,
        scope: this.#settings.scope,
        state,
        nonce,
        code_challenge: await client.calculatePKCECodeChallenge(verifier),
        code_challenge_method: 'S256',
        max_age: String(provenSecondsMax),
        ...(prompt && { prompt }),
      }
      return client.buildAuthorizationUrl(config, parameters).href
    })
  }

  /** Exchanges the code in the response, which is the query of the return URL. */
  exchange(response: string, { verifier, nonce, state }: Expected): Promise<Identity> {
    return this.#ask(async (client, config) => {
      const result = new URL(this.#returnUrl)
      result.search = response
      const checks = { pkceCodeVerifier: verifier, expectedNonce: nonce, expectedState: state }
      return fetchIdentity(client, config, await client.authorizationCodeGrant(config, result, checks))
    })
  }

  refresh(refreshToken: string, subject: string): Promise<Refreshed> {
    return this.#ask(async (client, config) => {
      const tokens = await client.refreshTokenGrant(config, refreshToken)
      const stated = tokens.claims()
      // The provider may have replaced the refresh token, so a failure from here on must not lose the new one.
      const more = await moreAbout(client, config, tokens.access_token, subject).catch((error) => {
        if (explained(client, this.#settings.issuer, error) instanceof Rejection) throw error
        return undefined
      })
      const claims = stated || more ? { ...more, ...stated, sub: subject } : undefined
      return { claims, refreshToken: tokens.refresh_token }
    })
  }

  /** Throws NOT_FOUND if the provider does not support the device flow, or refuses it to this client. */
  startDevice(): Promise<DeviceCode> {
    const { url, scope } = this.#settings
    const unsupported = (reason: string) => {
      const message = `The identity provider has no device flow${reason}. Sign in at ${url}, copy a token from the account menu, and pass it as the API key.`
      return new FlagsError('NOT_FOUND', message)
    }
    return this.#ask(async (client, config) => {
      if (!config.serverMetadata().device_authorization_endpoint) throw unsupported('')
      const started = await client.initiateDeviceAuthorization(config, { scope }).catch((error) => {
        const rejection = explained(client, this.#settings.issuer, error)
        if (rejection instanceof Rejection) throw unsupported(` for this client: ${rejection.message}`)
        throw isMissing(error) ? unsupported('') : rejection
      })
      return {
        deviceCode: started.device_code,
        userCode: started.user_code,
        url: started.verification_uri,
        completeUrl: started.verification_uri_complete,
        expiresInSeconds: started.expires_in,
        intervalSeconds: started.interval ?? 5,
      }
    })
  }

  /** Throws Rejection with `authorization_pending` until the user has confirmed the code. */
  pollDevice(deviceCode: string): Promise<Identity> {
    return this.#ask(async (client, config) => {
      const kind = 'urn:ietf:params:oauth:grant-type:device_code'
      return fetchIdentity(client, config, await client.genericGrantRequest(config, kind, { device_code: deviceCode }))
    })
  }

  get #returnUrl(): string {
    return `${this.#settings.url}/`
  }

  async #ask<T>(work: (client: typeof Client, config: Client.Configuration) => Promise<T>): Promise<T> {
    const client = await import('openid-client')
    try {
      return await work(client, await this.#discover(client))
    } catch (error) {
      throw explained(client, this.#settings.issuer, error)
    }
  }

  /** Reads the configuration for each request. With an outdated one, users arrive at a page that is gone. */
  #discover(client: typeof Client): Promise<Client.Configuration> {
    const { issuer, client: clientId, secret } = this.#settings
    this.#discovering ??= discover(client, {
      issuer,
      clientId,
      metadata: { [client.clockTolerance]: clockDifferenceMs / 1_000 },
      authentication: secret === undefined ? client.None() : authentication(client, secret),
    }).finally(() => {
      this.#discovering = undefined
    })
    return this.#discovering
  }
}

/** Adds the user information, because providers need not repeat it in the ID token. */
async function fetchIdentity(client: typeof Client, config: Client.Configuration, tokens: Tokens): Promise<Identity> {
  const stated = tokens.claims()
  if (!stated) throw new Rejection('no_id_token', 'it returned no ID token')
  const more = await moreAbout(client, config, tokens.access_token, stated.sub)
  return { claims: { ...more, ...stated }, refreshToken: tokens.refresh_token }
}

/** Returns the user information, or undefined if the provider has none. */
async function moreAbout(
  client: typeof Client,
  config: Client.Configuration,
  accessToken: string,
  subject: string,
): Promise<Identity['claims'] | undefined> {
  const hasMore = config.serverMetadata().userinfo_endpoint !== undefined
  return hasMore ? client.fetchUserInfo(config, accessToken, subject) : undefined
}

/** Uses the method that OpenID Connect presumes, unless the provider accepts only the other one. */
function authentication(client: typeof Client, secret: string): Client.ClientAuth {
  const basic = client.ClientSecretBasic(secret)
  const post = client.ClientSecretPost(secret)
  return (server, ...rest) => {
    const methods = server.token_endpoint_auth_methods_supported ?? ['client_secret_basic']
    return (methods.includes('client_secret_basic') ? basic : post)(server, ...rest)
  }
}

/** True if a published endpoint does not exist, or a proxy blocks it. */
function isMissing(error: unknown): boolean {
  const { cause } = error as Error
  return cause instanceof Response && [403, 404, 405].includes(cause.status)
}

/** Converts an error of the client to one with a solution. */
function explained(client: typeof Client, issuer: string, error: unknown): Error {
  if (error instanceof FlagsError || error instanceof Rejection) return error
  const rejection = toRejection(client, error)
  if (rejection && !passing.has(rejection.reason)) return rejection
  if ((error as { readonly code?: string }).code === 'OAUTH_JWT_TIMESTAMP_CHECK_FAILED') {
    const text = `The clocks of this node and ${issuer} differ by more than ${clockDifferenceMs / 1_000} s. Correct the one that is wrong.`
    return new FlagsError('PROVIDER_UNAVAILABLE', text)
  }
  const reason = rejection?.message ?? explainFailure(error as Error)
  return new FlagsError('PROVIDER_UNAVAILABLE', `The identity provider ${issuer} cannot be used: ${reason}.`, {
    retryAfterSeconds: 5,
  })
}

/** Errors of OAuth that say nothing about the request. */
const passing: ReadonlySet<string> = new Set(['server_error', 'temporarily_unavailable'])

function toRejection(client: typeof Client, error: unknown): Rejection | undefined {
  const isRejected = error instanceof client.ResponseBodyError && error.status < 500 && error.status !== 429
  if (isRejected || error instanceof client.AuthorizationResponseError)
    return new Rejection(error.error, trimFinalPeriod(error.error_description ?? error.error))
  if (!(error instanceof client.WWWAuthenticateChallengeError)) return undefined
  const { error: code = 'unauthorized', error_description: text = code } = error.cause[0]?.parameters ?? {}
  return new Rejection(code, trimFinalPeriod(text))
}

/** Returns a description without its final period, because it becomes a part of a sentence. */
function trimFinalPeriod(description: string): string {
  return description.trim().replace(/\.$/, '')
}

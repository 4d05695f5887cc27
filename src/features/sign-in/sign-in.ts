import { createHash, randomBytes } from 'node:crypto'
import type { Logger } from 'pino'
import { FlagsError } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import { nodeTime } from '../../base/node-time.ts'
import type { Role } from '../../base/roles.ts'
import { personPrefix } from '../../catalog/audit-log/log-entry.ts'
import { unrestricted } from '../../catalog/audit-log/permissions.ts'
import type { Seals } from '../../http/access/seals.ts'
import type { SignInSettings } from '../../http/transport/limits.ts'
import type { AccessRights } from './access-rights.ts'
import { describeClaims, pickDisplayName, readClaimValues } from './identity.ts'
import { type Identity, type Provider, provenSecondsMax, Rejection } from './provider.ts'
import { hashIdentifier, type Session, type Sessions } from './sessions.ts'
import type { VerifyToken } from './token-verifier.ts'

/** A session for the client. */
export interface SignedIn {
  /** Use it as API key. */
  readonly token: string
  readonly expiresInSeconds: number
  /** Continues the session. Absent if the person must sign in again. */
  readonly renewal?: string
  readonly name: string
  readonly role: Role
}

export interface StartedDevice {
  readonly userCode: string
  readonly url: string
  readonly completeUrl?: string | undefined
  readonly ticket: string
  readonly intervalSeconds: number
  readonly expiresInSeconds: number
}

/** The person has not confirmed the code yet. */
export interface PendingDevice {
  readonly pending: true
  /** The client must ask less often from now on. */
  readonly slowDown?: true
}

export interface SignInDeps {
  readonly rights: AccessRights
  readonly settings: SignInSettings
  readonly provider: Provider
  readonly sessions: Sessions
  readonly seals: Seals
  readonly verify: VerifyToken
  readonly logger: Logger
}

interface State {
  readonly verifier: string
  readonly nonce: string
  readonly hash: string
  readonly untilMs: number
}

interface Renewal {
  readonly refreshToken: string
  readonly subject: string
  readonly session: Session
  /** Wall clock of the last response of the provider. */
  readonly answeredMs: number
}

const hourMs = 3_600_000
/** Duration of a session. A person whose account was disabled keeps the access for at most this long. */
const sessionMs = hourMs
/** Milliseconds for which sessions continue without the provider. */
const withoutProviderMs = 12 * hourMs
const signInMs = 10 * 60_000

/**
 * Signs people in through an identity provider. The client holds all state in encrypted form, so a sign-in can start on
 * one node and finish on another.
 */
export class SignIn {
  readonly #deps: SignInDeps
  readonly #issuer: string

  constructor(deps: SignInDeps) {
    this.#deps = deps
    this.#issuer = deps.settings.issuer
  }

  /** `hash` is the SHA-256 of a secret that only the browser knows, as base64url. Returns the URL of the provider. */
  begin(hash: string, prompt: 'none' | 'login' | undefined): Promise<string> {
    const { seals, provider } = this.#deps
    const verifier = randomBytes(32).toString('base64url')
    const nonce = randomBytes(16).toString('base64url')
    const state = seals.seal('state', { verifier, nonce, hash, untilMs: nodeTime.wallMs() + signInMs } satisfies State)
    return provider.buildAuthorizationUrl({ verifier, nonce, state }, prompt)
  }

  /** `response` is the query of the URL to which the provider sent the browser. */
  async finish(response: string, secret: string): Promise<SignedIn> {
    const { seals, provider } = this.#deps
    const state = new URLSearchParams(response).get('state') ?? ''
    const held = seals.open('state', state) as State | undefined
    if (
      !held ||
      held.untilMs < nodeTime.wallMs() ||
      held.hash !== createHash('sha256').update(secret).digest('base64url')
    )
      throw new FlagsError('UNAUTHENTICATED', 'This sign-in is older than 10 minutes, or began in another tab.')
    return this.#welcome(await provider.exchange(response, { ...held, state }).catch(reject))
  }

  /** Continues a session. If the provider does not answer, the person keeps the access for up to 12 hours. */
  async renew(text: string): Promise<SignedIn> {
    const { seals, provider, sessions, logger } = this.#deps
    const held = seals.open('renewal', text) as Renewal | undefined
    const nowMs = nodeTime.wallMs()
    if (!held || sessions.isEnded(held.session) || nowMs > held.session.provenMs + provenSecondsMax * 1_000)
      throw new FlagsError('UNAUTHENTICATED', 'This session has ended. Sign in again.')
    const { refreshToken, subject, session, answeredMs } = held
    try {
      const { claims, refreshToken: next = refreshToken } = await provider.refresh(refreshToken, subject)
      const identity = claims && { claims, refreshToken: next }
      const renewed = identity ? this.#createSession(identity, session) : { ...session, untilMs: nowMs + sessionMs }
      return this.#signedIn(renewed, claims ?? {}, { refreshToken: next, subject, answeredMs: nodeTime.wallMs() })
    } catch (error) {
      if (!(error instanceof FlagsError) || error.code !== 'PROVIDER_UNAVAILABLE') return reject(error)
      const untilMs = Math.min(nowMs + sessionMs, answeredMs + withoutProviderMs)
      if (untilMs <= nowMs) throw error
      logger.warn({ person: session.id, reason: error.message }, 'session continues without the identity provider')
      return this.#signedIn({ ...session, untilMs }, {}, { refreshToken, subject, answeredMs })
    }
  }

  async startDevice(): Promise<StartedDevice> {
    const { deviceCode, ...shown } = await this.#deps.provider.startDevice()
    return { ...shown, ticket: this.#deps.seals.seal('device', { deviceCode }) }
  }

  async finishDevice(ticket: string): Promise<SignedIn | PendingDevice> {
    const held = this.#deps.seals.open('device', ticket) as { readonly deviceCode: string } | undefined
    if (!held) throw new FlagsError('UNAUTHENTICATED', 'This cluster did not issue the ticket. Start again.')
    try {
      return this.#welcome(await this.#deps.provider.pollDevice(held.deviceCode))
    } catch (error) {
      const reason = error instanceof Rejection ? error.reason : ''
      if (reason === 'slow_down') return { pending: true, slowDown: true }
      return reason === 'authorization_pending' ? { pending: true } : reject(error)
    }
  }

  /**
   * Takes a logout token of OpenID Connect Back-Channel Logout 1.0. Ends one session, or all sessions of a person.
   * Throws MALFORMED for an invalid token, because providers expect the status 400.
   */
  async endByProvider(logoutToken: string, { ip, id }: { readonly ip: string; readonly id: string }): Promise<void> {
    const { verify, settings, rights } = this.#deps
    const {
      events,
      nonce,
      sid,
      sub,
      iat = 0,
    } = await verify(logoutToken, this.#issuer, settings.client).catch((error) => {
      const isInvalid = error instanceof FlagsError && error.code === 'UNAUTHENTICATED'
      throw isInvalid ? new FlagsError('MALFORMED', error.message) : error
    })
    const isLogout = isObject(events) && isObject(events['http://schemas.openid.net/event/backchannel-logout'])
    const person = sub && personPrefix + hashIdentifier(this.#issuer, sub)
    const who = typeof sid === 'string' ? `sid:${hashIdentifier(this.#issuer, sid)}` : person
    if (!isLogout || nonce !== undefined || !who) throw new FlagsError('MALFORMED', 'This is not a logout token.')
    // A repeated token writes nothing.
    if (rights.endedSessions.endedMs(who) >= iat * 1_000) return
    const actor = { id: 'provider', name: new URL(this.#issuer).host, from: ip }
    await rights.write({ kind: 'change', actor, permissions: unrestricted, requestId: id }, (options) =>
      rights.endedSessions.end(who, options),
    )
  }

  #welcome(identity: Identity): SignedIn {
    const { claims, refreshToken } = identity
    const session = this.#createSession(identity)
    const renewal = refreshToken && { refreshToken, subject: String(claims.sub), answeredMs: nodeTime.wallMs() }
    const response = this.#signedIn(session, claims, renewal || undefined)
    this.#deps.logger.info({ person: session.id, name: session.name, role: response.role }, 'signed in')
    return response
  }

  #createSession({ claims, refreshToken }: Identity, earlier?: Session): Session {
    const { rights, settings } = this.#deps
    const nowMs = nodeTime.wallMs()
    const statedMs = Number(claims.auth_time ?? claims.iat) * 1_000
    const providerSession =
      typeof claims.sid === 'string' ? `sid:${hashIdentifier(this.#issuer, claims.sid)}` : earlier?.providerSession
    return {
      id: personPrefix + hashIdentifier(this.#issuer, String(claims.sub)),
      name: pickDisplayName(claims),
      claims: rights.grants.pickMatchingClaims((claim) => readClaimValues(claims, claim)),
      provenMs: earlier?.provenMs ?? (statedMs <= nowMs ? statedMs : nowMs),
      ...(providerSession && { providerSession }),
      untilMs: nowMs + (refreshToken === undefined ? settings.hours * hourMs : sessionMs),
    }
  }

  /** Throws FORBIDDEN if no grant matches, and UNAUTHENTICATED if an administrator ended the sessions of the person. */
  #signedIn(made: Session, claims: Identity['claims'], renewal: Omit<Renewal, 'session'> | undefined): SignedIn {
    const { sessions, seals } = this.#deps
    const session = { ...made, untilMs: Math.min(made.untilMs, made.provenMs + provenSecondsMax * 1_000) }
    if (sessions.isEnded(session))
      throw new FlagsError('UNAUTHENTICATED', 'Your sessions were ended. Sign in again, with your password.')
    const rights = sessions.resolveRights(session, nodeTime.wallMs())
    if (!rights) {
      const message = `${session.name} has no access yet. An administrator can grant it, with flags-mesh people allow. Claims: ${describeClaims(claims)}`
      throw new FlagsError('FORBIDDEN', message)
    }
    return {
      token: sessions.issueToken(session),
      expiresInSeconds: Math.round((session.untilMs - nodeTime.wallMs()) / 1_000),
      ...(renewal && { renewal: seals.seal('renewal', { ...renewal, session } satisfies Renewal) }),
      name: session.name,
      role: rights.role,
    }
  }
}

/** Errors of OAuth that the person cannot resolve, because the client is not set up as the provider expects. */
const setupIssues: ReadonlySet<string> = new Set([
  'invalid_client',
  'invalid_scope',
  'unauthorized_client',
  'unsupported_grant_type',
  'unsupported_response_type',
])

/** Converts a rejection of the provider to a response of this node. */
function reject(error: unknown): never {
  if (!(error instanceof Rejection)) throw error
  const { reason, message } = error
  const text = setupIssues.has(reason)
    ? `The identity provider rejected this cluster: ${message}. An administrator needs to fix the client at the provider, or the nodes' --sign-in-* settings.`
    : `The identity provider refused: ${message}. Sign in again.`
  throw new FlagsError('UNAUTHENTICATED', text)
}

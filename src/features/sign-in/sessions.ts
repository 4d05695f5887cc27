import { createHash } from 'node:crypto'
import { FlagsError } from '../../base/errors.ts'
import type { Seals } from '../../http/access/seals.ts'
import type { AccessRights } from './access-rights.ts'
import type { Claims, Rights } from './grants.ts'

/** A person who signed in, or a CI job. The session token contains it. */
export interface Session {
  /** `person:` and 16 hex digits of a hash. Providers can assign a name to another person, but not this id. */
  readonly id: string
  readonly name: string
  /** The values that the grants matched when the session began. */
  readonly claims: Claims
  /** Wall clock at which the person last proved who they are. */
  readonly provenMs: number
  /** Identifies the session at the provider, if the provider names it. */
  readonly providerSession?: string
  /** Wall clock. */
  readonly untilMs: number
  /** Set for CI jobs, whose issuer is not that of people. */
  readonly issuer?: string
}

export interface Sessions {
  /** Returns undefined for secrets that are no session. Throws UNAUTHENTICATED if the session has ended. */
  read(secret: string, nowMs: number): Session | undefined
  /** Returns the rights of a person who may still use the session. */
  resolveRights(session: Session, nowMs: number): Rights | undefined
  /** Returns the id of the grant that decides the role. */
  findGrantId(session: Session): string | undefined
  isEnded(session: Session): boolean
  issueToken(session: Session): string
}

/** The tolerated clock skew between the nodes and the provider, in milliseconds. */
export const clockDifferenceMs = 60_000
const prefix = 'flags_session_'

export function createSessions({ grants, endedSessions }: AccessRights, seals: Seals): Sessions {
  function isEnded({ id, name, provenMs, providerSession }: Session): boolean {
    if (providerSession !== undefined && endedSessions.endedMs(providerSession) > 0) return true
    return Math.max(endedSessions.endedMs(id), endedSessions.endedMs(name)) >= provenMs
  }

  const isOver = (session: Session, nowMs: number) => nowMs >= session.untilMs + clockDifferenceMs || isEnded(session)

  function resolveRights(session: Session, nowMs: number): Rights | undefined {
    return isOver(session, nowMs) ? undefined : grants.resolveRights(session.claims, session.issuer)
  }

  return {
    isEnded,
    resolveRights,
    findGrantId: ({ claims, issuer }) => grants.findStrongestGrantId(claims, issuer),
    issueToken: (session) => prefix + seals.seal('session', session),

    read(secret, nowMs) {
      if (!secret.startsWith(prefix)) return undefined
      const session = seals.open('session', secret.slice(prefix.length)) as Session | undefined
      if (!session || resolveRights(session, nowMs)) return session
      const message = isOver(session, nowMs)
        ? 'This session has ended. Sign in again.'
        : 'Your account has no access to this cluster. Ask an administrator.'
      throw new FlagsError('UNAUTHENTICATED', message)
    },
  }
}

/** Returns 16 hex digits that identify a subject or a session of an issuer. */
export function hashIdentifier(issuer: string, text: string): string {
  return createHash('sha256').update(`${issuer}\n${text}`).digest('hex').slice(0, 16)
}

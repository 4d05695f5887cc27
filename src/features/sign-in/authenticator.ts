import { isDeepStrictEqual } from 'node:util'
import { personPrefix } from '../../catalog/audit-log/log-entry.ts'
import type { Authenticator, Caller, Identity } from '../../http/access/authenticator.ts'
import type { People } from './create-people.ts'
import type { Rights } from './grants.ts'
import { clockDifferenceMs, type Session } from './sessions.ts'

/** Accepts the sessions of people and the tokens of CI jobs. */
export function createAuthenticator({ sessions, jobs }: People): Authenticator {
  /** Returns undefined if the session has ended or its rights were removed. */
  function resolveIdentity(session: Session | undefined, nowMs: number): Identity | undefined {
    const rights = session && sessions.resolveRights(session, nowMs)
    if (!rights) return undefined
    const identity = { caller: toCaller(session, rights), expiresAtMs: session.untilMs + clockDifferenceMs }
    if (session.issuer !== undefined) return identity
    return { ...identity, use: `${session.id} ${sessions.findGrantId(session)} ${session.name}` }
  }

  return {
    read: (secret, nowMs) => resolveIdentity(sessions.read(secret, nowMs), nowMs),
    needsIssuer: (secret) => jobs?.isClaimed(secret) ?? false,
    verify: async (secret, nowMs) => resolveIdentity(await jobs?.verify(secret), nowMs),
    isInForce(caller, nowMs) {
      const current = resolveIdentity(findSession(caller), nowMs)?.caller
      // A request narrows a caller with several grants to those that it needs.
      return isDeepStrictEqual(current?.grants ?? current, caller.grants ?? caller)
    },
  }
}

/** Returns the session of a person or CI job, and undefined for API keys. */
export function findSession(caller: Caller | null): Session | undefined {
  return caller?.session as Session | undefined
}

/** A person's entry among the key usage records, which tell all nodes who has signed in. */
export interface PersonUse {
  readonly id: string
  readonly name: string
  /** The id of the grant that decided the role. */
  readonly grant: string
}

/** Returns the person in a usage record, or undefined if the record is for an API key. */
export function parsePersonUse(use: string): PersonUse | undefined {
  const [id = '', grant, ...name] = use.split(' ')
  return id.startsWith(personPrefix) && grant !== undefined ? { id, grant, name: name.join(' ') } : undefined
}

function toCaller(session: Session, rights: Rights): Caller {
  const { id, name, issuer, untilMs } = session
  const caller = { id, name, ...rights, session }
  // Keys that a person creates may outlive the session, and those of a job may not.
  return issuer === undefined ? caller : { ...caller, expiresAt: new Date(untilMs).toISOString() }
}

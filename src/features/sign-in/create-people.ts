import type { Logger } from 'pino'
import { createSeals } from '../../http/access/seals.ts'
import type { HttpSettings } from '../../http/transport/limits.ts'
import type { AccessRights } from './access-rights.ts'
import { createJobTokens, type JobTokens } from './job-tokens.ts'
import { Provider } from './provider.ts'
import { createSessions, type Sessions } from './sessions.ts'
import { SignIn } from './sign-in.ts'
import { createTokenVerifier } from './token-verifier.ts'

/** How callers without an API key prove who they are. */
export interface People {
  readonly sessions: Sessions
  /** undefined if the operator has not set an identity provider. */
  readonly signIn: SignIn | undefined
  /** undefined if the operator trusts no issuer of CI jobs. */
  readonly jobs: JobTokens | undefined
}

export interface PeopleDeps {
  readonly rights: AccessRights
  readonly settings: HttpSettings
  readonly logger: Logger
}

/** Returns undefined if all callers need an API key, or none does. */
export function createPeople({ rights, settings, logger }: PeopleDeps): People | undefined {
  const { adminKey, meshKeyring = [], signIn, jobTokens } = settings
  if (adminKey === undefined || !(signIn ?? jobTokens)) return undefined
  // A changed issuer or client ends all sessions.
  const seals = createSeals({ meshKeyring, adminKey, context: `${signIn?.issuer} ${signIn?.client}` })
  const sessions = createSessions(rights, seals)
  const verify = createTokenVerifier()
  return {
    sessions,
    signIn:
      signIn &&
      new SignIn({ rights, settings: signIn, provider: new Provider(signIn), sessions, seals, verify, logger }),
    jobs: jobTokens && createJobTokens(jobTokens, { grants: rights.grants, verify }),
  }
}

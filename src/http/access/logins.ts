import { createHash } from 'node:crypto'
import type { HttpSettings } from '../transport/limits.ts'
import { createSeals } from './seals.ts'

/**
 * A dashboard login with an API key. Its token stands in for the key for a day, so the browser never stores the key.
 */
export interface Login {
  readonly keyId: string
  /** Wall clock. */
  readonly untilMs: number
}

export interface Logins {
  issueToken(login: Login): string
  /** Returns undefined for expired logins and other secrets. */
  read(secret: string, nowMs: number): Login | undefined
}

const prefix = 'flags_login_'

/** Changing the admin key invalidates all logins. */
export function createLogins(adminKey: string, { meshKeyring = [] }: Pick<HttpSettings, 'meshKeyring'>): Logins {
  const context = `login ${createHash('sha256').update(adminKey).digest('hex')}`
  const seals = createSeals({ meshKeyring, adminKey, context })
  return {
    issueToken: (login) => prefix + seals.seal('login', login),
    read(secret, nowMs) {
      if (!secret.startsWith(prefix)) return undefined
      const login = seals.open('login', secret.slice(prefix.length)) as Login | undefined
      return login && nowMs < login.untilMs ? login : undefined
    },
  }
}

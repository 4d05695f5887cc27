import type { Confinement } from '../../base/confinement.ts'
import { FlagsError } from '../../base/errors.ts'
import { type Role, roles } from '../../base/roles.ts'
import { defaultEnvironment, listOverridingEnvironments } from '../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import type { Collection } from '../../replica/ports.ts'
import { byCreation, type CreateTable, type Origin } from '../writes/register-table.ts'
import type { WriteOptions } from '../writes/write-options.ts'

/** `alert` only permits the change in `AlertAction`. Nodes that do not know this role reject the key. */
export const keyRoles = ['alert', ...roles] as const

/** What an alert does: turn the flag off, or set its rollout back to 0 %. */
export const alertActions = ['off', 'back'] as const

/** What an alert changes, within its key's single namespace and environment. */
export interface AlertAction {
  readonly flag: string
  readonly action: (typeof alertActions)[number]
  /** Set if the key's creator was restricted by environment, so the alert must not affect inheriting environments. */
  readonly confined?: true
}

/** An API key without its secret. */
export interface ApiKey extends Confinement, Origin {
  /** 16 lowercase hex digits. Part of a generated secret, which therefore identifies its key. */
  readonly id: string
  readonly name: string
  readonly role: (typeof keyRoles)[number]
  /** Set for the role `alert`. */
  readonly alert?: AlertAction
  /** True for keys in public web pages. They only evaluate flags, and see no personal data. */
  readonly browser?: boolean
  /** Requests per minute and node. 0 means unlimited. Default: the setting of the node. */
  readonly rateLimit?: number
  /** True if its changes need no approval, because they are reviewed elsewhere. */
  readonly reviewed?: boolean
  /** RFC 3339. Absent if the key never expires. */
  readonly expiresAt?: string
}

/** A key that can call the API. */
export type CallerKey = ApiKey & { readonly role: Role }
export type AlertKey = ApiKey & { readonly alert: AlertAction }

export type NewApiKey = Pick<
  ApiKey,
  'name' | 'role' | 'alert' | 'browser' | 'namespaces' | 'environments' | 'rateLimit' | 'reviewed' | 'expiresAt'
>

/** Cryptography that the composition root provides, because this folder does not import Node.js modules. */
export interface KeySecrets {
  /** 16 lowercase hex digits. */
  newId(): string
  /** 256 random bits as base64url. */
  newSecret(): string
  /** SHA-256 as hex. */
  sha256(text: string): string
  /** Compares two hex digests of the same length in constant time. */
  equal(a: string, b: string): boolean
}

/** API keys as replicated registers. Any node can create, list and revoke them. */
export interface ApiKeys {
  /**
   * This is the only call that returns the secret, which is generated unless `given`. Throws ALREADY_EXISTS if another
   * key has that secret or ever had its ID.
   */
  create(key: NewApiKey, options: WriteOptions, given?: string): Promise<{ key: ApiKey; secret: string }>
  /** Sorted by creation. */
  list(): readonly ApiKey[]
  revoke(id: string, options: WriteOptions): Promise<void>
  /** Returns the key of a secret, or undefined if it is unknown, revoked or expired at `nowMs` (wall clock). */
  authenticate(secret: string, nowMs: number): CallerKey | undefined
  /** Does the same for keys that only accept alerts. */
  authenticateAlert(secret: string, nowMs: number): AlertKey | undefined
  /**
   * Returns a key and the hash of its secret, or undefined if it is revoked or expired at `nowMs` (wall clock). Only
   * nodes know the hash.
   */
  find(id: string, nowMs: number): { readonly key: CallerKey; readonly hash: string } | undefined
  /**
   * Calls `listener` whenever API keys, grants or sessions change on any node, which invalidates earlier results from
   * `authenticate`. Returns a function that unsubscribes.
   */
  onChange(listener: () => void): () => void
  /** Calls these listeners. For features that grant rights. */
  notifyChange(): void
}

export interface ApiKeysDeps {
  readonly table: CreateTable
  readonly collection: Pick<Collection, 'get'>
  readonly secrets: KeySecrets
}

interface StoredKey {
  readonly key: ApiKey
  readonly hash: string
  readonly expiresAtMs: number
}

interface KeyContent {
  readonly hash: string
  readonly data: NewApiKey
}

/** The form of the secret of an API key, with its id. */
export const secretPattern = /^flags_([0-9a-f]{16})_[A-Za-z0-9_-]{43}$/

export function createApiKeys({ table, collection, secrets }: ApiKeysDeps): ApiKeys {
  const listeners = new Set<() => void>()
  const notifyChange = () => {
    for (const listener of listeners) listener()
  }
  const keys = table<StoredKey, KeyContent>({ kind: 'key', prefix: 'apikey', read: readKey, onChange: notifyChange })

  /** A user-supplied secret contains no ID, so we have to search. That is rare, because callers cache the result. */
  function findStoredKey(secret: string): StoredKey | undefined {
    const id = secretPattern.exec(secret)?.[1]
    const hash = secrets.sha256(secret)
    const stored = id === undefined ? keys.rows().find((row) => row.hash === hash) : keys.get(id)
    return stored && secrets.equal(hash, stored.hash) ? stored : undefined
  }

  function findBySecret(secret: string, nowMs: number): ApiKey | undefined {
    const stored = findStoredKey(secret)
    return stored && nowMs < stored.expiresAtMs ? stored.key : undefined
  }

  return {
    notifyChange,

    async create(wanted, options, given) {
      const id = secretPattern.exec(given ?? '')?.[1] ?? secrets.newId()
      const secret = given ?? `flags_${id}_${secrets.newSecret()}`
      // Reusing a revoked key's ID would revive its logins.
      if (given !== undefined && (collection.get(`apikey|${id}`) || findStoredKey(given)))
        throw new FlagsError('ALREADY_EXISTS', 'Another key has this secret, or had its id. Nothing was changed.')
      const origin = await keys.write(id, { hash: secrets.sha256(secret), data: wanted }, wanted, options)
      return { key: { ...wanted, id, ...origin }, secret }
    },

    list: () =>
      keys
        .rows()
        .map(({ key }) => key)
        .sort(byCreation),

    async revoke(id, options) {
      if (!collection.get(`apikey|${id}`)?.value)
        throw new FlagsError(
          'NOT_FOUND',
          `There is no API key with the id "${id}". To find the id, run flags-mesh keys list.`,
          {
            apiAdvice: 'GET /keys lists them.',
          },
        )
      await keys.write(id, null, null, options)
    },

    authenticate(secret, nowMs) {
      const key = findBySecret(secret, nowMs)
      return key && isCaller(key) ? key : undefined
    },

    authenticateAlert(secret, nowMs) {
      const key = findBySecret(secret, nowMs)
      return key?.alert && { ...key, alert: key.alert }
    },

    find(id, nowMs) {
      const stored = keys.get(id)
      if (!stored || nowMs >= stored.expiresAtMs || !isCaller(stored.key)) return undefined
      return { key: stored.key, hash: stored.hash }
    },

    onChange(listener) {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
  }
}

function isCaller(key: ApiKey): key is CallerKey {
  return key.role !== 'alert'
}

/** An unreadable key is treated as revoked. */
function readKey(id: string, { hash, data }: Partial<KeyContent>, written: Origin): StoredKey | undefined {
  if (!data || !keyRoles.includes(data.role) || typeof hash !== 'string') return undefined
  const expiresAtMs = data.expiresAt === undefined ? Number.POSITIVE_INFINITY : Date.parse(data.expiresAt)
  return { key: { ...data, id, ...written }, hash, expiresAtMs }
}

/**
 * Returns the environments that an alert for `default` leaves as they are, because they have settings of their own.
 */
export function environmentsLeft(
  flag: Flag | undefined,
  key: Pick<ApiKey, 'alert' | 'environments'>,
): readonly string[] {
  const [environment = defaultEnvironment] = key.environments ?? []
  if (!flag || environment !== defaultEnvironment) return []
  return key.alert?.action === 'back'
    ? listOverridingEnvironments(flag, 'fallthrough')
    : listOverridingEnvironments(flag, 'enabled', 'switchSchedule')
}

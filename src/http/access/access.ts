import type { Role } from '../../base/roles.ts'
import type { Level } from '../../catalog/audit-log/permissions.ts'

/** The role that a route requires. Each role includes those before it; `open` requires no key. */
export type RequiredRole = 'open' | Role

/**
 * How a route relates to namespaces, and likewise to environments. It decides what a key with restrictions may request.
 *
 * - `none`: not at all, or the catalog checks it: writes are checked register by register.
 * - `default`: the query names one; the default is `default`.
 * - `header`: the query or a header names one, as in OFREP; the default is `default`.
 * - `all`: the query can name one; otherwise the response covers all that the key sees.
 * - `whole`: the response covers all of them, so the route is for keys that see all.
 */
export type ScopeSource = 'none' | 'default' | 'header' | 'all' | 'whole'

/** The permission that a route requires, and the data that it returns. */
export interface Access {
  readonly role: RequiredRole
  /** The role that suffices with `?dryRun=true`. */
  readonly dryRunRole?: Role
  /** The route is not logged as a write, whatever its role. */
  readonly storesNothing?: true
  /**
   * The most detailed level of data in the responses. Keys that may not see it are rejected; `request.permissions` filters the
   * responses for all others.
   */
  readonly shows: Level
  readonly namespace: ScopeSource
  readonly environment: ScopeSource
  /** Accepts a token in the URL if the request has no key (stream-tokens.ts). */
  readonly takesToken?: true
  /**
   * Accepts the id of a browser key as `:id` in the path or `auth` in the query if the request has no key. Ids are not
   * secret, and visitors of the page can read its key.
   */
  readonly takesKeyId?: true
}

export const open: Access = { role: 'open', shows: 'nothing', namespace: 'none', environment: 'none' }
/** For requests about the caller's own key. */
export const identifying: Access = { role: 'evaluate', shows: 'values', namespace: 'none', environment: 'none' }
export const evaluating: Access = { role: 'evaluate', shows: 'values', namespace: 'default', environment: 'default' }
export const evaluatingOfrep: Access = { role: 'evaluate', shows: 'values', namespace: 'header', environment: 'header' }
/** For browser SDKs that cannot send a header. */
export const evaluatingByKeyId: Access = { ...evaluatingOfrep, takesKeyId: true }
/** For clients that evaluate locally. */
export const readingRules: Access = { ...evaluating, shows: 'rules' }
/** For code generators. A browser key only selects the flags that visitors may see. */
export const readingManifest: Access = { ...evaluatingOfrep, shows: 'rules' }
/** For Unleash SDKs that evaluate locally. Their format does not support hashes, so the rules contain user IDs. */
export const readingUnleash: Access = { ...evaluatingOfrep, shows: 'definitions' }
export const streaming: Access = { ...evaluating, shows: 'changes', takesToken: true }
export const streamingOfrep: Access = { ...evaluatingOfrep, shows: 'changes', takesToken: true }
export const reading: Access = { role: 'read', shows: 'definitions', namespace: 'default', environment: 'all' }
/** For data that all environments share. */
export const readingShared: Access = { ...reading, environment: 'none' }
export const explaining: Access = { ...reading, environment: 'default' }
/** For lists and reports across namespaces. */
export const overviewing: Access = { ...reading, namespace: 'all', environment: 'none' }
/** For lists and reports across namespaces and environments. */
export const readingOverview: Access = { ...reading, namespace: 'all', environment: 'all' }
/** For reports across namespaces that need all environments. */
export const reportingAll: Access = { ...reading, namespace: 'all', environment: 'whole' }
/** For reports that need all namespaces and environments. */
export const readingAll: Access = { ...reading, namespace: 'whole', environment: 'whole' }
export const watchingNode: Access = { ...reading, namespace: 'none', environment: 'none' }
export const writing: Access = { ...readingShared, role: 'write' }
export const administering: Access = { ...watchingNode, role: 'admin' }
/** For settings that affect all namespaces and environments. */
export const administeringAll: Access = { ...readingAll, role: 'admin' }

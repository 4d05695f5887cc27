import { unlinkOverrides } from '../../authoring/edits/repoint-segments.ts'
import { FlagsError } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import type { Segment } from '../../evaluation/model/model.ts'
import { parseOverrideKey, toOverrideKey, toSharedKey } from '../../evaluation/model/override-keys.ts'
import type { Permissions } from '../audit-log/permissions.ts'
import { type ChangedUsers, changeUsers, withChangedUsers } from '../long-segments/change-users.ts'
import { keyed, patchSegment } from '../long-segments/long-segments.ts'
import { withoutProvenance } from '../model/resource-change.ts'
import { findWholeKey } from '../model/segment-parts.ts'
import type { UsersChange } from '../model/user-lists.ts'
import type { Catalog } from '../ports.ts'
import { requireEnvironment } from '../writes/declared-environments.ts'
import { parseForkKey } from '../writes/links/fork-keys.ts'
import { checkPreconditions, withoutPreconditions } from '../writes/preconditions.ts'
import { requirePatch, selectPage } from '../writes/resource-store.ts'
import { alreadyThere, asUnsaved } from '../writes/resource-writer.ts'
import type { Deletion, ListQuery, Page, Written } from '../writes/types.ts'
import type { WriteOptions } from '../writes/write-options.ts'
/** A segment as a request names it. */
export interface SegmentAddress {
  readonly namespace: string
  readonly key: string
  /** Undefined for the shared segment. */
  readonly environment?: string | undefined
}

/** `override` names the environment whose override this is. */
type ScopedSegment = Segment & { readonly override?: string }

type Deps = Pick<Catalog, 'registers' | 'ruleset' | 'segments'>

/**
 * Segments as an environment sees them: its override if there is one, under the shared key. A write goes to the override
 * of `options.environment`, and the first one starts from the shared segment. Without an environment, nothing differs
 * from `catalog.segments`.
 */
export class ScopedSegments {
  readonly #catalog: Deps

  constructor(catalog: Deps) {
    this.#catalog = catalog
  }

  /** Returns the stored key that a write goes to. Throws FORBIDDEN, and INVALID for an unknown environment. */
  resolveKey({ namespace, key, environment }: SegmentAddress, permissions: Permissions): string {
    const { ruleset } = this.#catalog
    if (environment !== undefined) {
      permissions.within(namespace).checkEnvironments([environment])
      requireEnvironment(ruleset, { namespace, environment, permissions })
      // A suffix would get these keys past validation.
      if (['', '.', '..'].includes(key)) return key
      return toOverrideKey(toSharedKey(key), environment)
    }
    if (ruleset.segment(namespace, key)) return key
    // Scripts can still know an imported override as `KEY.ENVIRONMENT`.
    for (const name of ruleset.others(namespace).environments.keys()) {
      const original = parseForkKey(key, name)
      if (original && ruleset.segment(namespace, toOverrideKey(original, name))) return toOverrideKey(original, name)
    }
    return key
  }

  get(address: SegmentAddress, permissions: Permissions): ScopedSegment | undefined {
    const { namespace, key } = address
    const { segments } = this.#catalog
    const segment = segments.get(namespace, this.resolveKey(address, permissions)) ?? segments.get(namespace, key)
    return segment && showAs(key, segment)
  }

  list(
    { namespace, environment, ...query }: Omit<SegmentAddress, 'key'> & ListQuery,
    permissions: Permissions,
  ): Page<ScopedSegment> {
    const { ruleset, segments } = this.#catalog
    if (environment === undefined) return segments.list(namespace, query)
    requireEnvironment(ruleset, { namespace, environment, permissions })
    const keys = ruleset.segments(namespace).flatMap(({ key }) => {
      const isPart = findWholeKey(key, (one) => ruleset.segment(namespace, one)) !== key
      return isPart || (parseOverrideKey(key)?.environment ?? environment) !== environment ? [] : toSharedKey(key)
    })
    const { items, nextCursor } = selectPage(
      [...new Set(keys)].sort().map((key) => ({ key })),
      query,
    )
    return {
      items: items.flatMap(({ key }) => this.get({ namespace, key, environment }, permissions) ?? []),
      nextCursor,
    }
  }

  async create(namespace: string, body: unknown, options: WriteOptions): Promise<Written<Segment>> {
    const { environment, permissions } = options
    if (environment === undefined || !isObject(body) || typeof body.key !== 'string')
      return this.#catalog.segments.create(namespace, body, options)
    if (this.get({ namespace, key: body.key, environment }, permissions)) throw alreadyThere('segment', body.key)
    return this.put(namespace, body.key, body, options)
  }

  put(namespace: string, key: string, body: unknown, options: WriteOptions): Promise<Written<Segment>> {
    return this.#write(namespace, key, options, {
      edit: (storedKey) => this.#catalog.segments.put(namespace, storedKey, rekey(body, key, storedKey), options),
      editCopy: () => body,
    })
  }

  patch(namespace: string, key: string, patch: unknown, options: WriteOptions): Promise<Written<Segment>> {
    return this.#write(namespace, key, options, {
      edit: (storedKey) => this.#catalog.segments.patch(namespace, storedKey, rekey(patch, key, storedKey), options),
      editCopy: (shared) => patchSegment(shared, requirePatch(patch)),
    })
  }

  async changeUsers(namespace: string, key: string, change: UsersChange, options: WriteOptions): Promise<ChangedUsers> {
    const written = await this.#write(namespace, key, options, {
      edit: (storedKey) => changeUsers(this.#catalog, { namespace, key: storedKey }, change, options),
      editCopy: (shared) => withoutProvenance(withChangedUsers(shared, change)),
    })
    return { isWhole: true, ...written }
  }

  rollback(namespace: string, key: string, version: string, options: WriteOptions): Promise<Written<Segment>> {
    return this.#write(namespace, key, options, {
      edit: (storedKey) => this.#catalog.segments.rollback(namespace, storedKey, version, options),
    })
  }

  explain(namespace: string, key: string, version: string, options: WriteOptions): Promise<Written<Segment>> {
    return this.#write(namespace, key, options, {
      edit: (storedKey) => this.#catalog.segments.explain(namespace, storedKey, version, options),
    })
  }

  async remove(namespace: string, key: string, options: WriteOptions): Promise<Written<Deletion>> {
    const address = { namespace, key, environment: options.environment }
    const storedKey = this.resolveKey(address, options.permissions)
    if (storedKey !== key && !this.#catalog.ruleset.segment(namespace, storedKey)) throw overrideNotFound(address)
    return this.#catalog.segments.remove(namespace, storedKey, options)
  }

  async #write(
    namespace: string,
    key: string,
    options: WriteOptions,
    { edit, editCopy }: Edits,
  ): Promise<Written<Segment>> {
    const { ruleset, segments } = this.#catalog
    const storedKey = this.resolveKey({ namespace, key, environment: options.environment }, options.permissions)
    if (storedKey === key) return edit(key)
    const shared = ruleset.segment(namespace, storedKey) ? undefined : segments.get(namespace, key)
    if (!shared || !editCopy) {
      const written = await edit(storedKey)
      return { ...written, shown: showAs(key, written.value) }
    }
    checkPreconditions({ kind: 'segment', key, before: shared }, options)
    const body = rekey(editCopy(shared), key, storedKey)
    const written = await segments.put(namespace, storedKey, body, withoutPreconditions(options))
    const value = options.kind === 'preview' ? asUnsaved(written.value, shared) : written.value
    return { ...written, created: false, shown: showAs(key, value) }
  }
}

interface Edits {
  edit(storedKey: string): Promise<Written<Segment>>
  /** Returns the body of a new override. */
  editCopy?(shared: Segment): unknown
}

export function overrideNotFound({ key, environment }: SegmentAddress): FlagsError {
  return new FlagsError('NOT_FOUND', `The segment "${key}" has no override in ${environment}. Nothing was changed.`)
}

function showAs(key: string, segment: Segment): ScopedSegment {
  if (segment.key === key) return segment
  return { ...unlinkOverrides(segment), key, override: parseOverrideKey(segment.key)?.environment }
}

/** Reverses `showAs`, so that a client can send back what it has read. */
function rekey(body: unknown, key: string, storedKey: string): unknown {
  if (key === storedKey || !isObject(body)) return body
  const { override: _, ...definition } = body
  return { ...keyed(key, definition), key: storedKey }
}

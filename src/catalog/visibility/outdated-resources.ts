import { parseRegisterKey, resourceKey } from '../../base/register-keys.ts'
import { readRegisterSchema } from '../../base/register-schema.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import { splitFlag, splitSegment } from '../../evaluation/ruleset/registers.ts'
import type { RegisterValue, Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { schemaVersion } from '../../evaluation/ruleset/schema-version.ts'
import type { Collection } from '../../replica/ports.ts'

/** A flag or segment whose newest version this node cannot read, because a newer release wrote it. */
export interface OutdatedResource {
  readonly kind: 'flag' | 'segment'
  readonly namespace: string
  readonly key: string
  /** What this node serves: `earlier` is the last readable version; `none` means that it never had one. */
  readonly served: 'earlier' | 'none'
}

/** Sorts before every stamp, so that any register replaces it. */
const beforeAll = '0'
const noAuthor = { birth: '', ended: '' }

export function isOfNewerSchema(value: Uint8Array | null | undefined): boolean {
  return value ? readRegisterSchema(value) > schemaVersion : false
}

/** The flags and segments that require a newer release, and the versions that this node serves instead. */
export class OutdatedResources {
  readonly #collection: Pick<Collection, 'get'>
  readonly #ruleset: Ruleset
  /** Registers whose schema this node cannot read. */
  readonly #registers = new Set<string>()

  constructor({ collection, ruleset }: { readonly collection: Pick<Collection, 'get'>; readonly ruleset: Ruleset }) {
    this.#collection = collection
    this.#ruleset = ruleset
  }

  /** Call it after the ruleset has taken these registers. Returns the newly outdated resources. */
  onChanged(registerKeys: Iterable<string>): OutdatedResource[] {
    const added = new Set<string>()
    for (const key of registerKeys) {
      const value = this.#collection.get(key)?.value
      const isNewer = isOfNewerSchema(value) && parseRegisterKey(key) !== undefined
      if (!isNewer) this.#registers.delete(key)
      else if (!this.#registers.has(key)) added.add(key)
    }
    for (const key of added) this.#registers.add(key)
    return this.#listResources(added)
  }

  /** Sorted by namespace and key. */
  list(): OutdatedResource[] {
    return this.#listResources(this.#registers)
  }

  /** Returns the values that the ruleset serves for unreadable registers. Rulesets in other threads load them first. */
  fallbacks(): RegisterValue[] {
    return this.list().flatMap(({ kind, namespace, key }) => {
      const flag = this.#ruleset.flag(namespace, key)
      const segment = this.#ruleset.segment(namespace, key)
      const readable = kind === 'flag' ? flag && splitFlag(flag, noAuthor) : segment && splitSegment(segment, noAuthor)
      const replaced = (readable ?? []).filter((register) => this.#registers.has(register.key))
      return replaced.map((register) => ({ ...register, stamp: beforeAll }))
    })
  }

  #listResources(registerKeys: ReadonlySet<string>): OutdatedResource[] {
    const resources = new Map<string, OutdatedResource>()
    for (const registerKey of [...registerKeys].sort()) {
      const name = parseRegisterKey(registerKey)
      if (!name) continue
      const { kind, namespace, key } = name
      const environment = name.kind === 'flag' ? name.environment : ''
      const id = resourceKey(kind, namespace, key)
      const isServed = resources.get(id)?.served !== 'none' && this.#isServed(kind, namespace, key, environment)
      resources.set(id, { kind, namespace, key, served: isServed ? 'earlier' : 'none' })
    }
    return [...resources.values()]
  }

  #isServed(kind: 'flag' | 'segment', namespace: string, key: string, environment: string): boolean {
    if (kind === 'segment') return this.#ruleset.segment(namespace, key) !== undefined
    const flag = this.#ruleset.find(namespace, environment || defaultEnvironment, key)
    return flag?.evaluate({}, 0).errorCode !== 'PARSE_ERROR'
  }
}

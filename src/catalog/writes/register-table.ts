import { isObject } from '../../base/is-object.ts'
import { parseJson } from '../../base/json/parse-json.ts'
import { stampToWallMs } from '../../base/register.ts'
import type { Collection } from '../../replica/ports.ts'
import type { ChangeLog } from '../audit-log/change-log.ts'
import type { DurableWrites } from './durable-writes.ts'
import { checkPreconditions } from './preconditions.ts'
import type { WriteOptions } from './write-options.ts'

/** Time and author of the first write. */
export interface Origin {
  readonly createdAt: string
  readonly createdBy: string
}

export interface RegisterTableDeps {
  readonly collection: Pick<Collection, 'get'>
  readonly writes: DurableWrites
  readonly log: ChangeLog
}

export interface TableOptions<Row, Content> {
  /** The kind of the entries in the audit log. */
  readonly kind: 'key' | 'hook' | 'grant' | 'protection' | 'environment'
  /** The register of a row has the key `prefix|ID`. */
  readonly prefix: string
  /** True if the entry of a change does not name the version that it replaces. */
  readonly omitsVersions?: boolean
  /** Returns undefined for a register that cannot be read. All properties can be missing. */
  read(id: string, content: Partial<Content>, written: Origin): Row | undefined
  /** Runs after any node has changed rows. */
  onChange?(): void
}

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/**
 * Resources with one register each, such as API keys and webhooks. Writes each change together with its entry in the
 * audit log, and keeps the rows of all nodes in memory.
 */
export class RegisterTable<Row, Content extends object> {
  readonly #deps: RegisterTableDeps
  readonly #options: TableOptions<Row, Content>
  readonly #rows = new Map<string, Row>()

  constructor(deps: RegisterTableDeps, options: TableOptions<Row, Content>) {
    this.#deps = deps
    this.#options = options
  }

  get size(): number {
    return this.#rows.size
  }

  get(id: string): Row | undefined {
    return this.#rows.get(id)
  }

  rows(): Row[] {
    return [...this.#rows.values()]
  }

  /**
   * Replaces a row, or deletes it if null. `after` is what the audit log shows. Clients never see row versions, so
   * VERSION_MISMATCH only means that the row was expected to exist or to be new.
   */
  async write(id: string, content: Content | null, after: object | null, options: WriteOptions): Promise<Origin> {
    const { collection, writes, log } = this.#deps
    const { actor, reason, requestId } = options
    const { kind } = this.#options
    const registerKey = `${this.#options.prefix}|${id}`
    const stored = collection.get(registerKey)
    const before = stored?.value ? stored.stamp : null
    const change = after === null ? 'deleted' : before === null ? 'created' : 'updated'
    const [key = '', namespace = ''] = id.split('|').reverse()
    checkPreconditions({ kind, key, before: before === null ? undefined : { version: before } }, options)
    const entry = log.register({
      namespace,
      kind,
      key,
      registers: [kind],
      change,
      before: this.#options.omitsVersions ? null : before,
      after,
      actor,
      reason,
      requestId,
    })
    const value = content && encoder.encode(JSON.stringify({ schema: 1, by: actor.name, ...content }))
    const { stamp } = await writes.write([{ key: registerKey, value }, entry], options)
    return toOrigin(stamp, actor.name)
  }

  /** Takes changed registers, and ignores those of other resources. Returns whether a row has changed. */
  onChanged(registerKeys: readonly string[]): boolean {
    const start = `${this.#options.prefix}|`
    const own = registerKeys.filter((registerKey) => registerKey.startsWith(start))
    for (const registerKey of own) {
      const id = registerKey.slice(start.length)
      const record = this.#deps.collection.get(registerKey)
      const { by = '', ...content } = record?.value ? parse(record.value) : {}
      const row = record?.value && this.#options.read(id, content as Partial<Content>, toOrigin(record.stamp, by))
      if (row) this.#rows.set(id, row)
      else this.#rows.delete(id)
    }
    if (own.length > 0) this.#options.onChange?.()
    return own.length > 0
  }
}

/** Compares rows by the time of their creation. */
export function byCreation(a: Origin, b: Origin): number {
  return a.createdAt < b.createdAt ? -1 : 1
}

function toOrigin(stamp: string, createdBy: string): Origin {
  return { createdAt: new Date(stampToWallMs(stamp)).toISOString(), createdBy }
}

function parse(value: Uint8Array): { readonly by?: string } {
  try {
    const content: unknown = parseJson(decoder.decode(value))
    return isObject(content) ? content : {}
  } catch {
    return {}
  }
}

/** Returns a replicated table, with the rows that the node already has. */
export type CreateTable = <Row, Content extends object>(
  options: TableOptions<Row, Content>,
) => RegisterTable<Row, Content>

/** Keeps tables, and other readers of registers, up to date. */
export interface Tables {
  readonly create: CreateTable
  /** Increases whenever a row of any table changes. */
  version(): number
  /** Calls `listener` with the keys of all registers now, and later with those that change. */
  follow(listener: (registerKeys: readonly string[]) => void): void
  /** Takes changed registers. */
  onChanged(registerKeys: readonly string[]): void
}

export function createTables(deps: RegisterTableDeps & { readonly collection: Pick<Collection, 'heads'> }): Tables {
  const listeners: ((registerKeys: readonly string[]) => void)[] = []
  let version = 0

  const follow: Tables['follow'] = (listener) => {
    listener(Array.from(deps.collection.heads(), ({ key }) => key))
    listeners.push(listener)
  }

  return {
    follow,
    version: () => version,
    create(options) {
      const table = new RegisterTable(deps, options)
      follow((registerKeys) => {
        if (table.onChanged(registerKeys)) version++
      })
      return table
    },
    onChanged(registerKeys) {
      for (const listener of listeners) listener(registerKeys)
    },
  }
}

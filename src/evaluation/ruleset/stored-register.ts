import type { z } from 'zod'
import { shapeIssues } from '../model/values/shape-issues.ts'
import { openEnvelope, takeSealed } from './envelope.ts'
import { schemaVersion } from './schema-version.ts'
import type { RegisterValue } from './versions.ts'

/** The data of a register after validation. Undefined if `broken` contains a reason. */
interface Reading<Data> {
  readonly data: Data | undefined
  readonly broken: string
}

/** Shared by most switches, which saves memory. */
const none: readonly string[] = []

/**
 * A register as far as this node can read it. Never throws, because peers can store anything. Validates the data on
 * first use, so that nodes with many flags start quickly. For a value with a newer schema, it keeps the data of
 * `before` and sets `notice`. Invalid data is `broken`.
 */
export class StoredRegister<Data> {
  readonly stamp: string
  /** False for a tombstone. */
  readonly live: boolean
  /** The size of the value. */
  readonly bytes: number
  /** See `Generation` in `registers.ts`. The register's own stamp is written out. */
  readonly birth: string
  readonly ended: string
  readonly by: string | undefined
  /** See `versionOf`. */
  readonly others: string | undefined
  /** The stamp that the author replaced. '' if there was none, or if a merge has written the value again. */
  readonly seen: string
  /** The ids of the stops that a switch overrules. */
  readonly ends: readonly string[] | undefined
  /** Set if the data is the last readable one, not the current one. */
  readonly notice: string
  readonly #schema: z.ZodType<Data>
  #unchecked: unknown
  #reading: Reading<Data> | undefined

  constructor(
    { stamp, value, seen = '' }: Omit<RegisterValue, 'key'>,
    schema: z.ZodType<Data>,
    before: StoredRegister<Data> | undefined,
  ) {
    const own = value && takeSealed(value)
    const envelope = own ?? (value && openEnvelope(value))
    const opened = typeof envelope === 'object' ? envelope : undefined
    const newer =
      opened && opened.schema > schemaVersion
        ? `schema ${opened.schema} requires a newer release than this node, which supports ${schemaVersion}`
        : ''
    const kept = newer === '' ? undefined : before?.data
    this.stamp = stamp
    this.live = value !== null
    this.bytes = value?.length ?? 0
    this.birth = opened?.birth || stamp
    this.ended = opened?.ended ?? ''
    this.by = opened?.by
    this.others = opened?.others
    this.seen = opened?.written === undefined ? seen : ''
    this.ends = Array.isArray(opened?.ends) ? (opened.ends.length === 0 ? none : opened.ends) : undefined
    this.notice = kept === undefined ? '' : newer
    this.#schema = schema
    this.#unchecked = opened?.data
    if (value === null) this.#reading = { data: undefined, broken: '' }
    else if (typeof envelope === 'string') this.#reading = { data: undefined, broken: envelope }
    else if (newer !== '') this.#reading = { data: kept, broken: kept === undefined ? newer : '' }
    else if (own) this.#reading = { data: own.data as Data, broken: '' }
  }

  /** Undefined for a tombstone, or if `broken` contains a reason. */
  get data(): Data | undefined {
    return this.#read().data
  }

  get broken(): string {
    return this.#read().broken
  }

  #read(): Reading<Data> {
    if (!this.#reading) {
      this.#reading = check(this.#unchecked, this.#schema)
      this.#unchecked = undefined
    }
    return this.#reading
  }
}

function check<Data>(data: unknown, schema: z.ZodType<Data>): Reading<Data> {
  const parsed = schema.safeParse(data)
  // The schemas do not transform values, so the parsed data equals the stored data.
  if (parsed.success) return { data: data as Data, broken: '' }
  const [issue] = shapeIssues(parsed.error)
  return { data: undefined, broken: `has the wrong shape: ${issue?.path} ${issue?.message}` }
}

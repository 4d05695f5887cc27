import type { z } from 'zod'
import { memoize } from '../../base/cache/memoize.ts'
import { isObject } from '../../base/is-object.ts'
import { readRegisterSchema } from '../../base/register-schema.ts'
import { toShapeIssues } from '../model/values/to-shape-issues.ts'
import type { Lineage } from './envelope.ts'
import { openEnvelope, takeSealed, unpackData } from './envelope.ts'
import { schemaVersion } from './schema-version.ts'
import type { RegisterValue } from './versions.ts'

/** Shared by most switches, which saves memory. */
const none: readonly string[] = []
const empty = Object.freeze({})
const on = Object.freeze({ enabled: true })
const off = Object.freeze({ enabled: false })
/** The registers of one write follow each other, and their envelopes have equal texts. */
const sharedText = memoize(64, (text) => text)

/** Interns settings that are empty or only a switch, which is the case for most environments. */
export function internCommonSettings<Data>(data: Data): Data {
  if (!isObject(data)) return data
  const { length } = Object.keys(data)
  if (length === 0) return empty as Data
  return length === 1 && typeof data.enabled === 'boolean' ? ((data.enabled ? on : off) as Data) : data
}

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
  /** See `computeVersion`. */
  readonly others: string | undefined
  /** The stamp that the author replaced. '' if there was none, or if a merge has written the value again. */
  readonly seen: string
  /** The ids of the stops that a switch overrules. */
  readonly ends: readonly string[] | undefined
  readonly lineage: Lineage | undefined
  /** Set if the data is the last readable one, not the current one. */
  readonly notice: string
  #data: unknown
  /** The reason why the data is invalid, or ''. Until the first use, the schema that decides this. */
  #broken: string | z.ZodType<Data>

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
    this.birth = opened?.birth ? sharedText(opened.birth) : stamp
    this.ended = opened?.ended ?? ''
    this.by = opened?.by && sharedText(opened.by)
    this.others = opened?.others && sharedText(opened.others)
    this.seen = opened?.written === undefined ? seen : ''
    this.ends = Array.isArray(opened?.ends) ? (opened.ends.length === 0 ? none : opened.ends) : undefined
    this.lineage =
      opened?.follows || opened?.began
        ? { follows: opened.follows, began: opened.began, edited: opened.edited }
        : undefined
    this.notice = kept === undefined ? '' : newer
    this.#data = newer === '' ? internCommonSettings(opened && unpackData(opened)) : kept
    if (typeof envelope === 'string') this.#broken = envelope
    else if (newer !== '') this.#broken = kept === undefined ? newer : ''
    else this.#broken = value === null || own ? '' : schema
  }

  /** Undefined for a tombstone, or if `broken` contains a reason. */
  get data(): Data | undefined {
    // The schemas do not transform values, so the parsed data equals the stored data.
    return this.broken === '' ? (this.#data as Data | undefined) : undefined
  }

  get broken(): string {
    if (typeof this.#broken !== 'string') this.#broken = findSchemaIssue(this.#data, this.#broken)
    return this.#broken
  }
}

/** Values up to this size are often equal within a write: switches, and environments without rules. */
const sharedBytesMax = 200
/** Different values of that size that one write of a flag has. */
const sharedMax = 8

/** Reads registers of one kind. Those that one write set to the same small value share an object. */
export class RegisterReader<Data> {
  readonly #schema: z.ZodType<Data>
  readonly #recent: { readonly value: Uint8Array; readonly register: StoredRegister<Data> }[] = []

  constructor(schema: z.ZodType<Data>) {
    this.#schema = schema
  }

  read(stored: Omit<RegisterValue, 'key'>, before: StoredRegister<Data> | undefined): StoredRegister<Data> {
    const { stamp, value, seen = '' } = stored
    if (value === null || value.length > sharedBytesMax) return new StoredRegister(stored, this.#schema, before)
    for (const { value: other, register } of this.#recent)
      if (register.stamp === stamp && register.seen === seen && hasEqualBytes(other, value)) return register
    const register = new StoredRegister(stored, this.#schema, before)
    // The data of a newer schema depends on `before`.
    if (readRegisterSchema(value) > schemaVersion || register.seen !== seen) return register
    if (this.#recent.unshift({ value, register }) > sharedMax) this.#recent.pop()
    return register
  }
}

function hasEqualBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  // The data follows the envelope, so the ends differ first.
  for (let at = a.length - 1; at >= 0; at--) if (a[at] !== b[at]) return false
  return true
}

function findSchemaIssue(data: unknown, schema: z.ZodType): string {
  const parsed = schema.safeParse(data)
  if (parsed.success) return ''
  const [issue] = toShapeIssues(parsed.error)
  return `has the wrong shape: ${issue?.path} ${issue?.message}`
}

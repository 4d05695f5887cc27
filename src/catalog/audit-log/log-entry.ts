import { parseJson } from '../../base/json/parse-json.ts'
import { registerValueBytesMax } from '../../base/limits.ts'
import { recentDeletionMs, stampToWallMs } from '../../base/register.ts'
import { isLogKey, parseLogKey } from '../../base/register-keys.ts'
import { utf8Length } from '../../crdt/bytes.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import { noStamp, type Stamp, stampWallMsMax } from '../../crdt/stamp.ts'
import type { LoggedStop } from '../../evaluation/model/stop.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import type { Generation } from '../../evaluation/ruleset/registers.ts'
import { type Compression, openEntry, packEntry } from './entry-form.ts'
import type { ReplacedDefinition } from './replaced-definition.ts'

/** The author of a change. */
export interface Actor {
  /** Id of the person, CI job or API key, or `anonymous` on nodes without authentication. */
  readonly id: string
  readonly name: string
  /** Remote address. */
  readonly from: string
}

/** The ids of people who sign in begin with it. */
export const personPrefix = 'person:'

/** Why a change of a protected environment was allowed. */
export type Approval =
  | {
      /** The id of the proposal. */
      readonly proposal: string
      /** The people who approved it, with their comments. */
      readonly by: readonly (Pick<Actor, 'id' | 'name'> & { readonly comment?: string | undefined })[]
    }
  /** `reviewed`: a key whose changes are reviewed elsewhere. `automatic`: a guard or bandit of an approved rollout. */
  | { readonly because: 'emergency' | 'reviewed' | 'automatic' }
  /** Only in the entry of a proposal that was applied when it required no approval. */
  | { readonly because: 'unprotected' }

/** Kinds of resources in the audit log. */
export const resourceKinds = [
  'flag',
  'segment',
  'key',
  'hook',
  'grant',
  'session',
  'protection',
  'proposal',
  'environment',
] as const
export type ResourceKind = (typeof resourceKinds)[number]
export const changeKinds = ['created', 'updated', 'deleted', 'rolledBack', 'imported'] as const
export type ChangeKind = (typeof changeKinds)[number]

/** The part of a log entry that the author of the change provides. */
export interface LoggedChange {
  readonly namespace: string
  readonly kind: ResourceKind
  readonly key: string
  readonly change: ChangeKind
  readonly actor: Actor
  readonly reason?: string
  /** Only for changes of protected environments. */
  readonly approval?: Approval | undefined
  /** The earlier change that this entry adds a reason to. It changes nothing itself, so it has no `registers`. */
  readonly explains?: Pick<LogEntry, 'version' | 'registers'>
  /** The stops that the change has left. */
  readonly stops?: readonly LoggedStop[] | undefined
  /** Identifies the request in the logs of all nodes that receive the change. */
  readonly requestId?: string
  /** The version that the change replaced, or null if there was none. */
  readonly before: string | null
  /** The definition after the change, or null for a deletion. */
  readonly after: unknown
  /**
   * The previous definition, kept here because the entry that wrote it may expire first. Missing in older releases'
   * entries, and if both definitions do not fit in one register.
   */
  readonly replaced?: ReplacedDefinition | undefined
  /** Number of flags and segments of the same write. Default: 1. */
  readonly resources?: number
  /** The flag or segment on the author's node, and the life of the change. Missing in entries of version 0.1.0. */
  readonly life?: Generation
  /** The written registers, by the part of their key after the resource's key, such as `switch|default`. */
  readonly registers: readonly string[]
}

/** An immutable, replicated record of one change. */
export interface LogEntry extends LoggedChange {
  /** 32 lowercase hex digits, derived from the content. See `computeEntryId`. */
  readonly id: string
  /** The stamp of the change. Equals the new version of the resource on the author's node. */
  readonly version: Stamp
  /** The writing node's wall clock, in RFC 3339. The stamp can be later if it had to follow one from the future. */
  readonly at: string
  /** Id of the author's node. */
  readonly node: string
  /** Version of the newest entry of this resource on the author's node, or ''. */
  readonly saw: string
  /** Version and SHA-256 of the newest entry of any resource on the author's node, or null. See `log-chain.ts`. */
  readonly prev: { readonly version: string; readonly hash: string } | null
  /** 16 random hex digits, which distinguish entries with equal content. */
  readonly nonce: string
  /** True if a concurrent change of one of the same registers has won. */
  readonly conflict: boolean
  /** The changed part, if `key` is a long segment. See `long-segments.ts`. */
  readonly part?: string
}

/** The part of a log entry that the node adds. */
export type LogContext = Pick<LogEntry, 'node' | 'saw' | 'prev' | 'nonce'> & { readonly wallMs: number }

/** Returns the SHA-256 of bytes, or of a text in UTF-8, as hex. */
export type Sha256 = (input: string | Uint8Array) => string

/** An entry's ID is the first 128 bits of its SHA-256, so nobody can replace its content and keep its ID. */
export function computeEntryId(resource: string, value: Uint8Array, sha256: Sha256): string {
  return sha256(`${resource}\n${sha256(value)}`).slice(0, 32)
}

/**
 * Returns false for a log register whose key does not match its content. Depends only on the record, so all nodes
 * reject the same ones.
 */
export function isGenuine({ key, seen, value }: RegisterRecord, sha256: Sha256): boolean {
  if (!isLogKey(key)) return true
  const { resource, id } = parseLogKey(key)
  return value !== null && seen === noStamp && id === computeEntryId(resource, value, sha256)
}

export function encodeEntry(
  change: LoggedChange,
  { wallMs, ...context }: LogContext,
  compression: Compression,
): Uint8Array {
  const { namespace: _n, kind: _o, key: _k, ...rest } = change
  const atMs = Math.min(Math.max(0, Math.floor(wallMs)), stampWallMsMax)
  const text = JSON.stringify({ ...rest, ...context })
  // All releases reject an entry whose text exceeds a register.
  const isTooLong = text.length > registerValueBytesMax / 3 && utf8Length(text) > registerValueBytesMax
  return packEntry(atMs, isTooLong ? JSON.stringify({ ...rest, ...context, replaced: undefined }) : text, compression)
}

/** Returns the wall clock of the author's node in ms, or the time of the stamp if the entry does not contain it. */
export function writtenAtMs({ stamp, value }: RegisterRecord): number {
  return (value && openEntry(value).atMs) ?? stampToWallMs(stamp)
}

/** Returns undefined for an invalid entry, which anyone with the mesh key could write. Only `verify` reports those. */
export function decodeEntry(
  { key: registerKey, stamp, value }: RegisterRecord,
  by: Pick<Compression, 'inflate'>,
): LogEntry | undefined {
  if (value === null) return undefined
  const { namespace, kind, key, id } = parseLogKey(registerKey)
  const form = openEntry(value)
  try {
    const { schema: _, ...body } = parseJson(form.text(by)) as LogEntry & { schema?: number }
    if (typeof body.actor?.name !== 'string' || !Array.isArray(body.registers)) return undefined
    const at = new Date(form.atMs ?? stampToWallMs(stamp)).toISOString()
    return { ...body, namespace, kind: kind as ResourceKind, key, id, version: stamp, at, conflict: false }
  } catch {
    return undefined
  }
}

/** Marks each entry that lost against a concurrent one. Takes the newest entries first. */
export function markConflicts(entries: readonly LogEntry[]): LogEntry[] {
  const late = ofEndedLives(entries).union(findOverruledSteps(entries.toReversed()))
  /** Maps each register to the lowest version that a later author had seen. */
  const leastSeen = new Map<string, string>()
  /** Maps each register to the next later entry that wrote it. */
  const next = new Map<string, LogEntry>()
  return entries.map((entry) => {
    // A switch-off never loses.
    const offs = (entry.stops ?? []).filter(({ action }) => action === 'off')
    const contested = entry.registers.filter(
      (name) => !offs.some(({ environment }) => name === `switch|${environment}`),
    )
    if (late.has(entry)) return contested.length > 0 ? { ...entry, conflict: true } : entry
    // Two jobs can apply the same file at different nodes.
    const isLost = (name: string) => !sameJson(next.get(name)?.after, entry.after)
    const conflict = contested.some((name) => (leastSeen.get(name) ?? entry.version) < entry.version && isLost(name))
    for (const name of entry.registers) {
      next.set(name, entry)
      const least = leastSeen.get(name)
      const seen = findLastSeenWrite(entry, name)
      if (least === undefined || seen < least) leastSeen.set(name, seen)
    }
    return conflict ? { ...entry, conflict } : entry
  })
}

/** Returns the changes to a generation that another node had already deleted and recreated (decision 74). */
function ofEndedLives(entries: readonly LogEntry[]): ReadonlySet<LogEntry> {
  const late = new Set<LogEntry>()
  let ended = ''
  for (const entry of entries.toReversed()) {
    if (!entry.life) continue
    if ((entry.life.birth || entry.version) <= ended) late.add(entry)
    if (entry.life.ended > ended) ended = entry.life.ended
  }
  return late
}

/** Returns the steps of releases and bandits that lost to a person's concurrent write. Takes the oldest entries first. */
export function findOverruledSteps(entries: readonly LogEntry[]): ReadonlySet<LogEntry> {
  const overruled = new Map<string, LogEntry>()
  const lastByPerson = new Map<string, string>()
  for (const entry of entries)
    for (const name of entry.registers) {
      const seen = findLastSeenWrite(entry, name)
      if (entry.actor.id !== releaseActor && entry.actor.id !== banditActor) lastByPerson.set(name, entry.version)
      else if (seen < (lastByPerson.get(name) ?? '') || overruled.has(seen)) overruled.set(entry.version, entry)
    }
  return new Set(overruled.values())
}

/** Returns the newest write to a register that the author of an entry had seen, as text that sorts like its stamp. */
function findLastSeenWrite({ version, saw, life }: LogEntry, name: string): string {
  if (!life?.parts) return saw
  const forgottenMs = stampToWallMs(version) - recentDeletionMs
  return life.parts[name] ?? life.gone?.[name] ?? forgottenMs.toString(16).padStart(12, '0')
}

/** The actor ids of automatic changes. */
export const releaseActor = 'release'
export const banditActor = 'bandit'
export const guardActor = 'guard'

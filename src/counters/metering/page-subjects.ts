import { murmur32 } from '../../base/hashing/hash.ts'
import { hash } from '../../base/hashing/node-crypto.ts'
import { toNetwork } from '../../base/to-network.ts'
import type { EvaluationContext } from '../../evaluation/model/model.ts'
import { canonicalJson } from '../../evaluation/model/values/canonical-json.ts'

/** Subjects per client address and hour: enough for a household, too few to invent the users that a guard needs. */
export const pageSubjectsPerHourMax = 3
/** Maximum remembered client addresses, which take 1 MB. */
export const pageNetworksMax = 65_536
/** A row holds the hash of a network, followed by those of its subjects. 0 marks a free place. */
const rowLength = 1 + pageSubjectsPerHourMax
/** A network can be in any row of its bucket. A full bucket forgets its oldest row. */
const bucketLength = 16 * rowLength
/** Pages cannot report events with this prefix, so a flag that names one in a guard or bandit excludes page events. */
const serverEventPrefix = 'server:'
const hourMs = 3_600_000

/**
 * Limits the influence of website visitors on guards and bandits, which change flags. Any visitor can read the browser
 * key and invent users, so only a few subjects count per client address and hour.
 */
export class PageSubjects {
  #hour = 0
  /** A fixed table, because a map would turn each visitor into garbage that only a full collection frees. */
  readonly #table = new Uint32Array(pageNetworksMax * rowLength)
  readonly #seed: number

  constructor(seed = 0) {
    this.#seed = seed
  }

  /** True if the subject is one of the first of its network in this hour. */
  admit(address: string, subject: string, nowMs: number): boolean {
    const hour = Math.floor(nowMs / hourMs)
    if (hour !== this.#hour) this.#table.fill(0)
    this.#hour = hour
    const row = this.#claimRow(murmur32(toNetwork(address), this.#seed) || 1)
    const subjectHash = murmur32(subject, this.#seed) || 1
    for (let at = row + 1; at < row + rowLength; at++) {
      this.#table[at] ||= subjectHash
      if (this.#table[at] === subjectHash) return true
    }
    return false
  }

  /** Returns the offset of the network's row, which it adds if necessary. */
  #claimRow(networkHash: number): number {
    const table = this.#table
    const first = (networkHash * bucketLength) % table.length
    const end = first + bucketLength
    for (let row = first; row < end; row += rowLength) if (table[row] === networkHash) return row
    table.copyWithin(first + rowLength, first, end - rowLength).fill(0, first, first + rowLength)
    table[first] = networkHash
    return first
  }
}

/** A visitor of a page: the address, and a hash of the context. */
export type Visitor = readonly [address: string, subject: string]

/** The last context and its hash, because a bulk evaluation asks once for each compared flag. */
let last: { readonly context: EvaluationContext; readonly subject: string } | undefined

/** Returns undefined for callers without a browser key. */
export function identifyVisitor(trust: ReporterTrust | undefined, context: EvaluationContext): Visitor | undefined {
  if (trust?.pageAddress === undefined) return undefined
  // Uses the whole context, because a rollout can split by any attribute.
  if (last?.context !== context)
    last = { context, subject: hash('sha256', canonicalJson(context), 'base64url').slice(0, 16) }
  return [trust.pageAddress, last.subject]
}

/** The weight of evaluations and events from a caller. */
export interface ReporterTrust {
  /** The address of a client with a browser key. undefined for other keys. */
  readonly pageAddress: string | undefined
  /** The environments of the key. undefined for all. */
  readonly environments: readonly string[] | undefined
}

/** Returns the trust in a caller, or undefined if everything counts. */
export function assessTrust(
  caller: { readonly browser?: boolean | undefined; readonly environments?: readonly string[] | undefined } | null,
  address: string,
): ReporterTrust | undefined {
  if (!caller?.browser && !caller?.environments) return undefined
  return { pageAddress: caller.browser ? address : undefined, environments: caller.environments }
}

/** True if the key can access the environment of a count. */
export function mayCount(trust: ReporterTrust | undefined, environment: string): boolean {
  return trust?.environments?.includes(environment) ?? true
}

/** True if the caller may report the event. */
export function mayReport(trust: ReporterTrust | undefined, event: string): boolean {
  return trust?.pageAddress === undefined || !event.startsWith(serverEventPrefix)
}

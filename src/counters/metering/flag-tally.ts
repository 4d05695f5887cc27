import { memoize } from '../../base/cache/memoize.ts'
import type { Reason } from '../../evaluation/model/model.ts'
import { type Cell, clientReason, servicePrefix } from '../evaluations/cells.ts'
import { parseClientLabel } from './client-label.ts'

/** Maximum cached labels. */
const rememberedMax = 1_000
const familyCharactersMax = 40

/** Browsers name each other in their user agents. The first match in this order is correct. */
const browsers = ['Edg', 'OPR', 'Firefox', 'Chrome', 'Safari'].map((name) => ({ name, token: `${name}/` }))

/** Returns the product of a `User-Agent` without version and platform: `okhttp` for `okhttp/4.12.0`. */
export function clientFamily(userAgent: string): string {
  if (userAgent.startsWith('Mozilla/')) {
    const browser = browsers.find(({ token }) => userAgent.includes(token))
    if (browser !== undefined) return browser.name
  }
  const [product = ''] = /^[^/\s(;|]*/.exec(userAgent.trim()) ?? []
  return product.slice(0, familyCharactersMax) || 'unknown'
}

/** Returns the names under which the counters store a `buildClientLabel`: its family, and its key. */
const clientNames = memoize(rememberedMax, (label: string): readonly string[] => {
  const { userAgent, service } = parseClientLabel(label)
  return [
    ...(userAgent === undefined ? [] : [clientFamily(userAgent)]),
    ...(service === undefined ? [] : [servicePrefix + service]),
  ]
})

/** The identity of a flag in the counters. Compiled flags have these fields. */
export interface CountedFlag {
  readonly namespace: string
  readonly environment: string
  readonly key: string
}

export type Counts = Record<Reason, number>

/** Maximum client families per flag, and maximum keys, which is enough to find their owners. */
const clientsMax = 8
/** Interval between reports that a client still uses a flag. Each report costs a byte on every node. */
const clientsToldEveryMs = 21_600_000
/** Maximum combinations of variation and reason per flag, so that repeated renaming cannot fill the memory. */
const countsMax = 200

interface Count extends Cell {
  readonly reason: Reason
  /** Evaluations on this node. */
  total: number
  /** Evaluations that clients made locally and reported. */
  reported: number
  /** The sum of both at the last flush. */
  told: number
}

/** Counts the evaluations of one flag in one environment since the process started. */
export class FlagTally {
  readonly namespace: string
  readonly environment: string
  readonly key: string
  /** The last client. It needs no further processing until the next flush. */
  userAgent: string | undefined
  #counts: readonly Count[] = []
  readonly #clients = new Map<string, { isHere: boolean; toldMs: number }>()

  constructor({ namespace, environment, key }: CountedFlag) {
    this.namespace = namespace
    this.environment = environment
    this.key = key
  }

  /**
   * Runs for every evaluation. A flag has few counts, and comparing their texts is fast because they are mostly the
   * same objects.
   */
  count(variation: string, reason: Reason, times: number): void {
    this.#find(variation, reason).total += times
  }

  /** Adds evaluations that a client made locally. */
  addReported(variation: string, reason: Reason, count: number): void {
    this.#find(variation, reason).reported += count
  }

  /** Takes a `buildClientLabel`. */
  noteClient(label: string): void {
    this.userAgent = label
    for (const name of clientNames(label)) {
      const client = this.#clients.get(name)
      if (client) client.isHere = true
      else if (this.#canTrack(name)) this.#clients.set(name, { isHere: true, toldMs: Number.NEGATIVE_INFINITY })
    }
  }

  /** Passes on the counts since the last call. */
  drain(take: (cell: Cell, count: number) => void): void {
    for (const count of this.#counts) {
      const sum = count.total + count.reported
      if (sum > count.told) take(count, sum - count.told)
      count.told = sum
    }
  }

  /**
   * Passes on the clients that were active since their last report, each at most once per interval. Forgets the others
   * after the interval, so that new clients have places.
   */
  drainClients(nowMs: number, take: (cell: Cell, count: number) => void): void {
    this.userAgent = undefined
    const { namespace, environment, key: flag } = this
    for (const [variation, client] of this.#clients) {
      if (nowMs - client.toldMs < clientsToldEveryMs) continue
      if (!client.isHere) {
        this.#clients.delete(variation)
        continue
      }
      take({ namespace, environment, flag, variation, reason: clientReason }, 1)
      client.toldMs = nowMs
      client.isHere = false
    }
  }

  addTo(counts: Counts): void {
    for (const { reason, total } of this.#counts) counts[reason] += total
  }

  /** Keys and client families have separate limits, so that many libraries cannot crowd out a service. */
  #canTrack(name: string): boolean {
    const isService = name.startsWith(servicePrefix)
    let count = 0
    for (const other of this.#clients.keys()) if (other.startsWith(servicePrefix) === isService) count++
    return count < clientsMax
  }

  #find(variation: string, reason: Reason): Count {
    for (const count of this.#counts) if (count.variation === variation && count.reason === reason) return count
    return this.#begin(variation, reason)
  }

  #begin(variation: string, reason: Reason): Count {
    const named = this.#counts.length < countsMax ? variation : ''
    const held = this.#counts.find((count) => count.variation === named && count.reason === reason)
    if (held !== undefined) return held
    const { namespace, environment, key: flag } = this
    const count = { namespace, environment, flag, variation: named, reason, total: 0, reported: 0, told: 0 }
    // `push` would reserve room for 16 more, and most flags have one or two.
    this.#counts = this.#counts.concat(count)
    return count
  }
}

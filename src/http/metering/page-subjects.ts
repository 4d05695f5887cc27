import { hash } from 'node:crypto'
import type { FastifyRequest } from 'fastify'
import { nodeTime } from '../../base/node-time.ts'
import type { EvaluationContext } from '../../evaluation/model/model.ts'
import { canonicalJson } from '../../evaluation/model/values/canonical-json.ts'
import { networkOf } from '../transport/network-of.ts'

/** Subjects per client address and hour: enough for a household, too few to invent the users that a guard needs. */
export const pageSubjectsPerHourMax = 3
/** Maximum remembered client addresses: about 10 MB. Beyond it, the node clears all of them. */
export const pageNetworksMax = 50_000
/** Pages cannot report events with this prefix, so a flag that names one in a guard or bandit excludes page events. */
const serverEventPrefix = 'server:'
const hourMs = 3_600_000

/**
 * Limits what visitors of a page can do to guards and bandits, which change flags. Every visitor can read the API key
 * of the page and invent users. So guards and bandits count only a few subjects per client address and hour.
 */
export class PageSubjects {
  #hour = 0
  readonly #subjects = new Map<string, Set<string>>()

  /** True if the subject is one of the first of its network in this hour. */
  admit(address: string, subject: string, nowMs: number): boolean {
    const hour = Math.floor(nowMs / hourMs)
    if (hour !== this.#hour || this.#subjects.size >= pageNetworksMax) this.#subjects.clear()
    this.#hour = hour
    const network = networkOf(address)
    const known = this.#subjects.get(network) ?? new Set()
    if (known.has(subject)) return true
    if (known.size >= pageSubjectsPerHourMax) return false
    this.#subjects.set(network, known.add(subject))
    return true
  }
}

/** The weight of evaluations and events from a caller. */
export interface ReporterTrust {
  /** True if the caller may report the event. */
  reports(event: string): boolean
  /** True if the key can access the environment of the count. */
  counts(environment: string): boolean
  /** True if guards and bandits count the subject, not only experiments. */
  decides(context: EvaluationContext): boolean
}

/** Returns the trust in a caller, or undefined if everything counts. */
export function trustIn({ caller, ip, view }: FastifyRequest, pages: PageSubjects): ReporterTrust | undefined {
  const isPage = caller?.browser ?? false
  if (!isPage && !view.environments) return undefined
  return {
    reports: (event) => !isPage || !event.startsWith(serverEventPrefix),
    counts: (environment) => view.seesEnvironment(environment),
    // Uses the whole context, because a rollout can split by any attribute.
    decides(context) {
      if (!isPage) return true
      const subject = hash('sha256', canonicalJson(context), 'base64url').slice(0, 16)
      return pages.admit(ip, subject, nodeTime.wallMs())
    },
  }
}

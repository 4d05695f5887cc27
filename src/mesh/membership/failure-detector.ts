import type Swim from 'swim'
import type { SwimMember, SwimUpdate } from 'swim'
import { murmur32 } from '../../base/hashing/hash.ts'
import type { Address } from '../../replica/ports.ts'
import type { LocalHealth } from './local-health.ts'
import type { MemberTable } from './member-table.ts'
import type { MessageSender } from './message-sender.ts'
import type { Suspicions } from './suspicions.ts'
import { swimStates } from './swim-messages.ts'
import type { TrafficBudget } from './traffic-budget.ts'
import { replaces } from './update-precedence.ts'

const { alive, suspect, faulty } = swimStates

export interface FailureDetectorDeps {
  readonly swim: Swim
  readonly suspicions: Suspicions
  readonly known: Pick<MemberTable, 'suspectForMs'>
  readonly health: Pick<LocalHealth, 'slowdown' | 'isBehind'>
  readonly budget: TrafficBudget
  readonly sender: MessageSender
}

/** Turns failed probes and reports of deaths into suspicions, and expired suspicions into deaths. */
export class FailureDetector {
  readonly #deps: FailureDetectorDeps

  constructor(deps: FailureDetectorDeps) {
    this.#deps = deps
  }

  /** Suspects a member whose probe has failed, or confirms the suspicion of another node. */
  onSilent({ host, incarnation }: SwimUpdate): void {
    const { swim, suspicions } = this.#deps
    const member = swim.membership.get(host)
    // The member has refuted a suspicion since we probed it.
    if (member?.incarnation !== incarnation) return
    const wasSuspect = member.state === suspect
    if (this.#watch(member) && wasSuspect)
      suspicions.confirm({ host, incarnation, confirmers: [murmur32(swim.membership.local.host)] })
  }

  /**
   * Returns true if the report of another node counts.
   *
   * - A node that is behind ignores reports against members that it considers alive, because they can be outdated.
   * - A death counts only for a long-standing suspect, and starts a suspicion otherwise. The halves of a healed
   *   partition would otherwise declare each other dead again.
   */
  believes(report: SwimUpdate): boolean {
    const { swim, suspicions, known, health } = this.#deps
    const member = swim.membership.get(report.host)
    if (report.state === alive || report.meta.left || member === undefined || !replaces(report, member)) return true
    if (health.isBehind && member.state === alive) return false
    if (report.state === suspect) return true
    if (known.suspectForMs(report.host, performance.now()) >= (health.slowdown * suspicions.shortestMs) / 2) return true
    this.#watch(member)
    return false
  }

  /** Declares deaths, and notifies the remaining suspects (the buddy system of Lifeguard). */
  tick(): void {
    const { swim, suspicions } = this.#deps
    for (const host of suspicions.expired())
      swim.net.emit('update', { ...swim.membership.get(host)?.data(), state: faulty })
    suspicions.notify((host) => this.#notify(host))
  }

  /** Returns false if this node already watches the member. */
  #watch(member: SwimMember): boolean {
    const { swim, suspicions } = this.#deps
    swim.net.emit('update', { ...member.data(), state: suspect })
    const isNew = suspicions.watch(member.host)
    if (isNew) this.#notify(member.host)
    return isNew
  }

  /** Returns false if the budget is used up. */
  #notify(host: Address): boolean {
    const { swim, budget, sender } = this.#deps
    const member = swim.membership.get(host)
    if (!budget.take('inquiries')) return false
    if (member) sender.update(host, member.data())
    return true
  }
}

import type { SwimUpdate } from 'swim'
import { packetBytesMax } from '../../base/limits.ts'
import { type Random, sample } from '../../base/random.ts'
import type { Address } from '../../replica/ports.ts'
import type { LocalHealth } from './local-health.ts'
import type { MemberNews } from './member-news.ts'
import type { MessageSender } from './message-sender.ts'
import type { Suspicions } from './suspicions.ts'
import { compoundHeaderBytes, encodeSwimMessage, swimTypes } from './swim-messages.ts'
import type { TrafficBudget } from './traffic-budget.ts'

/** News is batched for this long, so that members that start or stop together share a datagram. */
const collectMs = 20
/** Pause after the budget is used up. */
const pauseMs = 200
/** Members per push. Each of them pushes too, so all members know after ln(N) hops. */
const fanout = 3
/** Confirmations of suspicions per push. They usually fit into one datagram. */
const confirmationsMax = 16

export interface BroadcastDeps {
  readonly random: Random
  readonly news: MemberNews
  readonly suspicions: Pick<Suspicions, 'hasNews' | 'takeNews'>
  readonly budget: TrafficBudget
  readonly health: Pick<LocalHealth, 'slowdown'>
  readonly audience: () => readonly Address[]
  readonly sender: MessageSender
}

/**
 * Pushes urgent changes of members. Probes alone spread them within seconds, and remain the fallback for lost
 * datagrams. If there are many changes, pushes become fuller instead of more frequent.
 */
export class MemberBroadcast {
  readonly #deps: BroadcastDeps
  #timer: NodeJS.Timeout | undefined

  constructor(deps: BroadcastDeps) {
    this.#deps = deps
  }

  add(update: SwimUpdate, isUrgent: boolean): void {
    this.#deps.news.add(update, isUrgent)
    this.request()
  }

  /** Plans a push if there is anything urgent. */
  request(afterMs = collectMs): void {
    const { news, suspicions, health } = this.#deps
    if (!news.hasUrgent && !suspicions.hasNews) return
    this.#timer ??= setTimeout(() => this.#push(), afterMs * health.slowdown)
  }

  stop(): void {
    clearTimeout(this.#timer)
  }

  #push(): void {
    const { random, news, suspicions, budget, audience, sender } = this.#deps
    this.#timer = undefined
    const receivers = sample(random, audience(), fanout)
    const push = (take: () => readonly Buffer[]) => {
      if (!budget.take('news', receivers.length)) return false
      const messages = take()
      for (const to of receivers) sender.messages(to, messages)
      return true
    }
    const updates = () => news.takeUrgent(packetBytesMax - compoundHeaderBytes, receivers.length)
    // In their own datagram, because the first two releases drop datagrams with unknown messages.
    const confirmations = () =>
      suspicions.takeNews(confirmationsMax).map((one) => encodeSwimMessage(swimTypes.confirmation, one))
    const isSent = (!news.hasUrgent || push(updates)) && (!suspicions.hasNews || push(confirmations))
    this.request(isSent ? collectMs : pauseMs)
  }
}

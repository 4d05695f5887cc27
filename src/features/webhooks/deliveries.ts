import type { Logger } from 'pino'
import { deliveriesMax, pageEntriesMax } from '../../base/limits.ts'
import { nodeTime } from '../../base/node-time.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import { yieldEvery } from '../../base/pauses/yield-every.ts'
import { staggerMs } from '../../base/stagger-ms.ts'
import type { LogEntry } from '../../catalog/audit-log/log-entry.ts'
import { withScheduled } from '../../catalog/audit-log/scheduled-entries.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { summarizeEvents } from './chat.ts'
import type { DeliveryMarks } from './delivery-marks.ts'
import { buildEventBody, signMessage, type WebhookNotification } from './message.ts'
import { Outages } from './outages.ts'
import { pickChatBatch } from './pick-chat-batch.ts'
import { post, toTestResult } from './post.ts'
import { overlaps } from './webhook-scope.ts'
import type { Webhooks } from './webhooks.ts'
import {
  matchWebhookEvent,
  type StoredWebhook,
  type Webhook,
  type WebhookEvent,
  type WebhookTest,
  withoutSecrets,
} from './webhooks.ts'

/** Milliseconds until each retry, similar to the proposal of Standard Webhooks. */
const retryMs = [5_000, 30_000, 300_000, 1_800_000, 7_200_000, 18_000_000, 36_000_000, 54_000_000]
/** Milliseconds after which a message is dropped: 33 hours. */
const lifeMs = retryMs.reduce((sum, ms) => sum + ms, 0)
/**
 * Each further node waits longer by this time. The node before it needs about 10 s to claim the delivery on all nodes.
 */
const staggerStepMs = 30_000
const lookEveryMs = 1_000
/** The longest pause that a receiver can request. */
const pauseMsMax = 86_400_000
/** Status of a receiver that wants no more messages. */
const gone = 410
/** Statuses of proxies whose server does not respond. */
const unavailable: readonly number[] = [502, 503, 504]
/** Status of a receiver that is available, but gets too many messages. */
const tooMany = 429

export interface DeliveriesDeps {
  readonly hooks: Pick<Webhooks, 'list' | 'find' | 'disable'>
  readonly log: Pick<Catalog['log'], 'readDefinitions' | 'query'>
  readonly marks: DeliveryMarks
  /** Returns whether a change concerns a webhook's namespaces and environments. */
  readonly isInScope?: (webhook: Webhook, entry: LogEntry) => boolean
  /** Returns who a new proposal affects, and undefined for other entries. */
  readonly describeImpact?: (entry: LogEntry) => Steps<readonly string[] | undefined>
  /** The time of the restored backup, if any. A backup has no marks, so earlier messages count as delivered. */
  readonly backupWallMs?: () => number
  /**
   * Returns the place of this node among the live nodes. The node at 0 delivers; the next one takes over if it stops.
   */
  readonly rank: () => number
  readonly allowPrivate: boolean
  /** The address of the web page, for links in chats. */
  readonly pageUrl: string | null
  readonly logger: Logger
}

interface Delivery {
  readonly id: string
  readonly body: string
  readonly offeredMs: number
  tries: number
  dueMs: number
}

/**
 * Sends audit log entries to webhooks. Every node receives all entries, and one node delivers: the first by rank, or
 * the next one if that node stops. Delivery is at least once; the id of the entry identifies duplicates.
 */
export class Deliveries {
  readonly #deps: DeliveriesDeps
  /** Webhook -> entry -> delivery, in order of arrival. */
  readonly #waiting = new Map<string, Map<string, Delivery>>()
  /** Webhooks with a request in flight. Each gets one message at a time, so a slow receiver does not delay others. */
  readonly #working = new Set<string>()
  readonly #outages = new Outages()
  /** Receivers that requested a pause (RFC 9110, 10.2.3), by URL, with its end in wall clock ms. */
  readonly #pausedUntilMs = new Map<string, number>()
  /** Webhooks that lose messages, until none waits. The log names each once. */
  readonly #overflowing = new Set<string>()
  #isRunning = false
  #timer: NodeJS.Timeout | undefined
  readonly counters = { delivered: 0, failed: 0, dropped: 0 }

  constructor(deps: DeliveriesDeps) {
    this.#deps = deps
  }

  start(): void {
    this.#isRunning = true
    this.#wake()
  }

  /** Starts the timer, which runs only while there is something to send or to publish. */
  #wake(): void {
    if (this.#isRunning) this.#timer ??= setInterval(() => this.#deliverDue(), lookEveryMs).unref()
  }

  #deliverDue(): void {
    const { marks } = this.#deps
    marks.flush()
    for (const webhook of this.#waiting.keys()) {
      if (this.#working.has(webhook)) continue
      this.#working.add(webhook)
      void this.#work(webhook).finally(() => this.#working.delete(webhook))
    }
    if (this.#waiting.size > 0 || !marks.isFlushed) return
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  stop(): void {
    this.#isRunning = false
    clearInterval(this.#timer)
    for (const webhook of this.#working) this.#deps.marks.publishFinished(webhook)
    this.#deps.marks.flush(true)
  }

  get waiting(): number {
    let count = 0
    for (const queue of this.#waiting.values()) count += queue.size
    return count
  }

  /** Queues an entry for all webhooks that want it. Waits `restMs` for the marks of other nodes. */
  *offer(entry: LogEntry, restMs = 0, webhooks = this.#deps.hooks.list()): Steps {
    // All webhooks with the same event share a body.
    const bodies = new Map<WebhookEvent, string>()
    for (const webhook of webhooks) {
      const type = this.#findEvent(webhook, entry)
      if (type === undefined) continue
      const body = bodies.get(type) ?? (yield* this.#createBody(type, entry))
      bodies.set(type, body)
      this.tell(webhook, { id: entry.id, at: entry.at, body }, restMs)
    }
  }

  #findEvent(webhook: Webhook, entry: LogEntry): WebhookEvent | undefined {
    const type = matchWebhookEvent(webhook, entry)
    return type && (this.#deps.isInScope?.(webhook, entry) ?? true) ? type : undefined
  }

  *#createBody(type: WebhookEvent, entry: LogEntry): Steps<string> {
    const { log, describeImpact } = this.#deps
    return buildEventBody(
      type,
      entry,
      yield* log.readDefinitions(entry),
      describeImpact && (yield* describeImpact(entry)),
    )
  }

  /** True if a webhook wants this entry and no node has delivered it. */
  isUndelivered(entry: LogEntry): boolean {
    const { hooks, marks } = this.#deps
    return hooks
      .list()
      .some((webhook) => this.#findEvent(webhook, entry) !== undefined && !marks.isDone(webhook.id, entry.id))
  }

  /** Queues a message, unless it is older than the webhook or was delivered. */
  tell(webhook: Webhook, { id, at, body, scope }: WebhookNotification, restMs = 0): void {
    if (!overlaps(webhook, scope)) return
    if (at < webhook.createdAt || webhook.disabledAt !== undefined || this.#deps.marks.isDone(webhook.id, id)) return
    if (Date.parse(at) <= (this.#deps.backupWallMs?.() ?? 0)) return
    const offeredMs = nodeTime.wallMs()
    const dueMs = offeredMs + restMs + staggerMs(this.#deps.rank(), staggerStepMs)
    const queue = this.#waiting.get(webhook.id) ?? new Map<string, Delivery>()
    // A repeated message must not start its retries again.
    if (queue.has(id)) return
    this.#waiting.set(webhook.id, queue.set(id, { id, body, offeredMs, tries: 0, dueMs }))
    this.#wake()
    if (queue.size <= deliveriesMax) return
    const [oldest = ''] = queue.keys()
    queue.delete(oldest)
    this.counters.dropped++
    if (this.#overflowing.has(webhook.id)) return
    this.#overflowing.add(webhook.id)
    const fields = { hook: webhook.id, limit: deliveriesMax }
    this.#deps.logger.warn(fields, 'too many webhook deliveries wait, dropping the oldest')
  }

  async #work(id: string): Promise<void> {
    const { marks, hooks } = this.#deps
    const queue = this.#waiting.get(id) ?? new Map<string, Delivery>()
    const send = async (stored: StoredWebhook, deliveries: readonly Delivery[]) => {
      for (const finished of await this.#tell(stored, deliveries)) {
        marks.finish(id, finished.id)
        queue.delete(finished.id)
      }
    }
    const dueInChat: Delivery[] = []
    for (const [entryId, delivery] of queue) {
      const nowMs = nodeTime.wallMs()
      const isDue = delivery.dueMs <= nowMs && !this.#outages.holds(id, delivery.offeredMs, nowMs)
      if (!isDue && delivery.tries === 0) continue
      const stored = hooks.find(id)
      if (!stored || stored.hook.disabledAt !== undefined || (isDue && marks.isDone(id, entryId))) {
        queue.delete(entryId)
        continue
      }
      // Another node takes over between the retries, because it may reach the receiver.
      if (!isDue && this.#outages.isUnreachable(id)) continue
      // Renews the claim between retries and during a pause.
      if (!marks.claim(id)) return marks.publishFinished(id)
      if (!isDue || this.#isPaused(stored.hook.url)) continue
      if (stored.hook.format === 'event') await send(stored, [delivery])
      else dueInChat.push(delivery)
    }
    // A chat gets one message in each round.
    const chat = dueInChat.length > 0 && hooks.find(id)
    if (chat) await send(chat, pickChatBatch(dueInChat))
    marks.publishFinished(id)
    if (queue.size > 0) return
    this.#waiting.delete(id)
    this.#overflowing.delete(id)
    marks.settled(id)
  }

  /**
   * Sends one of the last messages again, also if it was delivered. Resolves with the response of the receiver, or
   * undefined if the audit log does not have the change.
   */
  async sendAgain(stored: StoredWebhook, id: string): Promise<WebhookTest | undefined> {
    const { allowPrivate, pageUrl, log, marks } = this.#deps
    const key = marks.recent(stored.hook.id).find((one) => one.id === id)?.key
    const { entries } = key === undefined ? { entries: [] } : log.query({ key, limit: pageEntriesMax })
    const entry = withScheduled(entries, nodeTime.wallMs(), true).find((one) => one.id === id)
    const type = entry && matchWebhookEvent(stored.hook, entry)
    if (!type) return undefined
    const body = await yieldEvery(this.#createBody(type, entry))
    const message = signMessage(stored, { entryId: id, body, pageUrl }, nodeTime.wallMs())
    const response = await post(message, allowPrivate).catch((error: Error) => error)
    const result = toTestResult(response)
    const { delivered } = result
    this.#wake()
    const said = response instanceof Error ? response.message : String(response.status)
    marks.attempted(stored.hook.id, {
      ...toListItem(id, body),
      at: instant(nodeTime.wallMs()),
      delivered,
      answer: said,
    })
    if (delivered) {
      marks.finish(stored.hook.id, id)
      marks.publishFinished(stored.hook.id)
      this.#recover(stored.hook.id)
    }
    marks.settled(stored.hook.id)
    return result
  }

  /** Sends what waits for a receiver that works again. Retries can be 15 hours away. */
  #recover(webhook: string): void {
    const nowMs = nodeTime.wallMs()
    if (!this.#outages.ended(webhook, nowMs)) return
    for (const delivery of this.#waiting.get(webhook)?.values() ?? []) {
      if (delivery.tries === 0) continue
      delivery.dueMs = Math.min(delivery.dueMs, nowMs)
      // The additional attempt must not shorten the time in which a message is retried.
      delivery.tries--
    }
  }

  #isPaused(url: string): boolean {
    if ((this.#pausedUntilMs.get(url) ?? 0) > nodeTime.wallMs()) return true
    this.#pausedUntilMs.delete(url)
    return false
  }

  /** Sends one message, which is a summary for several deliveries. Returns those that are received or dropped. */
  async #tell(stored: StoredWebhook, deliveries: readonly Delivery[]): Promise<readonly Delivery[]> {
    const { hooks, logger, allowPrivate, pageUrl, marks } = this.#deps
    const hook = stored.hook.id
    const { id, body: last } = deliveries.at(-1) as Delivery
    const body = deliveries.length === 1 ? last : summarizeEvents(deliveries.map((delivery) => delivery.body))
    const message = signMessage(stored, { entryId: id, body, pageUrl }, nodeTime.wallMs())
    const summary = toListItem(id, last)
    const result = await post(message, allowPrivate).catch((error: Error) => error)
    const [status, requestedMs] = result instanceof Error ? [0, 0] : [result.status, result.retryAfterMs]
    const pauseMs = Math.min(requestedMs, pauseMsMax)
    if (pauseMs > 0) this.#pausedUntilMs.set(message.url, nodeTime.wallMs() + pauseMs)
    if (status >= 200 && status < 300) {
      this.counters.delivered += deliveries.length
      this.#recover(hook)
      marks.attempted(hook, { ...summary, at: instant(nodeTime.wallMs()), delivered: true, answer: String(status) })
      return deliveries
    }
    this.counters.failed++
    if (status === gone) {
      const actor = { id: 'webhook', name: 'webhook receiver', from: new URL(message.url).hostname }
      await hooks
        .disable(hook, { actor, reason: `The receiver answered ${gone}` })
        .catch((error) => logger.warn({ err: error, hook }, 'failed to disable a webhook'))
    }
    const nowMs = nodeTime.wallMs()
    // A chat that limits its rate works, so an emergency must not wait for a later retry.
    const isLimited = status === tooMany && pauseMs > 0 && stored.hook.format !== 'event'
    const dropped: Delivery[] = []
    let waitMs: number | undefined
    for (const delivery of deliveries) {
      const isOver = status === gone || nowMs - delivery.offeredMs >= lifeMs
      const ownMs = isOver ? undefined : isLimited ? 0 : retryMs[delivery.tries++]
      if (ownMs === undefined) dropped.push(delivery)
      else {
        delivery.dueMs = nowMs + Math.max(ownMs, pauseMs)
        waitMs = Math.min(waitMs ?? Number.POSITIVE_INFINITY, delivery.dueMs - nowMs)
      }
    }
    const reason = result instanceof Error ? result.message : `answered ${status}`
    logger.warn({ hook, url: withoutSecrets(message.url), reason, againMs: waitMs }, 'webhook delivery failed')
    const nextAt = waitMs === undefined ? undefined : instant(nowMs + waitMs)
    const response = result instanceof Error ? result.message : String(status)
    marks.attempted(hook, { ...summary, at: instant(nowMs), delivered: false, answer: response, nextAt })
    const isAvailable = status === tooMany || (!(result instanceof Error) && !unavailable.includes(status))
    const nextMs = isAvailable ? undefined : nowMs + (waitMs ?? 0)
    this.#outages.failed(hook, nowMs, nextMs, result instanceof Error)
    this.counters.dropped += dropped.length
    return dropped
  }
}

/** Returns what the list of messages shows. */
function toListItem(id: string, body: string): { readonly id: string; readonly type: string; readonly key?: string } {
  const { type, data } = JSON.parse(body) as { type: string; data: { key?: string } }
  return { id, type, ...(data.key !== undefined && { key: data.key }) }
}

function instant(ms: number): string {
  return new Date(ms).toISOString()
}

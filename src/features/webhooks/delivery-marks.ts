import { isObject } from '../../base/is-object.ts'
import { deliveriesMax } from '../../base/limits.ts'
import type { RegisterChange } from '../../base/register.ts'
import { counterKey, parseCounterKey, type RunId } from '../../counters/counter-register.ts'
import { readJson, writeJson } from '../../counters/json-value.ts'
import { deliveryKind } from '../../counters/usage-collection.ts'
import { parseInstant } from '../../evaluation/compile/time/instant.ts'

/*
 * Registers of deliveries have the names `HOOK` (a node takes care of it), `HOOK.PAGE` (finished messages),
 * `HOOK.last` (the last attempt) and `HOOK.recent` (the last messages).
 */

/** Ids of messages in one register, which is published again with each further one. */
const pageSize = 512
/**
 * Pages that a run keeps for a webhook, before it overwrites the oldest. They hold as many messages as the queue of a
 * node, so a restart repeats none.
 */
const pagesMax = Math.ceil(deliveriesMax / pageSize) + 1
/** Half of an id is enough to distinguish messages. */
const idDigits = 16
/** A node that takes care of a webhook confirms it within this time. Otherwise, another node takes over. */
const busyMs = 60_000
/** Interval for publishing finished messages, of which an import can have 100,000. */
const publishEveryMs = 1_000
/**
 * Published registers per second, in addition to claims, and after a pause. Gossip carries about 16 counters per
 * second. If claims waited behind others for a minute, another node would deliver the same messages.
 */
const publishedPerSecond = 8
const publishedAtOnceMax = 32
const lastPage = 'last'
const recentPage = 'recent'
/** Maximum messages in the list of a webhook. */
const recentMax = 20

/** The last attempt to deliver a message of a webhook, by any node. */
export interface LastDelivery {
  /** RFC 3339. */
  readonly at: string
  readonly delivered: boolean
  /** The status of the response, or the reason why there was none. */
  readonly answer: string
  /** The time of the next attempt. Missing if there is none. */
  readonly nextAt?: string | undefined
}

/** The last attempt to deliver one message. */
export interface Delivery extends LastDelivery {
  /** The id of the message (`webhook-id` without `msg_`). */
  readonly id: string
  /** Such as `flag.changed`. */
  readonly type: string
  /** The changed flag, segment or other resource. */
  readonly key?: string | undefined
}

export interface DeliveryMarksDeps {
  readonly run: RunId
  /** Publishes registers to the other nodes. */
  readonly publish: (changes: readonly RegisterChange[]) => void
  readonly monotonicMs: () => number
}

/**
 * Shares delivery state between nodes, so that one node at a time handles each webhook and another takes over after a
 * crash.
 */
export class DeliveryMarks {
  readonly #deps: DeliveryMarksDeps
  #run: RunId
  /** Maps webhooks to registers, and these to the ids of finished messages. */
  readonly #done = new Map<string, Map<string, Set<string>>>()
  /** Maps webhooks to the last time at which another node confirmed that it delivers. */
  readonly #heardMs = new Map<string, number>()
  /** Maps webhooks to the time at which this node confirmed that it delivers. */
  readonly #saidMs = new Map<string, number>()
  /** Maps webhooks to the number of messages that this run has finished. */
  readonly #counts = new Map<string, number>()
  /** Maps webhooks to the pages with finished messages that other nodes do not know yet. */
  readonly #unpublishedPages = new Map<string, { readonly keys: Set<string>; readonly sinceMs: number }>()
  #beats = 0
  /** Maps webhooks to the last attempt of any node. */
  readonly #last = new Map<string, LastDelivery>()
  /** Maps webhooks to the last messages of each run, newest first. */
  readonly #recent = new Map<string, Map<RunId, readonly Delivery[]>>()
  /** Webhooks whose last messages other nodes do not know yet. */
  readonly #unpublished = new Set<string>()

  /** Registers that wait for `publishedPerSecond`, the oldest first. */
  readonly #outbox = new Map<string, Uint8Array>()
  #room = publishedAtOnceMax
  #roomAtMs: number

  constructor(deps: DeliveryMarksDeps) {
    this.#deps = deps
    this.#run = deps.run
    this.#roomAtMs = deps.monotonicMs()
  }

  get isFlushed(): boolean {
    return this.#outbox.size === 0
  }

  /** Publishes what waits, as far as the limit permits. Call it each second, and with `all` at the end. */
  flush(all = false): void {
    const nowMs = this.#deps.monotonicMs()
    const added = ((nowMs - this.#roomAtMs) / 1_000) * publishedPerSecond
    this.#room = Math.min(publishedAtOnceMax, this.#room + added)
    this.#roomAtMs = nowMs
    const changes = Array.from(this.#outbox, ([key, value]) => ({ key, value }))
    const sent = all ? changes : changes.slice(0, Math.floor(this.#room))
    if (sent.length === 0) return
    this.#room = Math.max(0, this.#room - sent.length)
    for (const { key } of sent) this.#outbox.delete(key)
    this.#deps.publish(sent)
  }

  #publish(key: string, value: Uint8Array): void {
    this.#outbox.set(key, value)
    this.flush()
  }

  /** Takes a register from a peer or from the disk. Ignores other kinds. */
  take(key: string, value: Uint8Array | null): void {
    const { kind, run, name } = parseCounterKey(key)
    if (kind !== deliveryKind) return
    const [webhook = '', page] = name.split('.')
    if (value === null && page === recentPage) this.#recent.get(webhook)?.delete(run)
    else if (value === null) this.#done.get(webhook)?.delete(key)
    if (value === null || run === this.#run) return
    if (page === lastPage) this.#noteLast(webhook, readJson(value))
    else if (page === recentPage) this.#getRecent(webhook).set(run, parseDeliveries(readJson(value)))
    else if (page === undefined) this.#heardMs.set(webhook, this.#deps.monotonicMs())
    else this.#getPages(webhook).set(key, new Set(readIds(value)))
  }

  /** Publishes in another run from now on. The messages of the earlier one stay finished. */
  changeRun(run: RunId): void {
    for (const recent of this.#recent.values()) recent.set(run, recent.get(this.#run) ?? [])
    this.#run = run
    this.#counts.clear()
    this.#unpublishedPages.clear()
    this.#outbox.clear()
  }

  isDone(webhook: string, message: string): boolean {
    const id = message.slice(0, idDigits)
    for (const ids of this.#getPages(webhook).values()) if (ids.has(id)) return true
    return false
  }

  /** Marks a message as delivered or dropped. Other nodes learn it within a second, or from `publishFinished`. */
  finish(webhook: string, message: string): void {
    const count = this.#counts.get(webhook) ?? 0
    this.#counts.set(webhook, count + 1)
    const page = Math.floor(count / pageSize) % pagesMax
    const key = this.#toCounterKey(`${webhook}.${page}`)
    const ids = (count % pageSize > 0 && this.#getPages(webhook).get(key)) || new Set<string>()
    this.#getPages(webhook).set(key, ids.add(message.slice(0, idDigits)))
    const unpublished = this.#unpublishedPages.get(webhook) ?? { keys: new Set(), sinceMs: this.#deps.monotonicMs() }
    this.#unpublishedPages.set(webhook, unpublished)
    unpublished.keys.add(key)
    if (this.#deps.monotonicMs() - unpublished.sinceMs >= publishEveryMs) this.publishFinished(webhook)
  }

  /** Publishes which messages are finished. Call it after the last of several. */
  publishFinished(webhook: string): void {
    const pages = this.#getPages(webhook)
    const keys = [...(this.#unpublishedPages.get(webhook)?.keys ?? [])]
    this.#unpublishedPages.delete(webhook)
    for (const key of keys) this.#publish(key, writeJson([...(pages.get(key) ?? [])]))
  }

  /** Records an attempt. Other nodes learn of each failure, and of a success after a failure or a minute. */
  attempted(webhook: string, delivery: Delivery): void {
    const { id, type: _t, key: _k, ...attempt } = delivery
    const before = this.#last.get(webhook)
    this.#last.set(webhook, attempt)
    const recent = this.#getRecent(webhook)
    const others = (recent.get(this.#run) ?? []).filter((one) => one.id !== id)
    recent.set(this.#run, [delivery, ...others].slice(0, recentMax))
    this.#unpublished.add(webhook)
    const isKnown = before?.delivered && attempt.delivered && msBetween(before, attempt) < busyMs
    if (isKnown) return
    this.#publish(this.#toCounterKey(`${webhook}.${lastPage}`), writeJson(attempt))
    this.settled(webhook)
  }

  /** Publishes the last messages to the other nodes. Call it when no message waits. */
  settled(webhook: string): void {
    if (!this.#unpublished.delete(webhook)) return
    this.#publish(this.#toCounterKey(`${webhook}.${recentPage}`), writeJson(this.#getRecent(webhook).get(this.#run)))
  }

  /** Returns the last messages of a webhook by all nodes, each with its last attempt, newest first. */
  recent(webhook: string): readonly Delivery[] {
    const all = [...this.#getRecent(webhook).values()].flat().sort((a, b) => b.at.localeCompare(a.at))
    const seen = new Set<string>()
    return all.filter(({ id }) => !seen.has(id) && seen.add(id)).slice(0, recentMax)
  }

  /** Returns the last attempt of any node, or undefined without one in the last 35 days. */
  lastAttempt(webhook: string): LastDelivery | undefined {
    return this.#last.get(webhook)
  }

  /** Returns false while another node takes care of the webhook. Otherwise, this node does, and informs the others. */
  claim(webhook: string): boolean {
    const nowMs = this.#deps.monotonicMs()
    const saidMs = this.#saidMs.get(webhook) ?? Number.NEGATIVE_INFINITY
    const heardMs = this.#heardMs.get(webhook) ?? Number.NEGATIVE_INFINITY
    // Two nodes can start at the same time, for example in a partition. Both continue, and learn which messages the
    // other one has finished.
    if (nowMs - saidMs > busyMs && nowMs - heardMs <= busyMs) return false
    if (nowMs - saidMs > busyMs / 3) {
      this.#saidMs.set(webhook, nowMs)
      this.#deps.publish([{ key: this.#toCounterKey(webhook), value: writeJson(++this.#beats) }])
    }
    return true
  }

  #noteLast(webhook: string, value: unknown): void {
    const attempt = value as LastDelivery | undefined
    if (typeof attempt?.at === 'string' && attempt.at > (this.#last.get(webhook)?.at ?? ''))
      this.#last.set(webhook, attempt)
  }

  #getRecent(webhook: string): Map<RunId, readonly Delivery[]> {
    const held = this.#recent.get(webhook) ?? new Map<RunId, readonly Delivery[]>()
    this.#recent.set(webhook, held)
    return held
  }

  #getPages(webhook: string): Map<string, Set<string>> {
    const held = this.#done.get(webhook) ?? new Map<string, Set<string>>()
    this.#done.set(webhook, held)
    return held
  }

  #toCounterKey(name: string): string {
    return counterKey({ kind: deliveryKind, run: this.#run, name })
  }
}

function msBetween(before: LastDelivery, after: LastDelivery): number {
  return (parseInstant(after.at) ?? 0) - (parseInstant(before.at) ?? 0)
}

function parseDeliveries(value: unknown): readonly Delivery[] {
  const isDelivery = (one: unknown) =>
    isObject(one) && [one.id, one.type, one.at].every((text) => typeof text === 'string')
  return Array.isArray(value) ? (value.filter(isDelivery) as Delivery[]) : []
}

function readIds(value: Uint8Array | null): string[] {
  const ids = readJson(value)
  return Array.isArray(ids) ? ids : []
}

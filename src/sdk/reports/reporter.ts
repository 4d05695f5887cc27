import { isHidden, onVisibility } from '../../base/hidden-tab.ts'
import type { Evaluation, EvaluationContext } from '../../evaluation/model/model.ts'
import { pause } from '../connection/idle-timeout.ts'
import type { NodeApi } from '../connection/node-api.ts'
import { unrefTimer } from '../connection/release-process.ts'
import { FlagsClientError } from '../errors.ts'
import { EventQueue, type TrackedEvent } from './event-queue.ts'
import type { ExposureQueue } from './exposure-queue.ts'
import { Outbox, type Report } from './outbox.ts'
import type { UsageTally } from './usage-tally.ts'

/** Maximum counts in one report, about 100 KB. */
const countsMax = 1_000
/** Maximum milliseconds that closing waits for the confirmation of a report. */
const lastReportMs = 2_000

export interface ReporterDeps {
  readonly api: NodeApi
  /** Counts evaluations. Without it, the reports contain only events. */
  readonly usage?: UsageTally | undefined
  /** Milliseconds between reports. */
  readonly everyMs: number
  /** Returns the node that responded last, or undefined. */
  readonly node: () => string | undefined
  /** Calls `send` for one node after the other, until it succeeds. Rejects with FlagsClientError. */
  readonly atAnyNode: (send: (node: string) => Promise<void>) => Promise<void>
  /** Receives failures that lose data. */
  readonly onFailure: (failure: FlagsClientError) => void
  /** Receives the first of consecutive failures after which the client retries. */
  readonly onDelay: (failure: FlagsClientError) => void
  /** Called after each attempt to send reports. */
  readonly onAttempt: () => void
}

/**
 * Reports local evaluations and tracked events to the nodes at intervals. A failed report does not affect evaluations.
 */
export class Reporter {
  readonly #deps: ReporterDeps
  readonly usage: UsageTally | undefined
  /** Does not use `crypto`, which React Native lacks. */
  readonly #client = Math.random().toString(36)
  /** Number of the last report. Nodes count a repeated one only once. */
  #sequence = 0
  #countedSince = new Date()
  readonly #events: EventQueue
  /** The same queue, if the client evaluates itself. */
  readonly #exposures: ExposureQueue | undefined
  /** For counts and for events. */
  readonly outboxes: readonly Outbox[]
  /** Confirmed reports. */
  #confirmed = 0
  #isEarly = false
  #timer: ReturnType<typeof setTimeout> | undefined
  #sending: Promise<unknown> = Promise.resolve()
  readonly #forget: () => void

  constructor(deps: ReporterDeps) {
    this.#deps = deps
    this.usage = deps.usage
    const { onFailure, onDelay } = deps
    const onDropped = (count: number) =>
      onFailure(new FlagsClientError('DROPPED', `The client dropped ${count} events.`))
    this.#exposures = deps.usage?.createQueue(onDropped)
    this.#events = this.#exposures ?? new EventQueue(onDropped)
    const onDone = () => void this.#confirmed++
    this.outboxes = [
      new Outbox('/usage', { next: () => this.#counted(), onDone, onDelay, onRejected: onFailure }),
      new Outbox('/track', { next: () => this.#tracked(), onDone, onDelay, onRejected: onFailure }),
    ]
    // The user may leave the page next, and most visits are shorter than the interval.
    this.#forget = onVisibility(() => {
      if (isHidden()) void this.#send(deps.api)
    })
    this.#wait()
  }

  /** Resolves once a node has received all reports, or with the failure. They are then sent later. */
  flush(api: NodeApi): Promise<FlagsClientError | undefined> {
    return this.#send(api)
  }

  /** True if a node has not confirmed a report. */
  get isWaiting(): boolean {
    return this.outboxes.some(({ reports }) => reports.length > 0)
  }

  track(event: TrackedEvent): void {
    if (this.#events.add(event)) this.#sendEarly()
  }

  /**
   * Counts an evaluation. If a rollout served a variation that is part of a comparison, also reports the subject,
   * before its later events. `subject` identifies it for the rollouts of the flag. It is missing without a comparison.
   */
  evaluated(
    flag: string,
    evaluation: Pick<Evaluation, 'variation' | 'reason'>,
    context: EvaluationContext,
    subject: string | false | undefined,
  ): void {
    this.usage?.add(flag, evaluation)
    const { variation, reason } = evaluation
    if (!subject || reason !== 'SPLIT' || variation === undefined) return
    if (!this.usage?.exposures.add(`${flag} ${variation} ${subject}`)) return
    if (this.#exposures?.expose({ flag, variation }, context)) this.#sendEarly()
  }

  /** Sends the remaining reports while a node confirms them. The next start can send `savedMax` of each kind. */
  async close(savedMax: number): Promise<void> {
    clearTimeout(this.#timer)
    this.#forget()
    const sent = this.#send(this.#deps.api)
    let confirmed: number
    do confirmed = this.#confirmed
    while (!(await Promise.race([sent.then(() => true), pause(lastReportMs)])) && confirmed < this.#confirmed)
    for (const outbox of this.outboxes) outbox.fill(savedMax)
    if ((this.isWaiting && !savedMax) || !this.#events.isEmpty)
      this.#deps.onFailure(new FlagsClientError('DROPPED', 'The client dropped its last reports.'))
  }

  /** Sends a full report before its time. */
  #sendEarly(): void {
    if (this.#isEarly) return
    this.#isEarly = true
    void this.#send().then(() => {
      this.#isEarly = false
    })
  }

  /** Waits for a random time between half and all of the interval, to spread the clients. */
  #wait(): void {
    const { everyMs } = this.#deps
    const send = () => this.#send().then(() => this.#wait())
    this.#timer = unrefTimer(setTimeout(send, everyMs * (0.5 + Math.random() / 2)))
  }

  /** Sends reports in sequence. With an `urgent` API, it tries all nodes without delay. Resolves with the failure. */
  #send(urgent?: NodeApi): Promise<FlagsClientError | undefined> {
    const { api, everyMs, node, atAnyNode } = this.#deps
    const sendTo = async (to: string | undefined) => {
      if (to === undefined) {
        for (const outbox of this.outboxes) outbox.fill(1)
        return
      }
      const options = { everyMs, isUrgent: urgent !== undefined }
      const failures = await Promise.all(this.outboxes.map((outbox) => outbox.send(urgent ?? api, to, options)))
      for (const failure of failures) if (failure) throw failure
    }
    const sent = this.#sending
      .then(() => (urgent ? atAnyNode(sendTo) : sendTo(node())))
      .then(
        () => undefined,
        (failure: FlagsClientError) => failure,
      )
    this.#sending = sent
    void sent.then(this.#deps.onAttempt)
    return sent
  }

  /**
   * Returns the name of this process. Functions and virtual machines can start from one snapshot of its memory. Nodes
   * would ignore the reports of all but one as repeated. So the name contains the tenth of a second at which the
   * monotonic clock was zero, which differs between them.
   */
  #name(): string {
    return this.#client + Math.round((Date.now() - performance.now()) / 100)
  }

  #counted(): object | undefined {
    const from = this.#countedSince
    const to = new Date()
    const counts = this.usage?.drain(countsMax) ?? []
    if (this.usage?.isEmpty) this.#countedSince = to
    if (counts.length === 0) return undefined
    return { client: this.#name(), sequence: ++this.#sequence, counts: counts.map((one) => ({ ...one, from, to })) }
  }

  #tracked(): Report | undefined {
    const events = this.#events.take()
    return events && `{"batch":"${this.#name()}-${++this.#sequence}","events":${events.text}}`
  }
}

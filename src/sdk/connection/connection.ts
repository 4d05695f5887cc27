import type { Assignments } from '../assignments.ts'
import { FlagsClientError, toClientError } from '../errors.ts'
import { Listeners } from '../listeners.ts'
import type { Settings } from '../options.ts'
import type { ClientEvents, ClientStatus } from '../reports/client-events.ts'
import { Reporter } from '../reports/reporter.ts'
import type { UsageTally } from '../reports/usage-tally.ts'
import type { CacheKeeper, SavedContent } from '../ruleset/cache-keeper.ts'
import type { withStoredAssignments } from '../with-stored-assignments.ts'
import { type Content, Follower, type NodeState } from './follower.ts'
import { NodeApi, type NodeRequest } from './node-api.ts'
import { NodeClock } from './node-clock.ts'
import { Plan } from './plan.ts'
import { openClients, saysGoodbye, unrefTimer } from './release-process.ts'

/** Maximum milliseconds between signs of life from a healthy node. Streams contain a comment every 15 s. */
const heardEveryMs = 40_000
/** Maximum milliseconds by which a goodbye delays `close`. */
const goodbyeMs = 1_000

/** Keeps a client's flags in sync with the nodes and reports its status. Subclasses hold the flags. */
export abstract class Connection implements Content {
  position: string | undefined
  readonly listeners = new Listeners<ClientEvents>()
  /** Sends evaluations and events to the nodes. undefined if disabled. */
  readonly reporter: Reporter | undefined
  /** Milliseconds since 1970 at which the content was last known to be current. */
  protected freshAtMs: number | undefined
  protected readonly closing = new AbortController()
  /** Separate, so that the last report can be sent while the client closes. */
  readonly #reporting = new AbortController()
  readonly #settings: Settings
  readonly #id = Math.random().toString(36)
  readonly #clock = new NodeClock()
  #state: ClientStatus['state'] = 'starting'
  #node: string | undefined
  #error: FlagsClientError | undefined
  /** The warning of the last response, or about the bootstrap. */
  protected warning: FlagsClientError | undefined
  protected assignments: Assignments | undefined
  /** Loaded together with the storages. */
  protected withStoredAssignments: typeof withStoredAssignments | undefined
  #failures = 0
  #staleTimer: ReturnType<typeof setTimeout> | undefined
  readonly #plan: Plan
  readonly #follower: Follower
  #closed: Promise<void> | undefined
  #settle: () => void = () => undefined
  protected cache: CacheKeeper | undefined

  /** `usage` counts evaluations. Without it, the reports contain only events. */
  constructor(settings: Settings, usage?: UsageTally) {
    this.#settings = settings
    const { urls, pollMs, reportMs } = settings
    const { signal } = this.closing
    this.#plan = new Plan({ nodes: urls, pollMs, random: Math.random })
    this.#follower = new Follower({
      api: this.#apiUntil(signal),
      plan: this.#plan,
      signal,
      content: this,
      onAlive: (node, state) => this.#alive(node, state),
      onLost: (failure) => this.#lost(failure),
    })
    if (urls.length === 0 || reportMs <= 0) return
    const api = this.#apiUntil(this.#reporting.signal)
    this.reporter = new Reporter({
      api,
      usage,
      everyMs: reportMs,
      node: () => this.#node,
      atAnyNode: (send) => this.#atAnyNode(send),
      onFailure: (failure) => this.fail(failure),
      // During an outage, the follower has already reported the cause.
      onDelay: (failure) => this.#error || this.#report('error', failure),
      onAttempt: () => this.cache?.reported(),
    })
  }

  abstract readonly namespace: string
  abstract readonly environment: string
  /** The version of the content. undefined if there is none or it is unknown. */
  protected abstract readonly root: string | undefined
  /** True if there is content. */
  abstract readonly hasRuleset: boolean
  abstract readonly subject: string
  abstract request(kind: 'poll' | 'stream'): NodeRequest
  abstract prepare(text: string): Promise<() => void>

  /** Returns the content for the cache. undefined if no node has sent any. */
  protected abstract content(): SavedContent | undefined

  /** Opens the storages of the application, and passes the content that an earlier process has saved to `use`. */
  protected async restore(use: (saved: SavedContent) => unknown): Promise<void> {
    const { cache, assignments } = this.#settings
    if (!cache && !assignments) return
    const onFailure = (issue: unknown) => this.fail(new FlagsClientError('CACHE', `Cannot use the ${issue}`))
    try {
      const { openStorages } = await import('../storages.ts')
      const content = () => this.content()
      const onWarning = (message: string) => this.warn(new FlagsClientError('WARNING', message))
      const onDropped = (message: string) => this.fail(new FlagsClientError('DROPPED', message))
      const deps = { reporter: this.reporter, content, onFailure, onWarning, onDropped, use }
      Object.assign(this, await openStorages(this.#settings, this, deps))
    } catch (error) {
      onFailure(`options: ${error}`)
    }
  }

  get status(): ClientStatus {
    const ageMs = this.freshAtMs === undefined ? undefined : Math.max(0, Date.now() - this.freshAtMs)
    const state = this.#isOverdue(ageMs) ? 'stale' : this.#state
    const error = this.#error ?? this.reporter?.outboxes.find(({ failure }) => failure)?.failure
    return { state, root: this.root, node: this.#node, ageMs, error, warning: this.warning ?? this.listeners.failure }
  }

  /**
   * True if no node has responded for too long. Does not rely on timers, because some platforms stop them between
   * requests.
   */
  #isOverdue(ageMs = 0): boolean {
    const { urls, pollMs, staleAfterMs } = this.#settings
    return this.#state === 'ready' && urls.length > 0 && ageMs > Math.max(heardEveryMs, 2 * pollMs) + staleAfterMs
  }

  /** Returns the time for schedules. */
  nowMs(): number {
    return this.#clock.now()
  }

  /** Resolves once a node has responded, or none is likely to respond soon. Never rejects. */
  async start(): Promise<void> {
    if (this.#settings.urls.length === 0) return this.#becomeReady()
    const settled = new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, this.#settings.timeoutMs)
      this.#settle = () => {
        clearTimeout(timer)
        resolve()
      }
    })
    if (this.#settings.serverless) void this.refresh().then(this.#settle)
    else void this.#follower.run()
    openClients.add(this)
    await settled
    if (this.#state === 'starting' && this.hasRuleset) this.#becomeStale()
    // Sends what an earlier process has saved.
    if (this.reporter?.isWaiting) void this.flush().catch(() => undefined)
  }

  async refresh(): Promise<void> {
    const { serverless } = this.#settings
    try {
      await this.#atAnyNode(async (node) => {
        const { state } = await this.#follower.poll(node, this.#apiOfRequest())
        if (serverless && state !== 'ready') this.#plan.rest(node, Date.now())
      })
    } catch (error) {
      if (!serverless) throw error
      this.fail(error as FlagsClientError)
      this.#becomeStale()
    }
  }

  async flush(): Promise<void> {
    const failure = await this.reporter?.flush(this.#apiOfRequest())
    if (failure && !this.#settings.serverless) throw failure
    if (failure) this.fail(failure)
  }

  /** Tries one node after the other. Rejects with the FlagsClientError of the last one. */
  async #atAnyNode(send: (node: string) => Promise<void>): Promise<void> {
    const nodes = this.#plan.inOrder(this.#node, Date.now())
    let failure: FlagsClientError | undefined
    // The caller of a function waits. A single URL gets several attempts, because it can be that of a load balancer.
    for (const node of this.#settings.serverless ? [...nodes, ...nodes, ...nodes].slice(0, 3) : nodes) {
      try {
        return await send(node)
      } catch (error) {
        failure = toClientError(error, `Cannot use ${node}`)
        if (failure.code === 'REFUSED') break
        this.#plan.rest(node, Date.now())
      }
    }
    if (failure) throw failure
  }

  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async #close(): Promise<void> {
    openClients.delete(this)
    this.#state = 'closed'
    this.closing.abort()
    clearTimeout(this.#staleTimer)
    this.#settle()
    const report = async (savedMax = 0) => this.reporter?.close(savedMax)
    await Promise.all([this.cache?.close(report) ?? report(), this.#sayGoodbye()])
    this.#reporting.abort()
  }

  /** Tells receipts to stop waiting for this client. If it fails, they stop after a timeout. */
  async #sayGoodbye(): Promise<void> {
    if (!saysGoodbye || !this.#node || this.#settings.serverless) return
    const sent = this.#apiUntil(this.#reporting.signal).confirm(this.#node, `{"confirm":"goodbye:${this.#id}"}`)
    let timer: ReturnType<typeof setTimeout> | undefined
    await new Promise((resolve) => {
      // The timer also keeps the process alive, which requests to `/stream` do not.
      timer = setTimeout(resolve, goodbyeMs)
      sent.then(resolve, resolve)
    })
    clearTimeout(timer)
  }

  /** On edge platforms, a request cannot use the signals of another request. */
  #apiOfRequest(): NodeApi {
    return this.#apiUntil(new AbortController().signal)
  }

  #apiUntil(signal: AbortSignal): NodeApi {
    return new NodeApi({ ...this.#settings, id: this.#id, clock: this.#clock, signal })
  }

  #alive(node: string, { state, warning }: NodeState): void {
    this.warn(warning ? new FlagsClientError('WARNING', `The node warns: ${warning}.`) : undefined)
    this.#node = node
    this.freshAtMs = Date.now()
    this.cache?.confirmed()
    this.#failures = 0
    this.#error = undefined
    clearTimeout(this.#staleTimer)
    this.#staleTimer = undefined
    if (state !== 'ready') {
      this.#becomeStale()
      this.#settle()
    } else if (this.#state !== 'ready') this.#becomeReady()
  }

  #lost(failure: FlagsClientError | undefined): void {
    if (this.#state === 'closed') return
    if (failure) this.fail(failure)
    this.#staleTimer ??= unrefTimer(setTimeout(() => this.#becomeStale(), this.#settings.staleAfterMs))
    this.#failures++
    const hopeless = failure?.code === 'REFUSED' || (this.hasRuleset && this.#failures >= this.#settings.urls.length)
    if (hopeless) this.#settle()
  }

  /**
   * Reports a failure that does not affect evaluations, once until it is resolved. Without a listener, it would be
   * invisible: all users get the fallbacks. A program can add its listener only after `connect`.
   */
  protected fail(failure: FlagsClientError): void {
    const isKnown = this.#error?.code === failure.code
    this.#error = failure
    if (!isKnown) this.#report('error', failure)
  }

  /** Reports a probable mistake with which the results can be right, once until it is resolved. */
  protected warn(warning: FlagsClientError | undefined): void {
    const isKnown = this.warning?.message === warning?.message
    this.warning = warning
    if (warning && !isKnown) this.#report('warning', warning)
  }

  #report(event: 'error' | 'warning', problem: FlagsClientError): void {
    this.listeners.emit(event, problem)
    setTimeout(() => this.listeners.has(event) || console.warn(problem.message))
  }

  #becomeReady(): void {
    if (this.#state === 'closed') return
    this.#state = 'ready'
    this.#settle()
    this.listeners.emit('ready')
  }

  #becomeStale(): void {
    if (!this.hasRuleset || this.#state === 'stale' || this.#state === 'closed') return
    this.#state = 'stale'
    this.listeners.emit('stale')
  }
}

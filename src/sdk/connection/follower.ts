import { isHidden } from '../../base/hidden-tab.ts'
import { isObject } from '../../base/is-object.ts'
import { type FlagsClientError, toClientError } from '../errors.ts'
import { pause } from './idle-timeout.ts'
import type { NodeApi, NodeRequest } from './node-api.ts'
import type { Outcome, Plan, Step } from './plan.ts'
import { StreamPosition } from './stream-position.ts'

/** The header that names the nodes in other regions. */
const distantNodes = 'flags-distant-nodes'

/** Milliseconds to block a stream after an oversized event. */
const tooLargeMs = 5 * 60_000
/** Average milliseconds between checks while the node is isolated, or the client is ahead of it or behind it. */
const recheckMs = 5_000
/** Nodes that one check asks whether they are isolated. */
const probedMax = 3

export interface FollowerDeps {
  readonly api: NodeApi
  readonly plan: Plan
  /** Aborted when the client closes. */
  readonly signal: AbortSignal
  /** Returns the version of the current ruleset, or undefined if there is none. */
  readonly root: () => string | undefined
  /** Selects the content of the events in the stream. */
  readonly streamed: NodeRequest['query']
  /** Loads changes from a node. Returns the headers of its response. */
  readonly load: (api: NodeApi, node: string) => Promise<Headers>
  /** True while the client has versions that its node lacks. */
  readonly isAhead: () => boolean
  /** Called for each change that the stream announces. */
  readonly onChange: (change: Readonly<Record<string, unknown>>) => void
  /** Applies the changes that an event contains. Returns false if it does not contain them. */
  readonly apply: (change: Readonly<Record<string, unknown>>) => Promise<boolean>
  /** Called when a node responds and the client has its current ruleset. */
  readonly onAlive: (node: string, isIsolated: boolean) => void
  /** Called when no node responds. `failure` is set unless a stream only ended. */
  readonly onLost: (failure?: FlagsClientError) => void
}

/** Runs the steps of the plan in sequence until the client closes. */
export class Follower {
  readonly #deps: FollowerDeps
  /** The node that responded last. */
  #node = ''
  #isIsolated = false
  #isRechecking = false
  readonly #position = new StreamPosition()
  /** The loads in progress. */
  readonly #loads = new Set<Promise<Headers>>()
  /** Ends the open stream. undefined without one. */
  #endStream: (() => void) | undefined

  constructor(deps: FollowerDeps) {
    this.#deps = deps
  }

  async run(): Promise<void> {
    const { plan, signal } = this.#deps
    let step = plan.start(Date.now())
    while (!signal.aborted) step = plan.next(await this.#do(step), Date.now())
  }

  /**
   * Requests changes, first from the node that responded last, then from the others. Rejects with FlagsClientError if
   * none responds.
   */
  async refresh(last: string | undefined, api: NodeApi): Promise<void> {
    let failure: FlagsClientError | undefined
    for (const node of new Set([last, ...this.#deps.plan.nodes])) {
      if (!node) continue
      try {
        return await this.#load(node, api)
      } catch (error) {
        failure = toClientError(error, `Cannot use the ruleset of ${node}`)
      }
    }
    if (failure) throw failure
  }

  async #do(step: Step): Promise<Outcome> {
    if (step.do === 'wait') {
      await pause(step.ms, this.#deps.signal)
      return { what: 'waited' }
    }
    try {
      if (step.do === 'follow' && !isHidden()) return await this.#follow(step.node)
      await this.#load(step.node)
      return { what: step.do === 'follow' ? 'hidden' : 'loaded' }
    } catch (error) {
      return this.#failed(toClientError(error, `Cannot use the ruleset of ${step.node}`))
    }
  }

  #failed(failure: FlagsClientError): Outcome {
    if (!this.#deps.signal.aborted) this.#deps.onLost(failure)
    if (failure.code === 'REFUSED') return { what: 'refused' }
    return isUnreadable(failure) ? { what: 'unreadable' } : { what: 'failed', retryAfterMs: failure.retryAfterMs }
  }

  async #load(node: string, api = this.#deps.api): Promise<void> {
    const { plan, load, root } = this.#deps
    const loading = load(api, node)
    this.#loads.add(loading)
    const headers = await loading.finally(() => this.#loads.delete(loading))
    // An evaluation with the status 304 can have another root than the last one.
    this.#position.loaded(headers.get('flags-version') ?? root(), headers)
    plan.learn(api.nodesIn(headers), api.nodesIn(headers, distantNodes))
    // Behind a load balancer, the stream can come from another node than this response.
    this.#isIsolated = headers.has('flags-stale') || (this.#isIsolated && this.#endStream !== undefined)
    this.#alive(node)
  }

  #alive(node: string): void {
    this.#node = node
    this.#deps.onAlive(node, this.#isIsolated)
    if (!this.#isRechecking) void this.#recheck()
  }

  /**
   * Looks for a node that is not isolated, and loads again until the client and its node agree. The client follows its
   * node in the meantime, because all others may have failed.
   */
  async #recheck(): Promise<void> {
    const { signal, isAhead } = this.#deps
    const isDue = () => (this.#isIsolated || isAhead() || this.#position.isBehind) && !signal.aborted
    this.#isRechecking = true
    for (let waitMs = recheckMs / 10; isDue(); waitMs = recheckMs) {
      await pause(waitMs * (0.5 + Math.random()), signal)
      if (!isDue()) break
      // The steps of the plan report failures.
      await (this.#isIsolated ? this.#leaveIsolated() : this.#load(this.#node)).catch(() => undefined)
    }
    this.#isRechecking = false
  }

  /** Rejects if all nodes that it asks are isolated or silent. */
  async #leaveIsolated(): Promise<void> {
    const { api, plan } = this.#deps
    const { nodes } = plan
    const from = Math.floor(Math.random() * nodes.length)
    const probed = new Set([...nodes, ...nodes].slice(from, from + probedMax))
    const node = await Promise.any(
      [...probed].map((one) =>
        // An empty confirmation is the smallest request that every client may send.
        api.ask(one, { path: '/stream', body: { confirm: '' } }, async ({ ok, headers }) =>
          ok && !headers.has('flags-stale') ? one : Promise.reject(),
        ),
      ),
    )
    plan.prefer(node)
    this.#endStream?.()
    this.#endStream = undefined
    await this.#load(node)
  }

  async #follow(node: string): Promise<Outcome> {
    const { api, plan, root, streamed } = this.#deps
    let aliveSinceMs: number | undefined
    const signs = {
      onAlive: () => {
        aliveSinceMs ??= Date.now()
        this.#alive(node)
      },
      onRetry: (ms: number) => plan.setSpread(ms),
    }
    try {
      this.#position.announce(root())
      const { events, headers, end } = await api.follow(node, root() ?? '', streamed, signs)
      plan.learn(api.nodesIn(headers), api.nodesIn(headers, distantNodes))
      this.#isIsolated = headers.has('flags-stale')
      this.#endStream = end
      for await (const { event, data = '' } of events) await this.#hear(node, event, data)
    } catch (error) {
      const failure = toClientError(error, `The stream of ${node} ended`)
      if (failure.code === 'TOO_LARGE') {
        this.#deps.onLost(failure)
        return { what: 'blocked', retryAfterMs: tooLargeMs }
      }
      if (isUseless(failure, aliveSinceMs)) return { what: 'blocked', retryAfterMs: failure.retryAfterMs }
      // Other failures are only the end of a stream, which is normal.
      if (aliveSinceMs === undefined || failure.code === 'REFUSED' || isUnreadable(failure))
        return this.#failed(failure)
    } finally {
      this.#endStream = undefined
      this.#position.announce(undefined)
    }
    if (isHidden()) return { what: 'hidden' }
    this.#deps.onLost()
    return { what: 'ended', livedMs: Date.now() - (aliveSinceMs ?? Date.now()) }
  }

  /** Events contain small changes. Larger ones must be fetched. */
  async #hear(node: string, event: string | undefined, data: string): Promise<void> {
    // Confirms that the client has applied all earlier events.
    if (event === 'confirm')
      void this.#deps.api.ask(node, { path: '/stream', body: data }, (response) => response.text()).catch(() => {})
    if (event === 'isolated') {
      this.#isIsolated = true
      this.#alive(node)
    }
    if (event !== 'change' && event !== 'resync') return
    const parsed: unknown = JSON.parse(data)
    const change = isObject(parsed) ? parsed : {}
    // A response can be older than the event, and would undo it.
    await Promise.allSettled(this.#loads)
    this.#position.announce(change.root as string | undefined)
    this.#deps.onChange(change)
    const isApplied = event === 'change' && !this.#position.isBehind && (await this.#deps.apply(change))
    if (!isApplied) await this.#load(node)
  }
}

function isUnreadable({ code }: FlagsClientError): boolean {
  return code === 'MALFORMED' || code === 'NEWER_FORMAT'
}

/** True if the node may work without streams: the stream delivered nothing, or the node has no capacity for it. */
function isUseless({ code }: FlagsClientError, aliveSinceMs: number | undefined): boolean {
  return aliveSinceMs === undefined && code !== 'UNREACHABLE' && code !== 'REFUSED'
}

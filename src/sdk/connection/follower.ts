import { isHidden } from '../../base/hidden-tab.ts'
import { type FlagsClientError, toClientError } from '../errors.ts'
import { pause } from './idle-timeout.ts'
import type { NodeApi, NodeRequest } from './node-api.ts'
import type { Outcome, Plan, Step } from './plan.ts'

/** Milliseconds to block a stream after an oversized event. */
const tooLargeMs = 5 * 60_000
/** Average milliseconds between searches for a better node while the client is stale. */
const searchMs = 5_000
/** Nodes that one search asks. */
const probedMax = 3
/** Attempts of a poll that other responses overtake. Each of these has brought newer content. */
const pollsMax = 4

/** What a client receives from nodes. */
export interface Content {
  /** Identifies the content for nodes. undefined before the first response, and after one of an earlier release. */
  readonly position: string | undefined
  /** Changes with the user of the requests. */
  readonly subject: string
  request(kind: 'poll' | 'stream'): NodeRequest
  /** Reads a document. Resolves with a function that applies it. Rejects with FlagsClientError. */
  prepare(text: string): Promise<() => void>
}

/** A client's status as reported by its node. */
export interface NodeState {
  readonly state: string
  readonly warning?: string | null
}

export interface FollowerDeps {
  readonly api: NodeApi
  readonly plan: Plan
  /** Aborted when the client closes. */
  readonly signal: AbortSignal
  readonly content: Content
  /** Called when a node has sent everything that the client lacked, and for each later sign of life. */
  readonly onAlive: (node: string, state: NodeState) => void
  /** Called when no node responds. `failure` is set unless a stream only ended. */
  readonly onLost: (failure?: FlagsClientError) => void
}

/**
 * Runs the plan's steps one at a time until the client closes. Invariant: a response is only applied if the client
 * still has the content and user that the node assumed.
 */
export class Follower {
  readonly #deps: FollowerDeps
  /** Counts the applied documents. */
  #applied = 0
  #isStale = false
  #isSearching = false
  #stream: { readonly subject: string; end(): void } | undefined

  constructor(deps: FollowerDeps) {
    this.#deps = deps
  }

  async run(): Promise<void> {
    const { plan, signal } = this.#deps
    let step = plan.start(Date.now())
    while (!signal.aborted) {
      step = plan.next(await this.#do(step), Date.now())
      void this.#searchWhileStale()
    }
  }

  /** Requests changes once. Rejects with FlagsClientError. */
  async poll(node: string, api = this.#deps.api, attempt = 1): Promise<NodeState> {
    const { content } = this.#deps
    const [applied, subject] = [this.#applied, content.subject]
    const { headers, text } = await api.poll(node, content.request('poll'), content.position)
    const apply = text === undefined ? undefined : await content.prepare(text)
    if (applied === this.#applied && subject === content.subject) this.#apply(apply)
    else if (attempt < pollsMax) return this.poll(node, api, attempt + 1)
    // Its node would continue to evaluate for the former user, and count that user in experiments.
    if (this.#stream?.subject !== content.subject) this.#stream?.end()
    this.#learn(headers)
    const state = { state: headers.has('flags-stale') ? 'stale' : 'ready', warning: headers.get('flags-warning') }
    this.#alive(node, state)
    return state
  }

  async #do(step: Step): Promise<Outcome> {
    if (step.do === 'wait') {
      await pause(step.ms, this.#deps.signal)
      return { what: 'waited' }
    }
    try {
      if (step.do === 'follow' && !isHidden()) return await this.#follow(step.node)
      await this.poll(step.node)
      return { what: step.do === 'follow' ? 'hidden' : 'loaded' }
    } catch (error) {
      const failure = toClientError(error, `Cannot use the ruleset of ${step.node}`)
      if (!this.#deps.signal.aborted) this.#deps.onLost(failure)
      if (failure.code === 'REFUSED') return { what: 'refused' }
      return isUnreadable(failure) ? { what: 'unreadable' } : { what: 'failed', retryAfterMs: failure.retryAfterMs }
    }
  }

  async #follow(node: string): Promise<Outcome> {
    const { api, plan, content } = this.#deps
    const { subject } = content
    let applied = this.#applied
    let aliveSinceMs: number | undefined
    let state: NodeState | undefined
    try {
      const { events, headers, end } = await api.follow(node, content.request('stream'), content.position)
      this.#learn(headers)
      this.#stream = { subject, end }
      for await (const { event = '', data = '', retry } of events) {
        aliveSinceMs ??= Date.now()
        const apply = event === 'flags' ? await content.prepare(data) : undefined
        if (applied !== this.#applied || subject !== content.subject) return { what: 'loaded' }
        this.#apply(apply)
        if (Number(retry) >= 0) plan.setSpread(Number(retry))
        if (event === 'state') state = JSON.parse(data)
        if (event === 'confirm') api.confirm(node, data).catch(() => undefined)
        // The events of earlier releases have no content.
        if (['change', 'resync', 'isolated'].includes(event)) state = await this.poll(node)
        applied = this.#applied
        if (state) this.#alive(node, state)
        void this.#searchWhileStale()
      }
    } catch (error) {
      if (subject !== content.subject) return { what: 'loaded' }
      const failure = toClientError(error, `The stream of ${node} ended`)
      if (failure.code === 'TOO_LARGE') {
        this.#deps.onLost(failure)
        return { what: 'blocked', retryAfterMs: tooLargeMs }
      }
      if (isUseless(failure, aliveSinceMs)) return { what: 'blocked', retryAfterMs: failure.retryAfterMs }
      // Other failures are only the end of a stream, which is normal.
      if (aliveSinceMs === undefined || failure.code === 'REFUSED' || isUnreadable(failure)) throw failure
    }
    if (isHidden()) return { what: 'hidden' }
    this.#deps.onLost()
    return { what: 'ended', livedMs: Date.now() - (aliveSinceMs ?? Date.now()) }
  }

  #apply(apply: (() => void) | undefined): void {
    if (!apply) return
    this.#applied++
    apply()
  }

  #learn(headers: Headers): void {
    const { api, plan } = this.#deps
    plan.learn(api.readNodeUrls(headers), api.readNodeUrls(headers, 'flags-distant-nodes'))
  }

  #alive(node: string, state: NodeState): void {
    this.#isStale = state.state !== 'ready'
    this.#deps.onAlive(node, state)
  }

  /** Moves to a node that is not isolated. The client follows its own meanwhile, because all others may have failed. */
  async #searchWhileStale(): Promise<void> {
    if (this.#isSearching) return
    const { api, plan, signal } = this.#deps
    const probe = async (node: string) => ((await api.confirm(node)).has('flags-stale') ? Promise.reject() : node)
    this.#isSearching = true
    while (this.#isStale && !signal.aborted) {
      const { nodes } = plan
      const from = Math.floor(Math.random() * nodes.length)
      const probed = new Set([...nodes, ...nodes].slice(from, from + probedMax))
      const better = await Promise.any([...probed].map(probe)).catch(() => undefined)
      if (better && this.#isStale) {
        plan.prefer(better)
        this.#stream?.end()
      }
      await pause(searchMs * (0.5 + Math.random()), signal)
    }
    this.#isSearching = false
  }
}

function isUnreadable({ code }: FlagsClientError): boolean {
  return code === 'MALFORMED' || code === 'NEWER_FORMAT'
}

/** True if the node may work without streams: the stream delivered nothing, or the node has no capacity for it. */
function isUseless({ code }: FlagsClientError, aliveSinceMs: number | undefined): boolean {
  return aliveSinceMs === undefined && code !== 'UNREACHABLE' && code !== 'REFUSED'
}

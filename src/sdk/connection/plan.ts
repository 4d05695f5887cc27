/** The next action of a client. Each step has one outcome. */
export type Step =
  /** Fetches the ruleset from a node. */
  | { readonly do: 'load'; readonly node: string }
  /** Reads the stream of a node until it ends. */
  | { readonly do: 'follow'; readonly node: string }
  | { readonly do: 'wait'; readonly ms: number }

export type Outcome =
  | { readonly what: 'loaded' }
  | { readonly what: 'waited' }
  /** The tab is hidden, and has no stream. */
  | { readonly what: 'hidden' }
  /** A working stream has ended after `livedMs`. */
  | { readonly what: 'ended'; readonly livedMs: number }
  /**
   * The node responds, but its stream does not work: a proxy buffers it, or the node has no capacity for
   * `retryAfterMs`.
   */
  | { readonly what: 'blocked'; readonly retryAfterMs?: number | undefined }
  /** The node does not respond, or returns an error. `retryAfterMs` is the delay that it requested. */
  | { readonly what: 'failed'; readonly retryAfterMs?: number | undefined }
  /** The response is not a ruleset. The client needs a complete one before it can follow changes. */
  | { readonly what: 'unreadable' }
  /** The API key was rejected. Other nodes would reject it too. */
  | { readonly what: 'refused' }

/** Milliseconds to avoid a node after a failure, if there are others. */
const restMs = 10_000
/**
 * Milliseconds until the next attempt to use a node's stream. A single failure proves nothing, because a load balancer
 * also returns an error while a node restarts.
 */
const blockedMs = { single: 1_000, first: 10_000, last: 5 * 60_000 }
/**
 * Minimum milliseconds of a successful stream. More than two shorter ones in a row delay the next. Rolling restarts can
 * end a few streams early.
 */
const shortLivedMs = 5_000
/** Consecutive failures after which the client changes between near and distant nodes. */
const failuresPerSide = 2
/** Delays after consecutive failures in milliseconds. They double from `first` to `last`. */
const backoffMs = { first: 250, last: 30_000 }
/** The same after rejected keys, which only a person can replace. */
const rejectedMs = { first: 2_000, last: 5 * 60_000 }

interface NodeNotes {
  configured: boolean
  /** True if the node is in another region than the client's first nodes. */
  isDistant?: boolean
  /** The client prefers other nodes until then. */
  restsUntilMs: number
  /** The client does not use the node until then, because the node has asked for it. */
  busyUntilMs: number
  /** The client polls the node until then. */
  streamBlockedUntilMs: number
  /** Consecutive attempts without a working stream. */
  streamBlocks: number
}

export interface PlanOptions {
  readonly nodes: readonly string[]
  /** Milliseconds between requests if streams do not work. */
  readonly pollMs: number
  /** Returns a uniform number in [0, 1). */
  readonly random: () => number
}

/**
 * Decides which node a client contacts, how and when. It is a pure state machine driven by outcomes, with no clock,
 * randomness or I/O of its own. When a node fails, its clients spread their reconnects over one second and across all
 * other nodes, to avoid overloading any.
 */
export class Plan {
  readonly #nodes = new Map<string, NodeNotes>()
  readonly #pollMs: number
  readonly #random: () => number
  /** The first request is a poll, which no proxy holds back. */
  #hasRuleset = false
  #current = ''
  #preferred: string | undefined
  #failures = 0
  #shortStreams = 0
  #rejections = 0
  #spreadMs = 1_000

  constructor({ nodes, pollMs, random }: PlanOptions) {
    this.#pollMs = pollMs
    this.#random = random
    for (const node of nodes) this.#nodes.set(node, createNotes(true))
  }

  get nodes(): string[] {
    return [...this.#nodes.keys()]
  }

  /**
   * Adds the nodes that a node names. Removes those that are no longer named, except the configured ones. undefined
   * changes nothing. `distant` are those in other regions than that node.
   */
  learn(nodes: readonly string[] | undefined, distant: readonly string[] = []): void {
    if (!nodes) return
    for (const [node, { configured }] of this.#nodes)
      if (!configured && node !== this.#current && !nodes.includes(node)) this.#nodes.delete(node)
    const isAway = this.#nodes.get(this.#current)?.isDistant
    for (const node of nodes) {
      const notes = this.#nodes.get(node) ?? { ...createNotes(false), isDistant: true }
      // A distant node does not know what is near the client.
      if (!isAway) notes.isDistant = distant.includes(node)
      this.#nodes.set(node, notes)
    }
  }

  /** Sets the milliseconds over which clients spread after losing their stream. */
  setSpread(ms: number): void {
    this.#spreadMs = Math.min(ms, backoffMs.last)
  }

  /** Returns the nodes for a request outside the steps: `first`, near ones, distant ones, and those that rest. */
  inOrder(first: string | undefined, nowMs: number): string[] {
    const rankNode = ([node, { restsUntilMs, isDistant }]: [string, NodeNotes]) =>
      restsUntilMs > nowMs ? restsUntilMs : node === first ? 0 : isDistant ? 2 : 1
    return [...this.#nodes].sort((one, other) => rankNode(one) - rankNode(other)).map(([node]) => node)
  }

  /** Makes other nodes come first for a while, unless they already do. */
  rest(node: string, nowMs: number): void {
    const notes = this.#nodes.get(node)
    if (notes && notes.restsUntilMs <= nowMs) notes.restsUntilMs = nowMs + restMs
  }

  /** Makes the next request go to this node. */
  prefer(node: string): void {
    this.#preferred = node
  }

  start(nowMs: number): Step {
    return this.#ask(nowMs)
  }

  next(outcome: Outcome, nowMs: number): Step {
    // The notes about a node that the client has forgotten are lost.
    const current = this.#nodes.get(this.#current) ?? createNotes(false)
    switch (outcome.what) {
      case 'loaded':
        this.#hasRuleset = true
        this.#failures = 0
        this.#rejections = 0
        current.restsUntilMs = 0
        if (this.#streamable(nowMs).length > 0) return this.#ask(nowMs)
        return { do: 'wait', ms: Math.min(this.#wait(this.#pollMs, 0.8).ms, this.#untilStreamable(nowMs)) }
      case 'waited':
        return this.#ask(nowMs)
      case 'hidden':
        return this.#wait(this.#pollMs, 0.8)
      case 'ended':
        this.#rejections = 0
        this.#failures = 0
        this.#shortStreams = outcome.livedMs < shortLivedMs ? this.#shortStreams + 1 : 0
        current.restsUntilMs = nowMs + restMs
        current.streamBlocks = 0
        return this.#wait(this.#spreadMs + (this.#shortStreams > 2 ? backoff(backoffMs, this.#shortStreams - 2) : 0), 0)
      case 'blocked':
        current.streamBlockedUntilMs = nowMs + (outcome.retryAfterMs ?? blockedMsAfter(current.streamBlocks++))
        return { do: 'load', node: this.#current }
      case 'refused':
        return this.#wait(backoff(rejectedMs, this.#rejections++), 0.5)
      case 'unreadable':
        this.#hasRuleset = false
        current.restsUntilMs = nowMs + restMs
        return this.#afterFailure(current, nowMs)
      case 'failed':
        current.busyUntilMs = nowMs + (outcome.retryAfterMs ?? 0)
        current.restsUntilMs = Math.max(nowMs + restMs, current.busyUntilMs)
        return this.#afterFailure(current, nowMs)
    }
  }

  /** Tries another node immediately. After all have failed, waits with an increasing delay. */
  #afterFailure(failed: NodeNotes, nowMs: number): Step {
    // Nothing works at this node, so earlier failures say nothing about its streams.
    failed.streamBlocks = 0
    failed.streamBlockedUntilMs = 0
    this.#failures++
    if (this.#rested(nowMs).length > 0) return this.#ask(nowMs)
    const rounds = Math.floor(this.#failures / this.#nodes.size)
    const allBusyMs = Math.min(...[...this.#nodes.values()].map(({ busyUntilMs }) => busyUntilMs)) - nowMs
    const { ms } = this.#wait(backoff(backoffMs, rounds), 0.5)
    return { do: 'wait', ms: Math.max(ms, allBusyMs) }
  }

  #ask(nowMs: number): Step {
    const streamable = this.#hasRuleset ? this.#streamable(nowMs) : []
    const rested = this.#rested(nowMs)
    const node = this.#preferred ?? this.#choose(streamable) ?? this.#choose(rested) ?? this.#soonest()
    this.#preferred = undefined
    this.#current = node
    const follows = this.#hasRuleset && (this.#nodes.get(node)?.streamBlockedUntilMs ?? 0) <= nowMs
    return { do: follows ? 'follow' : 'load', node }
  }

  /** Returns the current node if it is in the list, otherwise a random one: first a near one, then a distant one. */
  #choose(nodes: readonly string[]): string | undefined {
    if (nodes.includes(this.#current)) return this.#current
    const wantsNear = (this.#failures + this.#shortStreams) % (2 * failuresPerSide) < failuresPerSide
    const preferred = nodes.filter((node) => !this.#nodes.get(node)?.isDistant === wantsNear)
    const choices = preferred.length > 0 ? preferred : nodes
    return choices[Math.floor(this.#random() * choices.length)]
  }

  #rested(nowMs: number): string[] {
    return this.nodes.filter((node) => (this.#nodes.get(node)?.restsUntilMs ?? 0) <= nowMs)
  }

  #streamable(nowMs: number): string[] {
    return this.#rested(nowMs).filter((node) => (this.#nodes.get(node)?.streamBlockedUntilMs ?? 0) <= nowMs)
  }

  /** Returns the milliseconds until the next stream can be tried, plus a random delay to spread the clients. */
  #untilStreamable(nowMs: number): number {
    const notes = [...this.#nodes.values()]
    const atMs = Math.min(...notes.map((node) => Math.max(node.restsUntilMs, node.streamBlockedUntilMs)))
    return atMs - nowMs + this.#wait(this.#spreadMs, 0).ms
  }

  /** Returns the node with the earliest retry time, after all have failed. */
  #soonest(): string {
    const [first] = [...this.#nodes].sort(([, one], [, other]) => one.restsUntilMs - other.restsUntilMs)
    return first?.[0] ?? ''
  }

  /** Waits for a random time between `least` and all of `ms`, to spread the clients. */
  #wait(ms: number, least: number): Extract<Step, { do: 'wait' }> {
    return { do: 'wait', ms: ms * (least + (1 - least) * this.#random()) }
  }
}

function createNotes(configured: boolean): NodeNotes {
  return { configured, restsUntilMs: 0, busyUntilMs: 0, streamBlockedUntilMs: 0, streamBlocks: 0 }
}

function blockedMsAfter(earlierBlocks: number): number {
  return earlierBlocks === 0 ? blockedMs.single : backoff(blockedMs, earlierBlocks - 1)
}

function backoff({ first, last }: { readonly first: number; readonly last: number }, times: number): number {
  return Math.min(last, first * 2 ** times)
}

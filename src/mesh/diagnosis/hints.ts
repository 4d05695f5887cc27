import type { Logger } from 'pino'
import { abbreviateList } from '../../base/text/list-text.ts'
import type { Address, MemberView } from '../../replica/ports.ts'
import type { Unreachable } from './reachability-watch.ts'

/** Interval between log messages while the node has no peers. */
const logEveryMs = 60_000
/** Delay before the first message, so that discovery can complete. */
const firstLogMs = 5_000
/** Missing peers that a hint names. */
const lostNamedMax = 3

/** The result for one seed. */
export interface SeedState {
  readonly seed: string
  readonly state: 'met' | 'unanswered' | 'unresolved'
}

export interface HintDeps {
  /** Hosts of nodes whose version this node cannot read. */
  readonly incompatibleHosts: () => readonly string[]
  /** Hosts of nodes whose messages this node cannot decrypt. */
  readonly otherKeyHosts: () => readonly string[]
  readonly seeds: () => readonly SeedState[]
  /** Live peers that do not accept HTTP requests. */
  readonly unreachable: () => readonly Unreachable[]
  /** The advertised address of this node. */
  readonly self: () => Address
  /** Nodes that send messages but do not answer at their addresses. */
  readonly silent: () => readonly string[]
  /** True if this machine has no address that peers could use. */
  readonly isOffline: () => boolean
  /** Members that vanished without leaving gracefully, if no peer is left. */
  readonly lost: () => readonly MemberView[]
  /** Number of peers that are alive or suspect. */
  readonly liveCount: () => number
  readonly logger: Pick<Logger, 'warn'>
}

/** Tells operators why the node cannot find its peers. */
export class Hints {
  readonly #deps: HintDeps
  readonly #timers: NodeJS.Timeout[] = []

  constructor(deps: HintDeps) {
    this.#deps = deps
  }

  start(): void {
    const logHints = () => {
      if (this.#deps.liveCount() > 0) return
      for (const hint of this.list()) this.#deps.logger.warn({ hint }, 'no peers')
    }
    this.#timers.push(setTimeout(logHints, firstLogMs).unref(), setInterval(logHints, logEveryMs).unref())
  }

  stop(): void {
    for (const timer of this.#timers) clearTimeout(timer)
  }

  /** Returns one text per problem: its cause, or the possible causes with the check that separates them. */
  list(): readonly string[] {
    const { isOffline, unreachable, silent, lost, incompatibleHosts, otherKeyHosts } = this.#deps
    if (isOffline()) return ['no network: this node joins the mesh when an interface has an address']
    const incompatible = incompatibleHosts().join(', ')
    const otherKey = otherKeyHosts().join(', ')
    return [
      ...unreachable().map(unreachableHint),
      ...silent().map((peer) => `no answer from ${peer}: check --advertise of that node, and allow UDP to its address`),
      ...lostHint(lost()),
      ...this.#seedHints(),
      ...(incompatible === ''
        ? []
        : [
            `ignoring ${incompatible} with an incompatible version: upgrade the older nodes, unless it is another mesh`,
          ]),
      ...(otherKey === ''
        ? []
        : [
            `ignoring nodes with a different --mesh-key at ${otherKey}: if they belong to this cluster, use the same key on all nodes; if not, both clusters work, and giving each its own --cluster name clears this warning`,
          ]),
    ]
  }

  #seedHints(): readonly string[] {
    const { seeds, liveCount, self } = this.#deps
    const states = seeds()
    const named = (state: SeedState['state']) => states.filter((one) => one.state === state).map(({ seed }) => seed)
    const unresolved = named('unresolved').join(', ')
    const unanswered = named('unanswered').join(', ')
    const isMissed = liveCount() === 0 || named('met').length === 0
    return [
      ...(unresolved === '' ? [] : [`cannot resolve the seed ${unresolved}: check --seeds and DNS`]),
      ...(unanswered === '' || !isMissed
        ? []
        : [
            `no answer from the seed ${unanswered}: if its node is gone, correct --seeds; if it runs, compare --mesh-key and --cluster, allow UDP, and set --advertise if the seed cannot reach this node at ${self()}`,
          ]),
    ]
  }
}

function unreachableHint({ url, failure }: Unreachable): string {
  const problem = `cannot send flags to ${url} (${failure})`
  if (failure.startsWith('status '))
    return `${problem}: check that --advertise and the port lead to that node, that a proxy passes POST /mesh/bulk, and that both nodes have the same --mesh-key`
  if (failure.startsWith('connected'))
    return `${problem}: the node may be hung or overloaded; if ${url}/health/live answers immediately, the network is dropping large packets, so lower the MTU to match your VPN or tunnel`
  return `${problem}: allow TCP to this address and port, and check --advertise of that node`
}

function lostHint(lost: readonly MemberView[]): readonly string[] {
  if (lost.length === 0) return []
  const names = lost.map(({ name, id, address }) => `${name || address} (${id})`)
  return [
    `isolated from ${abbreviateList(names, lostNamedMax)}: start these nodes, or repair the network; if one is gone for good, run flags-mesh forget with its id`,
  ]
}

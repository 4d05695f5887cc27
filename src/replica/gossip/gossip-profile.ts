/** The speed and cost of replication. Times are in milliseconds. */
export interface GossipProfile {
  /**
   * True: new rumors are sent immediately, and large changes trigger a synchronization. False: all wait for the next
   * tick.
   */
  readonly isEager: boolean
  /** Interval between repeats of queued rumors. */
  readonly tickMs: number
  /** Larger records are only announced, so that each node fetches them once instead of receiving duplicates. */
  readonly inlineBytesMax: number
  /** Peers in each distant region that receive a change from its writer. */
  readonly regionFanout: number
  /** Maximum peers that greet a new member. Otherwise N nodes that start together would send N * N packets. */
  readonly greetedMax: number
  /** How often a node asks a random peer for its root. */
  readonly probeMs: number
  /** How often a node syncs with a random peer, even if their roots match. */
  readonly routineMs: number
  /** How long gossip gets to close a gap before a session starts. Up to 100% jitter spreads out the sessions. */
  readonly patienceMs: number
  /** Pause after a successful session. */
  readonly restMs: number
  /** How long remote and published records are buffered before they are saved. Capped at 30 s with no live peer. */
  readonly saveMs: number
}

/** Changes reach all nodes within milliseconds. Records from peers that are not yet on disk can be fetched again. */
export const lanProfile: GossipProfile = {
  isEager: true,
  tickMs: 100,
  inlineBytesMax: Number.POSITIVE_INFINITY,
  regionFanout: 3,
  greetedMax: 8,
  probeMs: 1_000,
  routineMs: 30_000,
  patienceMs: 250,
  restMs: 0,
  saveMs: 200,
}

/** Spreads changes just as fast, with less idle traffic. A change that gossip misses arrives up to 10 s later. */
export const slowNetworkProfile: GossipProfile = { ...lanProfile, probeMs: 10_000 }

/**
 * For frequent changes without urgency. Roots are almost never equal, so a difference alone does not trigger a session.
 * Each record reaches each node about once. Peers have it after a minute, so a node saves it rarely, to spare SD cards.
 * A crash of all nodes can lose the last five minutes.
 */
export const countersProfile: GossipProfile = {
  isEager: false,
  tickMs: 2_000,
  // Fits the version and load of a node. Fetching them would connect every node with every other one.
  inlineBytesMax: 400,
  regionFanout: 1,
  greetedMax: 2,
  probeMs: 10_000,
  routineMs: 300_000,
  patienceMs: 30_000,
  restMs: 120_000,
  saveMs: 300_000,
}

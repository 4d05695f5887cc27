/** The speed and cost of replication. Times are in milliseconds. */
export interface GossipProfile {
  /**
   * True: new rumors are sent immediately, and large changes trigger a synchronization. False: all wait for the next
   * tick.
   */
  readonly isEager: boolean
  /** Interval between repeats of queued rumors. */
  readonly tickMs: number
  /** Size from which a record is announced, so that nodes fetch it once instead of receiving it several times. */
  readonly inlineBytesMax: number
  /** Peers in each distant region that receive a change from its writer. */
  readonly regionFanout: number
  /** Maximum peers that greet a new member. Otherwise N nodes that start together would send N * N packets. */
  readonly greetedMax: number
  /** Interval in which a node asks a random peer for its root. */
  readonly probeMs: number
  /** Interval in which a node synchronizes with a random peer, regardless of the roots. */
  readonly routineMs: number
  /** Time that gossip has to remove a difference. A random addition of up to the same length spreads the sessions. */
  readonly patienceMs: number
  /** Pause after a successful session. */
  readonly restMs: number
  /**
   * Time to collect records from peers, and published records, before they are written to disk. At most 30 s while the
   * node has no live peer.
   */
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

/** As fast for changes, with fewer packets between them. A change that gossip missed arrives up to 10 s later. */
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

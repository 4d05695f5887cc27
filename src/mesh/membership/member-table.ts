import type { SwimUpdate } from 'swim'
import { murmur32 } from '../../base/hashing/hash.ts'
import { deadMembersMax, membersMax } from '../../base/limits.ts'
import type { Address, MemberEvent, MemberView, NodeId } from '../../replica/ports.ts'
import type { KnownPeer } from '../discovery/known-peers.ts'

/**
 * How long a dead or departed member stays listed. We keep contacting it so that long partitions heal. A node with no
 * live peers keeps dead members until an administrator removes them.
 */
const goneListedMs = 12 * 3_600_000

/** A member with the monotonic time of its last change of state. */
export interface Known extends MemberView {
  readonly sinceMs: number
}

/** All known members except this node, in the order of their last changes. */
export class MemberTable {
  readonly #known = new Map<Address, Known>()
  /** Addresses of dead members that this node does not contact. */
  readonly #awaited = new Set<Address>()
  /** The members that are dead or have left, in the same order. */
  readonly #gone = new Map<Address, Known>()
  /** The result of `live`, until it changes. */
  #live: readonly Address[] | undefined
  #viewDigest: number

  constructor(self: Address) {
    this.#viewDigest = murmur32(self)
  }

  /** This node continues under another address. The earlier one is listed as departed. */
  move(self: MemberView, to: Address, nowMs: number): void {
    this.#known.delete(to)
    this.#gone.delete(to)
    this.#live = undefined
    this.#viewDigest = (this.#viewDigest ^ murmur32(self.address) ^ murmur32(to)) >>> 0
    this.put({ ...self, state: 'left' }, nowMs)
  }

  hasRoomFor(address: Address): boolean {
    return this.#known.has(address) || this.#known.size < membersMax
  }

  /** Number of members, including those that are gone. */
  get size(): number {
    return this.#known.size
  }

  /** Number of members that are alive or suspect. */
  get liveCount(): number {
    return this.#known.size - this.#gone.size
  }

  /** XOR of the hashes of all live members' addresses, including this node. Equal views have equal digests. */
  get viewDigest(): number {
    return this.#viewDigest
  }

  /** Returns the listed members. */
  views(nowMs: number): readonly MemberView[] {
    const listed = [...this.#known.values()].filter(
      (known) =>
        isLive(known) || nowMs - known.sinceMs < goneListedMs || (known.state === 'dead' && this.liveCount === 0),
    )
    return listed.map(({ sinceMs, ...view }) => ({ ...view, sinceMonotonicMs: sinceMs }))
  }

  /**
   * Lists a member from a previous run or a peer's report as dead until it answers. If `contacts` is false, we wait for
   * it to contact us. Incarnation 0 means that we have not heard from it yet, so anything it sends takes precedence.
   */
  restore(peer: KnownPeer, contacts: boolean, nowMs: number): void {
    if (this.#known.has(peer.address)) return
    this.put({ ...peer, state: 'dead', incarnation: 0 }, nowMs)
    if (!contacts) this.#awaited.add(peer.address)
  }

  /** Takes a peer's word for when a member died, unless this node saw it happen or knows an earlier time. */
  backdate(address: Address, sinceMs: number): void {
    const dead = this.#gone.get(address)
    if (dead?.incarnation !== 0 || dead.sinceMs <= sinceMs) return
    for (const members of [this.#known, this.#gone]) members.set(address, { ...dead, sinceMs })
  }

  /** Marks a dead member as removed, so that it is not listed. */
  forget(dead: Known): void {
    const removed: Known = { ...dead, state: 'left', sinceMs: Number.NEGATIVE_INFINITY }
    this.#known.set(dead.address, removed)
    this.#gone.set(dead.address, removed)
  }

  get(address: Address): Known | undefined {
    return this.#known.get(address)
  }

  /** Returns how long a member has been suspect, and 0 for others. */
  suspectForMs(address: Address, nowMs: number): number {
    const known = this.#known.get(address)
    return known?.state === 'suspect' ? nowMs - known.sinceMs : 0
  }

  /**
   * Nodes of version 0.1.0 have no names, and forward updates of other nodes without theirs. Uses the address if the
   * name is unknown.
   */
  withName(update: SwimUpdate): SwimUpdate {
    const { host, meta } = update
    if (meta.name !== null) return update
    const known = this.#known.get(host)
    return { ...update, meta: { ...meta, name: known?.id === meta.id ? known.name : host } }
  }

  live(): readonly Address[] {
    this.#live ??= this.liveViews().map((known) => known.address)
    return this.#live
  }

  liveViews(): readonly Known[] {
    return [...this.#known.values()].filter(isLive)
  }

  dead(): readonly Address[] {
    return [...this.#gone.values()].filter((known) => known.state === 'dead').map((known) => known.address)
  }

  /** Each evaluation at a single node calls this. */
  hasDead(): boolean {
    for (const { state } of this.#gone.values()) if (state === 'dead') return true
    return false
  }

  /** Returns the dead members with this id. A node has several after it has changed its address. */
  deadWith(id: NodeId): readonly Known[] {
    return [...this.#gone.values()].filter((known) => known.state === 'dead' && known.id === id)
  }

  /** Returns the dead members that this node tries to reach. */
  contacted(): readonly Address[] {
    return this.dead().filter((address) => !this.#awaited.has(address))
  }

  /** Replaces the state of a member. */
  put(view: MemberView, nowMs: number): { readonly before: Known | undefined; readonly after: Known } {
    const before = this.#known.get(view.address)
    const after = { ...view, sinceMs: before?.state === view.state ? before.sinceMs : nowMs }
    // Deleting first keeps the members in the order of their changes.
    this.#known.delete(view.address)
    this.#known.set(view.address, after)
    this.#gone.delete(view.address)
    if (isLive(after)) this.#awaited.delete(after.address)
    else this.#gone.set(view.address, after)
    if (isLive(before) !== isLive(after)) {
      this.#live = undefined
      this.#viewDigest = (this.#viewDigest ^ murmur32(after.address)) >>> 0
    }
    return { before, after }
  }

  /** Removes and returns the longest dead members above the limit. */
  forgetLongestDead(): readonly Address[] {
    const forgotten = [...this.#gone.keys().take(Math.max(0, this.#gone.size - deadMembersMax))]
    for (const address of forgotten) {
      this.#known.delete(address)
      this.#gone.delete(address)
    }
    return forgotten
  }
}

export function isLive(known: Pick<MemberView, 'state'> | undefined): boolean {
  return known?.state === 'alive' || known?.state === 'suspect'
}

/** Returns the events for a change of the member at an address, which another node may now use. */
export function deriveEvents(before: Known | undefined, after: Known): readonly MemberEvent[] {
  const { address, id, state } = after
  if (isLive(before) && isLive(after) && before?.id === id) return []
  const events: MemberEvent[] = []
  if (before && isLive(before)) events.push({ type: state === 'left' ? 'left' : 'down', address, id: before.id })
  if (isLive(after)) events.push({ type: 'up', address, id })
  return events
}

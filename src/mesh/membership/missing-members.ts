import { isObject } from '../../base/is-object.ts'
import { packetBytesMax } from '../../base/limits.ts'
import { splitBySize } from '../../base/split-by-size.ts'
import type { MemberView, NodeId } from '../../replica/ports.ts'
import { decodePeer, encodePeer, type KnownPeer } from '../discovery/known-peers.ts'
import { isCount } from '../transport/fields.ts'
import type { MemberTable } from './member-table.ts'

/** Leaves room for the question's envelope. */
const reportBytesMax = packetBytesMax - 100

type Verdict =
  | number // It is missing here too, and has been for this many milliseconds.
  | 'gone' // It has left, or was removed or replaced. Stop waiting for it.
  | null // It is alive here, or another node has its address.

export interface MissingMembersDeps {
  readonly known: MemberTable
  readonly self: () => MemberView
  /** Removes a dead member from the lists of all nodes. */
  readonly forget: (id: NodeId) => void
}

/**
 * Lets nodes agree on who is missing. SWIM only tells a node about the deaths of members that it has met, so a new node
 * would confirm a kill switch that an isolated one never received.
 */
export class MissingMembers {
  readonly #deps: MissingMembersDeps
  #hasReplaced = false

  constructor(deps: MissingMembersDeps) {
    this.#deps = deps
  }

  /** Tells a peer about these members, and learns what it knows. Resolves with false if it does not answer. */
  async report(missing: readonly MemberView[], ask: (question: object) => Promise<unknown>): Promise<boolean> {
    const { known, forget } = this.#deps
    const reports = missing.map((member) => ({
      member,
      row: [Math.round(performance.now() - (member.sinceMonotonicMs ?? 0)), encodePeer(member)],
    }))
    for (const batch of splitBySize(reports, reportBytesMax, ({ row }) => Buffer.byteLength(JSON.stringify(row)) + 1)) {
      const verdicts = await ask({ missingMembers: batch.map(({ row }) => row) })
      if (!Array.isArray(verdicts)) return false
      for (const [index, { member }] of batch.entries()) {
        const verdict: unknown = verdicts[index]
        if (verdict === 'gone') forget(member.id)
        else if (isCount(verdict)) known.backdate(member.address, performance.now() - verdict)
      }
    }
    return true
  }

  /** Answers `report`. Returns undefined for other questions. */
  answer(question: unknown): readonly Verdict[] | undefined {
    if (!isObject(question) || !Array.isArray(question.missingMembers)) return undefined
    return question.missingMembers.map((row: unknown) => {
      const [deadForMs, fields] = Array.isArray(row) ? row : []
      const member = decodePeer(fields)
      return member && isCount(deadForMs) ? this.#learn(member, performance.now() - deadForMs) : null
    })
  }

  #learn(member: KnownPeer, sinceMs: number): Verdict {
    const { known, self, forget } = this.#deps
    const isAlive = [self(), ...known.liveViews()].some(
      ({ id, address }) => id === member.id || address === member.address,
    )
    if (isAlive || !known.hasRoomFor(member.address)) return null
    const isPredecessor = this.#isPredecessor(member)
    known.restore(member, true, sinceMs)
    if (isPredecessor) {
      this.#hasReplaced = true
      forget(member.id)
    }
    const listed = known.get(member.address)
    if (listed?.id !== member.id) return null
    if (listed.state === 'left') return 'gone'
    known.backdate(member.address, sinceMs)
    return Math.round(performance.now() - listed.sinceMs)
  }

  /**
   * A node replaces one dead member that had its name, provided that they never met. Names default to the host name, so
   * one that a live peer also has identifies nobody.
   */
  #isPredecessor({ name, address }: KnownPeer): boolean {
    const { known, self } = this.#deps
    if (this.#hasReplaced || name !== self().name || known.get(address)) return false
    return known.liveViews().every((peer) => peer.name !== name)
  }
}

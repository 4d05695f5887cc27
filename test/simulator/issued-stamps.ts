import { stampToWallMs } from '../../src/base/register.ts'
import { leadMsMax, plausibleWallMsMin } from '../../src/crdt/hybrid-clock.ts'
import { noStamp, type Stamp } from '../../src/crdt/stamp.ts'
import type { SimNode } from './sim-node.ts'

/** A stamp that can be on the disk as the last one of the clock. */
interface Issued {
  readonly stamp: Stamp
  /** True for a write over a stamp more than a day ahead. Its stamp applies only to itself. */
  readonly isAstray: boolean
}

/** The last stamp of the clock of each node, also if the write was never acknowledged. */
export class IssuedStamps {
  /** The last stamp that is certainly on disk, and all later ones in the order of the writes. */
  readonly #issued = new Map<SimNode, { readonly starts: number; readonly stamps: readonly Issued[] }>()

  /**
   * Returns the stamp that the next one must exceed, or `noStamp` if the last one is more than a day ahead, because the
   * clock then follows the wall clock back. Returns null if the disk has lost the last acknowledged stamp.
   */
  last(node: SimNode): Stamp | null {
    const last = this.#stampsOf(node).findLast(({ isAstray }) => !isAstray)
    return last === undefined ? null : unlessAhead(last.stamp, node.now().wallMs)
  }

  add(node: SimNode, stamp: Stamp, isAstray: boolean): void {
    this.#set(node, [...this.#stampsOf(node), { stamp, isAstray }])
  }

  onAcknowledged(node: SimNode, stamp: Stamp): void {
    const stamps = this.#stampsOf(node)
    const at = stamps.findIndex((issued) => issued.stamp === stamp)
    this.#set(node, stamps.slice(stamps.findLastIndex(({ isAstray }, i) => !isAstray && i <= at)))
  }

  /** Must be called when the disk of a node is replaced. */
  forget(node: SimNode): void {
    this.#issued.delete(node)
  }

  #set(node: SimNode, stamps: readonly Issued[]): void {
    this.#issued.set(node, { starts: node.starts.length, stamps })
  }

  #stampsOf(node: SimNode): readonly Issued[] {
    const known = this.#issued.get(node)
    if (known === undefined) return onDiskAfter(node.starts.at(-1))
    // Some workloads write without this record.
    const continues = (issued: Stamp, { stamp }: Issued) =>
      stamp === issued || (stamp < issued && node.stamps.has(issued))
    return node.starts
      .slice(known.starts)
      .reduce(
        (before, start) => (before.some((one) => continues(start.issued, one)) ? onDiskAfter(start) : []),
        known.stamps,
      )
  }
}

/** A start ignores a stamp more than a day ahead, and later notes on the disk do not contain it. */
function onDiskAfter(start = { issued: noStamp, wallMs: 0 }): readonly Issued[] {
  return [start.issued, unlessAhead(start.issued, start.wallMs)].map((stamp) => ({ stamp, isAstray: false }))
}

function unlessAhead(stamp: Stamp, wallMs: number): Stamp {
  return wallMs >= plausibleWallMsMin && stampToWallMs(stamp) > wallMs + leadMsMax ? noStamp : stamp
}

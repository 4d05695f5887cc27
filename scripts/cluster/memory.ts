/** The memory of a node with few flags, with its share of the program. See `idle` in docs/reference/performance.md. */
export const nodeMb = 70
/** The maximum of earlier releases. Up to this number, a lack of memory is only a warning. */
const acceptedNodes = 64

export interface MemoryShortage {
  readonly message: string
  /** True if the nodes may start nevertheless. */
  readonly isWarning: boolean
}

/** Returns null if this number of nodes fits into the available memory. */
export function memoryShortage(nodes: number, availableBytes: number): MemoryShortage | null {
  const availableMb = Math.floor(availableBytes / 2 ** 20)
  const fitting = Math.floor(availableMb / nodeMb)
  if (nodes <= fitting) return null
  const message = `${nodes} nodes need about ${nodes * nodeMb} MB of memory, and ${availableMb} MB are available. Start at most ${fitting}.`
  return { message, isWarning: nodes <= acceptedNodes }
}

/** A request with its response. */
export interface Operation {
  readonly description: string
  readonly isRead: boolean
  readonly startedMs: number
  readonly endedMs: number
  /** Returns the next state of one server, or undefined if it would have responded differently. */
  step(state: string): string | undefined
}

/**
 * Searches for an order in which one server gives the same responses (Wing and Gong, "Testing and Verifying Concurrent
 * Objects", 1993). Every request follows the writes that were answered before it. Reads precede nothing, because two
 * nodes can differ about a write that is still in progress.
 */
export function hasOrder(operations: readonly Operation[], initial: string): boolean {
  const tried = new Set<string>()
  function search(remaining: readonly Operation[], state: string): boolean {
    const writes = remaining.filter(({ isRead }) => !isRead)
    const firstEndMs = Math.min(...writes.map(({ endedMs }) => endedMs))
    const canBeNext = ({ startedMs }: Operation) => startedMs < firstEndMs
    const open = remaining.filter((read) => !(read.isRead && canBeNext(read) && read.step(state) !== undefined))
    const name = `${open.map((operation) => operations.indexOf(operation))} ${state}`
    if (open.length === 0 || tried.has(name)) return open.length === 0
    tried.add(name)
    return writes.filter(canBeNext).some((write) => {
      const next = write.step(state)
      return (
        next !== undefined &&
        search(
          open.filter((other) => other !== write),
          next,
        )
      )
    })
  }
  return search(operations, initial)
}

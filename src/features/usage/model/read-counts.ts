import { parseCounterKey, type RunId } from '../../../counters/counter-register.ts'
import { type Cell, cellsKind, readPage } from '../../../counters/evaluations/cells.ts'
import {
  isCovered,
  type Level,
  levels,
  parseSliceKey,
  readCounts,
  readSliceEndMs,
  type SliceName,
} from '../../../counters/evaluations/slice.ts'
import type { RegisterRecord } from '../../../crdt/register.ts'
import type { Collection } from '../../../replica/ports.ts'

const [minute, hour, day] = levels

/** Receives the counts of one cell by one run, one per period. If a slice still grows, it is complete until `toMs`. */
export type TakeCount = (count: number, fromMs: number, toMs: number) => void

export interface CountsQuery {
  /** Slices that overlap this period, by the wall clocks of their writers. They count completely. */
  readonly fromMs: number
  readonly toMs: number
  /** Hours from this time are returned separately. All nodes have them for 6 days. Infinity for none. */
  readonly hoursFromMs: number
  /** The same for minutes, which all nodes have for an hour. */
  readonly minutesFromMs: number
  readonly nowMs: number
  /** Returns the receiver for the counts of a cell, or undefined to skip them. Called once per run. */
  readonly selectCell: (cell: Cell) => TakeCount | undefined
}

/** The registers of one run. */
interface Run {
  readonly pages: { readonly key: string; readonly value: Uint8Array }[]
  readonly slices: Map<string, { readonly name: SliceName; readonly value: Uint8Array }>
}

/**
 * Reads all counts of the requested cells once: a longer slice replaces those that it contains. Nodes with the same
 * registers return the same counts. Yields after each slice, so that the caller can yield to the event loop.
 */
export function* scanCounts(collection: Pick<Collection, 'records'>, query: CountsQuery): Generator<undefined> {
  const isInUse = usedSlices(query)
  for (const { pages, slices } of groupByRun(collection.records()).values()) {
    const takers = new Map<number, TakeCount>()
    for (const { key, value } of pages) {
      for (const [number, cell] of readPage(parseCounterKey(key).name, value)) {
        const taker = query.selectCell(cell)
        if (taker !== undefined) takers.set(number, taker)
      }
      yield
    }
    if (takers.size === 0) continue
    const wanted = [...takers.keys()].sort((a, b) => a - b)
    const inOrder = wanted.map((number) => takers.get(number) as TakeCount)
    // Not the live collection: a flush during a pause can add a longer slice that this loop would never visit.
    const get = (key: string) => slices.get(key)
    for (const { name, value } of slices.values()) {
      const { level, fromMs } = name
      if (fromMs + level.ms <= query.fromMs || fromMs >= query.toMs) continue
      if (!isInUse(level, fromMs) || isCovered(name, get, isInUse)) continue
      const toMs = readSliceEndMs(value, fromMs)
      readCounts(value, wanted, (at, count) => inOrder[at]?.(count, fromMs, toMs))
      yield
    }
  }
}

function groupByRun(records: Iterable<RegisterRecord>): Map<RunId, Run> {
  const runs = new Map<RunId, Run>()
  for (const record of records) {
    const { kind, run } = parseCounterKey(record.key)
    const name = parseSliceKey(record.key)
    if ((name === undefined && kind !== cellsKind) || record.value === null) continue
    const held: Run = runs.get(run) ?? { pages: [], slices: new Map() }
    runs.set(run, held)
    if (name === undefined) held.pages.push({ key: record.key, value: record.value })
    else held.slices.set(record.key, { name, value: record.value })
  }
  return runs
}

/** A long slice counts if no shorter ones are requested, or if they can already be removed. */
function usedSlices({ hoursFromMs, minutesFromMs, nowMs }: CountsQuery): (level: Level, fromMs: number) => boolean {
  const daysUntilMs = Math.max(hoursFromMs, Math.floor(nowMs / day.ms) * day.ms - 6 * day.ms)
  const hoursUntilMs = Math.max(minutesFromMs, Math.floor(nowMs / hour.ms) * hour.ms - hour.ms)
  return (level, fromMs) => level === minute || fromMs + level.ms <= (level === day ? daysUntilMs : hoursUntilMs)
}

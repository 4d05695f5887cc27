import type { Now } from '../base/clock.ts'
import type { RegisterChange } from '../base/register.ts'
import type { RegisterRecord } from '../crdt/register.ts'

/**
 * A register with a single writer: one run of a process. Its value only grows, and only merges with its own older
 * versions. Each start writes new registers, so a restored backup or a copied disk never makes counts go backward.
 * Readers combine the runs.
 */
export interface CounterRegister {
  /** The kind of counter, which determines its format and how long it is kept: see usage-collection.ts. */
  readonly kind: string
  readonly run: RunId
  /** Chosen by the run: at most 200 characters, and `|` is allowed. */
  readonly name: string
}

/** 8 hex digits of the node's id, and 8 random ones for each start of the process. */
export type RunId = string

/** Returns the register key: `KIND|RUN|NAME`. */
export function counterKey({ kind, run, name }: CounterRegister): string {
  return `${kind}|${run}|${name}`
}

export function parseCounterKey(key: string): CounterRegister {
  const kindEnd = key.indexOf('|')
  const runEnd = key.indexOf('|', kindEnd + 1)
  return { kind: key.slice(0, kindEnd), run: key.slice(kindEnd + 1, runEnd), name: key.slice(runEnd + 1) }
}

/** Returns a register by its key. */
export type GetRegister = (key: string) => RegisterRecord | undefined

/** A source of counters that are published at each flush. */
export interface CounterSource {
  /**
   * Returns the registers of this run that changed since the last flush, with their complete values. `isLast` is true
   * before the process ends.
   */
  flush(now: Now, isLast: boolean): readonly RegisterChange[]

  /**
   * Writes to new registers from now on. Another process can continue from the same memory, and write to the earlier
   * ones.
   */
  changeRun(run: RunId, now: Now): void
}

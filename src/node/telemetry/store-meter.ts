import type { RegisterStore } from '../../replica/ports.ts'

/** Totals since the start. */
export type StoreCounters = Readonly<
  Record<'appends' | 'appendFailures' | 'recordsWritten' | 'appendSeconds' | 'recordsRemoved', number>
>

interface AppendWatch {
  /** Returns the function to call when the append has ended. */
  onAppend(bytes: number): () => void
}

export interface MeteredStore {
  readonly store: RegisterStore
  counters(): StoreCounters
  watchAppends(watch: AppendWatch): void
}

/** Wraps a store to count its operations and measure the disk. `monotonicMs` reads a monotonic clock. */
export function meterStore(store: RegisterStore, monotonicMs: () => number): MeteredStore {
  const counts = { appends: 0, appendFailures: 0, recordsWritten: 0, appendSeconds: 0, recordsRemoved: 0 }
  let watch: AppendWatch | undefined
  return {
    watchAppends(newWatch) {
      watch = newWatch
    },
    counters: () => ({ ...counts }),
    store: {
      load: () => store.load(),
      failure: () => store.failure(),
      close: () => store.close(),
      append(records, notes) {
        const startedMs = monotonicMs()
        const stored = store.append(records, notes)
        const onEnd = watch?.onAppend(
          records.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0),
        )
        if (onEnd) stored.then(onEnd, onEnd)
        stored.then(
          () => {
            counts.appends++
            counts.recordsWritten += records.length
            counts.appendSeconds += (monotonicMs() - startedMs) / 1_000
          },
          () => counts.appendFailures++,
        )
        return stored
      },
      remove(keys) {
        counts.recordsRemoved += keys.length
        return store.remove(keys)
      },
    },
  }
}

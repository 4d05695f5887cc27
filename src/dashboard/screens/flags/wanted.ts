import { computed, effect, signal } from '@preact/signals'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { resolveDefaultResult } from '../../../evaluation/model/served.ts'
import type { Flag } from '../../api/types.ts'
import { clear, createFlagFilter, isSet, matchesFilter } from '../../state/flag-filter.ts'
import { isLoaded } from '../../state/flags.ts'
import { environment, flags } from '../../state/scope.ts'
import { isMine } from '../../state/writes.ts'

/** The filters of the list. `state` is '', `on` or `off`. */
export const wanted = { ...createFlagFilter(), state: signal('') }
export type Order = 'key' | 'changed'
export const order = signal<Order>('changed')

export function isFiltered(): boolean {
  return isSet(wanted)
}

export function clearFilters(): void {
  clear(wanted)
}

/** The flags at the time of the last sort. */
const ordered = signal<ReadonlyMap<string, Flag>>(new Map())

// New rows appear immediately while the list loads, and in an empty one.
effect(() => {
  const isNew = !isLoaded.value
  const now = flags.value
  if (isNew || ordered.peek().size === 0) ordered.value = now
})

/** Sorts the rows. Until the next call, changes do not move them. */
export function sortRows(): void {
  ordered.value = flags.peek()
}

/** Keys of the sorted rows. */
export const rows = computed<readonly string[]>(() => {
  const chosen = [...ordered.value.values()].filter(isWanted)
  const byKey = (a: Flag, b: Flag) => (a.key < b.key ? -1 : 1)
  const byChange = (a: Flag, b: Flag) => (a.version < b.version ? 1 : a.version > b.version ? -1 : byKey(a, b))
  return chosen.sort(order.value === 'key' ? byKey : byChange).map(({ key }) => key)
})

/** Number of flags that others created or changed since the last sort. */
export const changedSince = computed(() => {
  let count = 0
  const before = ordered.value
  if (before === flags.value) return 0
  for (const [key, flag] of flags.value) if (before.get(key)?.version !== flag.version && !isMine(flag.version)) count++
  return count
})

function isWanted(flag: Flag): boolean {
  if (!matchesFilter(wanted, flag)) return false
  if (wanted.state.value === '') return true
  return resolveDefaultResult(flag, environment.value, clusterNow()).enabled === (wanted.state.value === 'on')
}

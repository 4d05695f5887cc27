import { type Signal, signal } from '@preact/signals'
import type { Flag } from '../api/types.ts'
import { buildSearchText } from '../frame/palette-hits.ts'
import { flags } from './scope.ts'

/** The filters of a list of flags, which stay when the user opens another screen. '' matches everything. */
export type FlagFilter = Readonly<Record<'text' | 'owner' | 'tag', Signal<string>>>

export function createFlagFilter(): FlagFilter {
  return { text: signal(''), owner: signal(''), tag: signal('') }
}

/** Returns whether the flag matches. The text can be a part of the key or of the description, or a prefix and `*`. */
export function matchesFilter(filter: FlagFilter, flag: Flag): boolean {
  const text = filter.text.value.trim().toLowerCase()
  const key = flag.key.toLowerCase()
  const hasText = text.endsWith('*')
    ? key.startsWith(text.slice(0, -1))
    : key.includes(text) || buildSearchText(flag).toLowerCase().includes(text)
  if (!hasText || (filter.tag.value !== '' && !flag.tags?.includes(filter.tag.value))) return false
  return filter.owner.value === '' || flag.owner === filter.owner.value
}

/** True if one of the filters is set. */
export function isSet(filter: Readonly<Record<string, Signal<string>>>): boolean {
  return Object.values(filter).some(({ value }) => value !== '')
}

export function clear(filter: Readonly<Record<string, Signal<string>>>): void {
  for (const one of Object.values(filter)) one.value = ''
}

/** Returns all values of a property, as options of a filter. */
export function listFilterOptions(read: (flag: Flag) => readonly (string | undefined)[]): string[] {
  const values = new Set([...flags.value.values()].flatMap(read))
  values.delete(undefined)
  return ([...values] as string[]).sort()
}

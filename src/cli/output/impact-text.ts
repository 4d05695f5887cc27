import { describeImpact, listImpactLines } from '../../authoring/impact/describe-impact.ts'
import type { Impact } from '../../authoring/impact/impact.ts'
import { printable } from '../../base/text/printable.ts'
import { formatUtcTime } from './format-ago.ts'

/** Returns '' without an impact, as from an older node. */
export function formatImpact(impact: Impact | undefined, sectionsMax?: number): string {
  const lines = impact ? listImpactLines(describeImpact(impact, formatUtcTime, sectionsMax)) : []
  return lines.map((line) => `${printable(line)}\n`).join('')
}

/** Combines the impacts of consecutive writes. */
export function mergeImpacts(first: Impact | undefined, second: Impact | undefined): Impact | undefined {
  if (!first || !second) return first ?? second
  const distinct = <Item>(a: readonly Item[] = [], b: readonly Item[] = []) => [
    ...new Map([...a, ...b].map((item) => [JSON.stringify(item), item])).values(),
  ]
  const add = (name: 'unlistedFlags' | 'uncheckedFlags') => (first[name] ?? 0) + (second[name] ?? 0) || undefined
  return {
    complete: first.complete && second.complete,
    changes: distinct(first.changes, second.changes),
    notes: distinct(first.notes, second.notes),
    unlistedFlags: add('unlistedFlags'),
    uncheckedFlags: add('uncheckedFlags'),
  }
}

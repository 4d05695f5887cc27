import { useState } from 'preact/hooks'
import { sameJson } from '../../../../evaluation/model/values/same-json.ts'

/**
 * Lets an editor show rows that the user has not filled in yet, without passing them on to the draft. Returns the rows
 * and their setter. Blank rows disappear when the items change in another way, such as by Discard.
 */
export function useBlankRows<Item>(
  items: readonly Item[],
  isBlank: (item: Item) => boolean,
  onChange: (items: readonly Item[]) => void,
): readonly [readonly Item[], (rows: readonly Item[]) => void] {
  const [rows, setRows] = useState<readonly Item[]>([])
  const keepFilled = (all: readonly Item[]) => all.filter((row) => !isBlank(row))
  const matchesItems = (all: readonly Item[]) => sameJson(keepFilled(all), keepFilled(items))
  function change(next: readonly Item[]): void {
    setRows(next)
    if (next.length === 0 || !matchesItems(next)) onChange(keepFilled(next))
  }
  return [rows.some(isBlank) && matchesItems(rows) ? rows : items, change]
}

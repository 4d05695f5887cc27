import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { texts } from '../texts.ts'
import { Button } from './button.tsx'

const t = texts.selection

/** The selected rows of a table. Rows that are no longer shown, for example after a filter, are not selected. */
export interface Selection {
  readonly keys: readonly string[]
  readonly has: (key: string) => boolean
  readonly toggle: (key: string) => void
  readonly toggleAll: () => void
  readonly clear: () => void
  readonly isAll: boolean
}

export function useSelection(shown: readonly string[]): Selection {
  const [chosen, setChosen] = useState<ReadonlySet<string>>(new Set())
  const keys = shown.filter((key) => chosen.has(key))
  const isAll = keys.length > 0 && keys.length === shown.length
  return {
    keys,
    has: (key) => chosen.has(key),
    toggle(key) {
      const next = new Set(keys)
      if (!next.delete(key)) next.add(key)
      setChosen(next)
    },
    toggleAll: () => setChosen(new Set(isAll ? [] : shown)),
    clear: () => setChosen(new Set()),
    isAll,
  }
}

/** The header cell of the checkboxes. */
export function SelectAll({ selection }: { readonly selection: Selection }) {
  const { keys, isAll, toggleAll } = selection
  return (
    <th class="pick">
      <input
        type="checkbox"
        aria-label={t.all}
        checked={isAll}
        ref={(input) => {
          if (input) input.indeterminate = keys.length > 0 && !isAll
        }}
        onChange={toggleAll}
      />
    </th>
  )
}

export function SelectRow({ selection, name }: { readonly selection: Selection; readonly name: string }) {
  return (
    <td class="pick">
      <input
        type="checkbox"
        aria-label={t.one(name)}
        checked={selection.has(name)}
        onChange={() => selection.toggle(name)}
      />
    </td>
  )
}

/** Shows the number of selected rows and the actions for them. */
export function SelectionBar({
  selection: { keys, clear },
  children,
}: {
  readonly selection: Selection
  readonly children: ComponentChildren
}) {
  const count = keys.length > 0 && t.count(keys.length)
  return (
    <>
      <span class="sr" role="status">
        {count}
      </span>
      {count && (
        <div class="selection">
          <b aria-hidden="true">{count}</b>
          {children}
          <Button look="ghost" onClick={clear}>
            {t.clear}
          </Button>
        </div>
      )}
    </>
  )
}

import type { Signal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { texts } from '../texts.ts'
import { Button } from './button.tsx'
import { Icon } from './icon.tsx'
import { focusFirstRow } from './move-focus.ts'

const t = texts.filters

interface FilterBarProps {
  /** Label and placeholder of the text field. Enter and the down arrow key lead from it to the first row. */
  readonly label: string
  readonly text: Signal<string>
  /** The other filters. Narrow windows show them after a click on a button. */
  readonly children: ComponentChildren
}

export function FilterBar({ label, text, children }: FilterBarProps) {
  const [isOpen, setOpen] = useState(false)
  return (
    <div class={isOpen ? 'filters open' : 'filters'}>
      <label class="input">
        <Icon name="search" size={14} />
        <input
          id="filter"
          type="search"
          aria-label={label}
          placeholder={label}
          value={text.value}
          onInput={(event) => {
            text.value = event.currentTarget.value
          }}
          onKeyDown={(event) => {
            if (event.key !== 'ArrowDown' && event.key !== 'Enter') return
            event.preventDefault()
            focusFirstRow()
          }}
        />
      </label>
      <Button look="filterbtn" icon="filter" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {t.open}
      </Button>
      {children}
    </div>
  )
}

interface FilterProps {
  readonly label: string
  readonly chosen: Signal<string>
  readonly values: readonly string[]
}

/** Selects one value, or any. */
export function Filter({ label, chosen, values }: FilterProps) {
  if (values.length === 0) return null
  return (
    <label class={chosen.value === '' ? 'select' : 'select set'}>
      <span>{chosen.value === '' ? label : `${label}: ${chosen.value}`}</span>
      <select
        aria-label={label}
        value={chosen.value}
        onChange={(event) => {
          chosen.value = event.currentTarget.value
        }}
      >
        <option value="">{t.any}</option>
        {values.map((value) => (
          <option value={value}>{value}</option>
        ))}
      </select>
    </label>
  )
}

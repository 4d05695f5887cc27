import { Menu } from '../../components/menu.tsx'
import { isNarrow, widthPx } from '../../components/use-window.ts'
import { createStoredSignal } from '../../state/create-stored-signal.ts'
import { environment, environments, mainEnvironments } from '../../state/scope.ts'
import { texts } from '../../texts.ts'

/** The environments that the user has selected, separated by commas. '' lets the page select those that fit. */
const chosen = createStoredSignal('flags.columns', '')

/** Returns the environments with a column. Phones show only the selected one. */
export function shownColumns(): readonly string[] {
  const names = environments.value
  if (isNarrow()) return [environment.value]
  // Each further column needs 148 px, and the keys grow with the window.
  const fitting = 3 + Math.max(0, Math.floor((widthPx.value - 1_440) / 170))
  const selected = chosen.value.split(',').filter((name) => names.includes(name))
  // Selected columns replace the evaluations, the owner and the lifecycle.
  if (selected.length > 0) return selected.slice(0, widthPx.value > 1_200 ? fitting + 3 : fitting)
  return mainEnvironments(fitting)
}

/** True if the columns need the space of those that are the same in all environments. */
export function areColumnsWide(): boolean {
  return shownColumns().length > 3 + Math.max(0, Math.floor((widthPx.value - 1_440) / 170))
}

/** Selects the environments with a column. */
export function Columns() {
  const shown = shownColumns()
  const names = environments.value
  const hidden = names.length - shown.length
  if (hidden === 0 && chosen.value === '') return null
  const toggle = (name: string) => {
    const next = names.filter((one) => shown.includes(one) !== (one === name))
    chosen.value = next.join()
  }
  return (
    <Menu look="btn wide-only" label={texts.flags.columns(hidden)}>
      <fieldset class="form">
        <legend class="sr">{texts.header.environment}</legend>
        {names.map((name) => (
          <label class="check">
            <input type="checkbox" checked={shown.includes(name)} onChange={() => toggle(name)} />
            {name}
          </label>
        ))}
      </fieldset>
    </Menu>
  )
}

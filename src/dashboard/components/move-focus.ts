import { areLettersOn, fields } from '../state/shortcuts.ts'

const steps: Readonly<Record<string, readonly [number, number]>> = {
  ArrowDown: [1, 0],
  j: [1, 0],
  ArrowUp: [-1, 0],
  k: [-1, 0],
  ArrowRight: [0, 1],
  ArrowLeft: [0, -1],
}

const controls = 'a, button, input'

/**
 * Moves the focus between the controls of a table with the arrow keys, `j` and `k`. Space on the link of a row turns
 * the flag on or off in the selected environment.
 */
export function moveFocus(event: KeyboardEvent): void {
  const target = event.target as HTMLElement
  const row = target.closest('tr')
  if (!target.closest('td') || !row || event.ctrlKey || event.metaKey || event.altKey || target.closest(fields)) return
  if (event.key === ' ' && target.matches('a')) {
    const flag = row.querySelector<HTMLElement>('.here [role=switch]')
    if (flag) event.preventDefault()
    flag?.click()
    return
  }
  const isLetter = event.key.length === 1
  const step = steps[event.key]
  if (!step || (isLetter && areLettersOn.peek() !== 'yes')) return
  const next = neighbor(target, row, step)
  // In the last row, `j` must not select the first row.
  if (next || isLetter) event.preventDefault()
  next?.focus()
  next?.scrollIntoView({ block: 'nearest' })
}

/** Returns the next control in the row, or the control in the same column of the next row. */
function neighbor(from: HTMLElement, row: HTMLTableRowElement, [down, right]: readonly [number, number]) {
  const inRow = (one: Element) => [...one.querySelectorAll<HTMLElement>(controls)].filter((it) => it.checkVisibility())
  if (down === 0) return inRow(row)[inRow(row).indexOf(from) + right]
  const next = down > 0 ? row.nextElementSibling : row.previousElementSibling
  if (!next) return undefined
  const column = from.closest('td')?.cellIndex ?? 0
  const cell = next.children[column]
  return (cell && inRow(cell)[0]) ?? inRow(next)[0]
}

/** Focuses the first row of the visible table or list, to start keyboard navigation. */
export function focusFirstRow(): void {
  document.querySelector<HTMLElement>('tbody a, tbody button, main li a, main li button')?.focus()
}

/**
 * Moves focus to a nearby control when a click removes the focused one, such as a condition's Remove button. Otherwise,
 * keyboard navigation would restart at the top of the page.
 */
export function keepFocus(event: MouseEvent): void {
  // The page can have removed the elements from their parents already.
  const around = event.composedPath().filter((target) => target instanceof Element)
  setTimeout(() => {
    if (document.activeElement !== document.body || around[0]?.isConnected) return
    for (const remaining of around.filter((element) => element.isConnected)) {
      const control = remaining.querySelector<HTMLElement>('button, input, select, textarea, a')
      if (control) return control.focus()
    }
  })
}

import { createStoredSignal } from './create-stored-signal.ts'

/** `no` disables single-letter shortcuts. */
export const areLettersOn = createStoredSignal('flags.letters', 'yes')

/** Global shortcuts, active while no field has the focus. */
export type Shortcuts = Readonly<Record<string, () => void>>

export const fields = 'input:not([type=checkbox], [type=radio], [type=range]), textarea, select, dialog'
/** Maximum milliseconds between the two keys of a shortcut such as `g f`. */
const pairMs = 1_000

/** The shortcuts of the page and of the open screen. */
const active = new Set<Shortcuts>()

/**
 * Adds shortcuts until the returned function is called. Call it in a layout effect, because other effects run after
 * users see the screen.
 */
export function listen(shortcuts: Shortcuts): () => void {
  active.add(shortcuts)
  return () => active.delete(shortcuts)
}

/**
 * Applies the text of the focused field, and clicks the Save button. Fields for names otherwise apply their
 * text when the user leaves them.
 */
export function saveTyped(): void {
  const focused = document.activeElement
  if (focused instanceof HTMLElement && focused.matches(fields)) {
    focused.blur()
    focused.focus()
  }
  // The text can be the first change, which shows the button.
  setTimeout(() => {
    const place = document.querySelector('dialog[open]') ?? document
    place.querySelector<HTMLElement>('[aria-keyshortcuts="Control+S"]')?.click()
  })
}

let before = ''
let beforeMs = 0

/**
 * Runs the shortcut of a key. Ignores keys that an element has handled, and keys with Ctrl, Alt or Meta except those
 * such as Ctrl-K. A pair such as `g n` has precedence over `n`.
 */
function onKey(event: KeyboardEvent): void {
  const isControl = event.ctrlKey || event.metaKey
  const inField = event.target instanceof Element && event.target.closest(fields) !== null
  if (event.defaultPrevented || event.altKey || (!isControl && (inField || areLettersOn.peek() !== 'yes'))) return
  const key = isControl ? `Control ${normalizeKey(event)}` : normalizeKey(event)
  const pair = event.timeStamp - beforeMs < pairMs ? `${before} ${key}` : key
  const all = [...active]
  const action =
    all.find((one) => Object.hasOwn(one, pair))?.[pair] ?? all.find((one) => Object.hasOwn(one, key))?.[key]
  ;[before, beforeMs] = [key, event.timeStamp]
  if (!action) return
  event.preventDefault()
  action()
}

/** Returns the key regardless of Caps Lock. With a non-Latin keyboard layout, letters are those of the same key. */
function normalizeKey({ key, code, shiftKey }: KeyboardEvent): string {
  const latin = /^[^ -~]$/.test(key) && code.startsWith('Key') ? code.slice('Key'.length) : key
  return latin.length > 1 ? latin : shiftKey ? latin.toUpperCase() : latin.toLowerCase()
}

globalThis.addEventListener?.('keydown', onKey)

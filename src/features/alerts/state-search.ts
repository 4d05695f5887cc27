import type { Reported } from './alert-items.ts'
import { AlertItems } from './alert-items.ts'
import { isTestTitle, matchHealthyState, normalizeWord, parseTitleState } from './healthy-states.ts'
import type { JsonPath } from './json-scanner.ts'

/** Fields with the state of an alert, in lower case without separators. */
const stateNames = new Set([
  ...['status', 'state', 'newstatevalue', 'monitorcondition', 'currentstate'],
  ...['transition', 'alerttransition', 'alertstate', 'alertstatus', 'eventtype'],
])
/** Values of `action` that report no problem. */
const calmActions = new Set(['resolved', 'ignored', 'archived', 'assigned'])

/**
 * Searches the message of an unknown sender for a state. Invariants:
 *
 * 1. A message without a known state reports a problem.
 * 2. The outermost state counts: a group of alerts is `firing` while some of them are already `resolved`.
 * 3. A list reports a problem if one of its items does.
 * 4. The title counts only if the message has no state, or if it marks a test.
 */
export class StateSearch {
  /** The states of the outermost level that has any. */
  #states = { depth: Number.POSITIVE_INFINITY, own: {} as Reported, items: new AlertItems() }

  take(path: JsonPath, value: string): void {
    const name = String(path.at(-1))
    if (path.length === 1 && name === 'action' && calmActions.has(value)) this.#takeState(path, value, value)
    else if (name === 'value' && path.at(-2) === 'state') this.#takeState(path.slice(0, -1), value)
    else if (stateNames.has(normalizeWord(name)) && /\D/.test(value) && value !== 'true' && value !== 'false')
      this.#takeState(path, value)
  }

  /** Returns the state if the message reports no problem. */
  findHealthyState(title: string): string | undefined {
    const { own, items } = this.#states
    if (isTestTitle(title)) return 'TEST'
    return own.calm ?? items.calm ?? (own.isPlain ? undefined : matchHealthyState(parseTitleState(title)))
  }

  #takeState(path: JsonPath, value: string, calm = matchHealthyState(value)): void {
    if (path.length > this.#states.depth) return
    if (path.length < this.#states.depth) this.#states = { depth: path.length, own: {}, items: new AlertItems() }
    const { own, items } = this.#states
    const listAt = path.findLastIndex((place) => typeof place === 'number')
    const reported = listAt < 0 ? own : items.at(path.slice(0, listAt + 1).join())
    reported.calm ??= calm
    const isKind = normalizeWord(String(path.at(-1))) === 'eventtype'
    own.isPlain ||= isKind ? value.startsWith('incident.') : /^[a-z_-]{1,20}$/i.test(value)
  }
}

import { effect, type Signal, signal } from '@preact/signals'

/** Returns a signal that persists in browser storage, if available. Not for secrets. */
export function createStoredSignal(name: string, initial: string): Signal<string> {
  const held = signal(initial)
  try {
    held.value = localStorage.getItem(name) ?? initial
    effect(() => localStorage.setItem(name, held.value))
  } catch {
    // Storage is disabled, so the setting lasts as long as the tab.
  }
  return held
}

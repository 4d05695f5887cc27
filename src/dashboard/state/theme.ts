import { effect } from '@preact/signals'
import { createStoredSignal } from './create-stored-signal.ts'

/** `light`, `dark`, or '' for the system's theme. */
const theme = createStoredSignal('flags.theme', '')

effect(() => {
  if (theme.value === '') delete document.documentElement.dataset.theme
  else document.documentElement.dataset.theme = theme.value
})

export function toggleTheme(): void {
  const isDark = theme.value === '' ? matchMedia('(prefers-color-scheme: dark)').matches : theme.value === 'dark'
  theme.value = isDark ? 'light' : 'dark'
}

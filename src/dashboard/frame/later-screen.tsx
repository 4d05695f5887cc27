import { signal } from '@preact/signals'
import type { ComponentChildren, ComponentType } from 'preact'
import { Skeleton } from '../components/states.tsx'

type Screens = typeof import('../screens/other-screens.ts')

const loaded = signal<Screens | undefined>(undefined)

/** Milliseconds until the next attempt to load the other screens. */
const retryMs = 1_000

/** Loads the other screens now, because the node can stop before the user opens one. Repeats a failed request. */
export async function loadScreens(): Promise<void> {
  try {
    loaded.value = await import('../screens/other-screens.ts')
  } catch {
    setTimeout(loadScreens, retryMs)
  }
}

/** Returns a component that shows gray rows, or `until`, while it is loading. */
export function later(name: keyof Screens, until: ComponentChildren = <Skeleton />): ComponentType {
  return () => {
    const Screen = loaded.value?.[name]
    return Screen ? <Screen /> : until
  }
}

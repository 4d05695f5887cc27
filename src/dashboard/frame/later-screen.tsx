import { signal } from '@preact/signals'
import type { ComponentChildren, ComponentType } from 'preact'
import { featureScreens } from '../../features/screens.ts'
import { Skeleton } from '../components/states.tsx'
import type { FeatureScreen } from '../screens/feature-screen.ts'

type Screens = typeof import('../screens/other-screens.ts')

/** By the name of a screen of the core, or the path of a screen of a feature. */
const loaded = signal<Readonly<Record<string, ComponentType>>>({})

export { featureScreens }

/** Milliseconds until the next attempt to load the other screens. */
const retryMs = 1_000

/** Loads the other screens now, because the node can stop before the user opens one. Repeats a failed request. */
export async function loadScreens(): Promise<void> {
  try {
    const ofFeatures = Promise.all(featureScreens.map(async ({ path, load }) => [path, await load()] as const))
    const [ofCore, entries] = await Promise.all([import('../screens/other-screens.ts'), ofFeatures])
    loaded.value = { ...ofCore, ...Object.fromEntries(entries) }
  } catch {
    setTimeout(loadScreens, retryMs)
  }
}

/** Returns a component that shows gray rows, or `until`, while it is loading. */
export function later(name: keyof Screens | FeatureScreen, until: ComponentChildren = <Skeleton />): ComponentType {
  return () => {
    const Screen = loaded.value[typeof name === 'string' ? name : name.path]
    return Screen ? <Screen /> : until
  }
}

import { batch, signal } from '@preact/signals'
import type { ComponentChildren, ComponentType } from 'preact'
import { pageFeatures } from '../../features/screens.ts'
import { Skeleton } from '../components/states.tsx'
import type { Features, Lazy } from '../page-feature.ts'
import { loadedComponents, resolveComponent } from './panels.tsx'

type Screens = typeof import('../screens/other-screens.ts')
type DialogName = 'NewFlag' | 'DeletedFlags'

const coreScreens = signal<Screens | undefined>(undefined)

export const features: Features = {
  screens: pageFeatures.flatMap(({ screens = [] }) => screens),
  flagTabs: pageFeatures.flatMap(({ flagTabs = [] }) => flagTabs),
  panels: pageFeatures.flatMap(({ panels = [] }) => panels).sort((a, b) => (a.order ?? 0) - (b.order ?? 0)),
  usage: pageFeatures.find(({ usage }) => usage)?.usage,
  useGuards: pageFeatures.find(({ useGuards }) => useGuards)?.useGuards,
}

/** Milliseconds until the next attempt to load the other screens. */
const retryMs = 1_000

/** Loads the other screens ahead of time, because the node can stop before the user opens one. Repeats a failed request. */
export async function loadScreens(): Promise<void> {
  const { screens, flagTabs, panels } = features
  const all = [...screens, ...screens.flatMap(({ item }) => item ?? []), ...flagTabs, ...panels]
  try {
    const ofFeatures = Promise.all(all.map(async (lazy) => [lazy, await lazy.load()] as const))
    const [ofCore, entries] = await Promise.all([import('../screens/other-screens.ts'), ofFeatures])
    batch(() => {
      coreScreens.value = ofCore
      loadedComponents.value = new Map<object, unknown>(entries)
    })
  } catch {
    setTimeout(loadScreens, retryMs)
  }
}

/** Returns a component that shows gray rows, or `until`, while it is loading. */
export function lazyScreen(
  screen: Exclude<keyof Screens, DialogName> | Lazy,
  until: ComponentChildren = <Skeleton />,
): ComponentType {
  return () => {
    const Screen: ComponentType | undefined =
      typeof screen === 'string' ? coreScreens.value?.[screen] : resolveComponent(screen)
    return Screen ? <Screen /> : until
  }
}

/** Opens once it has loaded. Never use it for a dialog that turns a flag off. */
export function LazyDialog({ name, onClose }: { readonly name: DialogName; readonly onClose: () => void }) {
  const Dialog = coreScreens.value?.[name]
  return Dialog ? <Dialog onClose={onClose} /> : null
}

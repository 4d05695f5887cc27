import { signal } from '@preact/signals'
import type { ComponentType } from 'preact'
import { type Lazy, type PanelProps, useFeatures } from '../page-feature.ts'

/** The components of features. Empty until all of them are loaded. */
export const loadedComponents = signal<ReadonlyMap<object, unknown>>(new Map())

/** Returns the component of a screen, tab or panel, or undefined while it is loading. */
export function resolveComponent<Props>(lazy: Lazy<Props>): ComponentType<Props> | undefined {
  return loadedComponents.value.get(lazy) as ComponentType<Props> | undefined
}

/** Shows the panels that features add to a place. */
export function Panels<Place extends keyof PanelProps>(props: { readonly place: Place } & PanelProps[Place]) {
  const panels = useFeatures().panels.filter(({ place }) => place === props.place)
  return (
    <>
      {panels.map((panel) => {
        const Panel = resolveComponent(panel as Lazy)
        return Panel && <Panel {...props} />
      })}
    </>
  )
}

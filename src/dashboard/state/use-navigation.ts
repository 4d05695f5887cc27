import { useEffect, useLayoutEffect, useRef } from 'preact/hooks'
import { useLocation } from 'preact-iso/router'
import { isProduction } from '../../base/production.ts'
import { type Features, useFeatures } from '../page-feature.ts'
import { root } from '../root.ts'
import { texts } from '../texts.ts'
import { withScope } from './environment-names.ts'
import { environment, isEnvironmentChosen, namespace, prefersProduction } from './scope.ts'

/** Scroll positions by screen, for the Back button. */
const positions = new Map<string, number>()

/** True after the Back or Forward button, until the screen is shown. */
let isReturning = false
globalThis.addEventListener?.('popstate', () => {
  isReturning = true
})

/**
 * Sets the title of the browser tab. When another screen opens, scrolls to its top and focuses its heading, so that
 * screen readers announce it. The Back button returns to the previous position and to the link that was used there.
 */
export function useNavigation(): void {
  const features = useFeatures()
  const { path } = useLocation()
  const screen = identifyScreen(path)
  const shown = useRef<string | undefined>(undefined)
  const main = document.getElementById('content')
  // The page still shows the previous screen.
  if (main && shown.current !== undefined && shown.current !== screen) positions.set(shown.current, main.scrollTop)
  document.title = buildTitle(path, environment.value, features)
  useEffect(() => {
    const left = shown.current
    shown.current = screen
    const link = isReturning ? left : undefined
    isReturning = false
    if (!main || left === undefined || left === screen) return
    main.scrollTop = link === undefined ? 0 : (positions.get(screen) ?? 0)
    // Long lists render the rows at this position in the next frame.
    requestAnimationFrame(() => requestAnimationFrame(() => restoreFocus(main, link)))
  }, [screen])
}

/** Focuses the link to the screen `left`, or the heading. Leaves the focus in dialogs. */
function restoreFocus(main: HTMLElement, left: string | undefined): void {
  if (document.querySelector('dialog[open]')) return
  const link = [...main.querySelectorAll('a')].find(({ pathname }) => identifyScreen(pathname) === left)
  const target = link ?? main.querySelector('h1') ?? main
  if (!link) target.tabIndex = -1
  target.focus({ preventScroll: true })
}

/** Returns a function that navigates once a request finishes, unless the user has already left this page. */
export function useMoveOn(): (to: string) => void {
  const { path, route } = useLocation()
  return (to) => {
    if (location.pathname === path) route(to)
  }
}

/** Returns the decoded parts of a path below `/ui/`: the screen, the key and the tab. */
function splitPath(path: string): readonly string[] {
  return path.slice(`${root}/ui/`.length).split('/').filter(Boolean).map(decodeURIComponent)
}

/** Identifies a screen. The tabs of a flag are one screen. */
function identifyScreen(path: string): string {
  return splitPath(path).slice(0, 2).join('/') || 'flags'
}

/** Returns the title of the browser tab, with the most specific part first: `new-checkout · production · Flags`. */
function buildTitle(path: string, environment: string, features: Features): string {
  const [screen = 'flags', key, tab = ''] = splitPath(path)
  const { screens, flag, title } = texts
  const ofFeature = features.screens.find((one) => one.path === `${root}/ui/${screen}`)
  const label = screen === 'flags' ? undefined : (ofFeature?.label ?? screens[screen as keyof typeof screens])
  const tabLabel = features.flagTabs.find(({ name }) => name === tab)?.label ?? flag.tabs[tab as keyof typeof flag.tabs]
  return [key, tabLabel, label, key && environment, title].filter(Boolean).join(' · ')
}

/** Keeps the namespace and the environment in the URL, so that a reload or a shared link opens the same view. */
export function useScopeInUrl(): void {
  const { url, path, query, route } = useLocation()
  useLayoutEffect(() => {
    prefersProduction.value =
      ['user', 'now'].includes(identifyScreen(path)) && (!query.env || (isProduction(query.env) && isReturning))
  }, [path])
  const space = namespace.value
  const env = isEnvironmentChosen.value ? environment.value : undefined
  useLayoutEffect(() => {
    const wanted = withScope(url, space, env && environment.peek())
    if (wanted !== url) route(wanted, true)
  }, [url, space, env, route])
}

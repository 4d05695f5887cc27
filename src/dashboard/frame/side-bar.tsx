import { signal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { useLocation } from 'preact-iso/router'
import { get } from '../api/client.ts'
import type { Audit } from '../api/types.ts'
import { Dialog } from '../components/dialog.tsx'
import { now } from '../components/format.ts'
import { Icon } from '../components/icon.tsx'
import type { FeatureScreen } from '../page-feature.ts'
import { paths } from '../screens/paths.ts'
import { isLoaded } from '../state/flags.ts'
import { agreeing, mesh } from '../state/mesh.ts'
import { flags, hasPermission } from '../state/scope.ts'
import { texts } from '../texts.ts'
import { AccountDetails, isMenuOpen, ThemeButton } from './header.tsx'
import { features } from './lazy-screen.tsx'

type Group = keyof typeof texts.groups

/** The entry of a screen of the core. */
interface Place extends Pick<FeatureScreen, 'icon' | 'role' | 'needsFlags' | 'isShown'> {
  readonly name: keyof typeof paths
}

const hasConflicts = signal(false)

const groups: Readonly<Record<Group, readonly Place[]>> = {
  release: [
    { name: 'flags', icon: 'flag' },
    { name: 'rollouts', icon: 'rollouts', needsFlags: true },
    { name: 'user', icon: 'user', needsFlags: true },
    { name: 'now', icon: 'now' },
  ],
  organize: [
    { name: 'segments', icon: 'segments' },
    { name: 'environments', icon: 'environments' },
  ],
  administration: [
    { name: 'keys', icon: 'key', role: 'admin' },
    { name: 'import', icon: 'import', role: 'write' },
    { name: 'mesh', icon: 'mesh', role: 'admin' },
    { name: 'conflicts', icon: 'conflicts', isShown: () => hasConflicts.value },
  ],
}

/** The screens in the bar of a narrow window. The dialog behind its last button has all of them. */
const alwaysShown: ReadonlySet<string> = new Set(['flags', 'rollouts', 'now'])

/** Conflicts come to light when nodes get back in sync, so it looks then, and once a minute. */
function useConflictCheck(): void {
  const version = `${agreeing.value} ${Math.floor(now.value / 60_000)}`
  // The search keeps the node busy, so the flags go first.
  const shouldCheck = isLoaded.value && (mesh.value?.members.length ?? 0) > 1
  useEffect(() => {
    if (!shouldCheck) return
    get<Audit>('/audit', { conflict: 'true', limit: 200 }).then(
      ({ entries }) => (hasConflicts.value = entries.length > 0),
      // There may be some, and their page explains the error.
      () => (hasConflicts.value = true),
    )
  }, [version, shouldCheck])
}

export function SideBar() {
  useConflictCheck()
  const here = useHere()
  return (
    <nav class="side" aria-label={texts.title}>
      <Places here={here} />
      <button
        type="button"
        class={alwaysShown.has(here) ? 'morebtn' : 'morebtn here'}
        aria-haspopup="dialog"
        onClick={() => (isMenuOpen.value = true)}
      >
        <Icon name="more" />
        <span class="lbl">{texts.header.more}</span>
        <Pending count={features.screens.reduce((sum, screen) => sum + (screen.pendingCount?.() ?? 0), 0)} />
      </button>
    </nav>
  )
}

/** Returns the name of the current screen, or its path for a screen of a feature. */
function useHere(): string {
  const { path } = useLocation()
  if (path === paths.audit) return 'now'
  const places = [...Object.entries(paths), ...features.screens.map((screen) => [screen.path, screen.path] as const)]
  return places.find(([, start]) => path === start || path.startsWith(`${start}/`))?.[0] ?? 'flags'
}

type Entry = Omit<FeatureScreen, 'group' | 'load'> & { readonly name: string }

/** Returns the entries of the core and of the features in a group. */
function listEntries(group: Group): readonly Entry[] {
  const ofFeatures = (next?: Place['name']) =>
    features.screens
      .filter((screen) => screen.group === group && screen.before === next)
      .map((screen) => ({ ...screen, name: screen.path }))
  const entries = groups[group].flatMap((place) => [
    ...ofFeatures(place.name),
    { ...place, path: paths[place.name], label: texts.screens[place.name] },
  ])
  return [...entries, ...ofFeatures()]
}

function Places({ here }: { readonly here: string }) {
  const isEmpty = isLoaded.value && flags.value.size === 0
  const isListed = ({ name, role, needsFlags, isShown }: Entry) =>
    name === here || ((!role || hasPermission(role)) && !(needsFlags && isEmpty) && (isShown?.() ?? true))
  return (Object.keys(groups) as Group[]).map((group) => (
    <>
      {listEntries(group).some(isListed) && <p class="group">{texts.groups[group]}</p>}
      {listEntries(group)
        .filter(isListed)
        .map(({ name, icon, path, label, pendingCount }) => (
          <a
            key={name}
            href={path}
            class={alwaysShown.has(name) ? '' : 'more'}
            aria-current={name === here ? 'page' : undefined}
          >
            <Icon name={icon} />
            <span class="lbl">{label}</span>
            {name === 'flags' && <i>{flags.value.size.toLocaleString('en')}</i>}
            <Pending count={pendingCount?.() ?? 0} />
          </a>
        ))}
    </>
  ))
}

/** Shows the number of items that wait for the user, such as open proposals. */
function Pending({ count }: { readonly count: number }) {
  return count > 0 && <i class="warn">{count}</i>
}

/** Opens all screens, the namespace, the theme and the account in windows that are too narrow to show them. */
export function MoreDialog() {
  const here = useHere()
  if (!isMenuOpen.value) return null
  const close = () => {
    isMenuOpen.value = false
  }
  return (
    <Dialog heading={texts.header.more} onClose={close}>
      {/* biome-ignore lint/a11y/useKeyWithClickEvents: Enter on a link also clicks it. */}
      <nav class="places" aria-label={texts.title} onClick={close}>
        <Places here={here} />
      </nav>
      <div class="scope">
        <ThemeButton />
      </div>
      <AccountDetails />
    </Dialog>
  )
}

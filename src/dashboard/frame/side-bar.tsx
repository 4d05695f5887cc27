import { useLocation } from 'preact-iso/router'
import { Dialog } from '../components/dialog.tsx'
import { Icon } from '../components/icon.tsx'
import type { FeatureScreen } from '../page-feature.ts'
import { paths } from '../screens/paths.ts'
import { isLoaded } from '../state/flags.ts'
import { flags, may } from '../state/scope.ts'
import { arrivalText } from '../state/travel.ts'
import { lastWrite } from '../state/writes.ts'
import { texts } from '../texts.ts'
import { AccountDetails, isMenuOpen, ThemeButton } from './header.tsx'
import { features } from './lazy-screen.tsx'

type Group = keyof typeof texts.groups

/** The entry of a screen of the core. */
interface Place extends Pick<FeatureScreen, 'icon' | 'role' | 'needsFlags'> {
  readonly name: keyof typeof paths
}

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
    { name: 'audit', icon: 'audit' },
    { name: 'mesh', icon: 'mesh' },
    { name: 'conflicts', icon: 'conflicts', needsFlags: true },
  ],
}

/** The screens in the bar of a narrow window. The dialog behind its last button has all of them. */
const alwaysShown: ReadonlySet<string> = new Set(['flags', 'rollouts', 'now'])

export function SideBar() {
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
      {lastWrite.value && (
        <p class="foot">
          {texts.mesh.lastWrite}: {arrivalText(lastWrite.value)}
        </p>
      )}
    </nav>
  )
}

/** Returns the name of the current screen, or its path for a screen of a feature. */
function useHere(): string {
  const { path } = useLocation()
  const places = [...Object.entries(paths), ...features.screens.map((screen) => [screen.path, screen.path] as const)]
  return places.find(([, start]) => path === start || path.startsWith(`${start}/`))?.[0] ?? 'flags'
}

type Entry = Omit<FeatureScreen, 'group' | 'load'> & { readonly name: string }

/** Returns the entries of the core and of the features in a group. */
function entriesOf(group: Group): readonly Entry[] {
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
    name === here || ((!role || may(role)) && !(needsFlags && isEmpty) && (isShown?.() ?? true))
  return (Object.keys(groups) as Group[]).map((group) => (
    <>
      <p class="group">{texts.groups[group]}</p>
      {entriesOf(group)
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

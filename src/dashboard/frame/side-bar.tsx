import { useLocation } from 'preact-iso/router'
import type { Role } from '../../base/roles.ts'
import { Dialog } from '../components/dialog.tsx'
import { Icon, type IconName } from '../components/icon.tsx'
import { paths } from '../screens/paths.ts'
import { hasApprovals, proposals } from '../state/approvals.ts'
import { isLoaded } from '../state/flags.ts'
import { flags, may } from '../state/scope.ts'
import { arrivalText } from '../state/travel.ts'
import { lastWrite } from '../state/writes.ts'
import { texts } from '../texts.ts'
import { AccountDetails, isMenuOpen, NamespaceChoice, ThemeButton } from './header.tsx'
import { featureScreens } from './later-screen.tsx'

type PlaceName = keyof typeof paths

interface Place {
  readonly name: PlaceName
  readonly icon: IconName
  /** The minimum role. Keys with a lower role do not see the entry. */
  readonly role?: Role
  /** True for screens that are empty without flags. The search always has them. */
  readonly needsFlags?: boolean
  /** True for the screen that is empty while no environment requires approval. */
  readonly needsApprovals?: boolean
}

const groups: Readonly<Record<keyof typeof texts.groups, readonly Place[]>> = {
  release: [
    { name: 'flags', icon: 'flag' },
    { name: 'rollouts', icon: 'rollouts', needsFlags: true },
    { name: 'user', icon: 'user', needsFlags: true },
    { name: 'proposals', icon: 'proposals', needsApprovals: true },
    { name: 'now', icon: 'now' },
  ],
  organize: [
    { name: 'segments', icon: 'segments' },
    { name: 'environments', icon: 'environments' },
    { name: 'stale', icon: 'stale', needsFlags: true },
  ],
  administration: [
    { name: 'keys', icon: 'key', role: 'admin' },
    { name: 'people', icon: 'people', role: 'admin' },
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
        <OpenProposals />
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
  const places = [...Object.entries(paths), ...featureScreens.map((screen) => [screen.path, screen.path] as const)]
  return places.find(([, start]) => path === start || path.startsWith(`${start}/`))?.[0] ?? 'flags'
}

type Entry = Omit<Place, 'name'> & { readonly name: string; readonly path: string; readonly label: string }

/** Returns the entry of a screen, after those of the features that precede it. */
function entriesOf(place: Place): readonly Entry[] {
  const ofFeatures = featureScreens.filter(({ before }) => before === place.name)
  const own = { ...place, path: paths[place.name], label: texts.screens[place.name] }
  return [...ofFeatures.map((screen) => ({ ...screen, name: screen.path })), own]
}

function Places({ here }: { readonly here: string }) {
  const isEmpty = isLoaded.value && flags.value.size === 0
  const isShown = ({ name, role, needsFlags, needsApprovals }: Entry) =>
    name === here || ((!role || may(role)) && !(needsFlags && isEmpty) && !(needsApprovals && !hasApprovals.value))
  return (Object.keys(groups) as (keyof typeof groups)[]).map((group) => (
    <>
      <p class="group">{texts.groups[group]}</p>
      {groups[group]
        .flatMap(entriesOf)
        .filter(isShown)
        .map(({ name, icon, path, label }) => (
          <a
            key={name}
            href={path}
            class={alwaysShown.has(name) ? '' : 'more'}
            aria-current={name === here ? 'page' : undefined}
          >
            <Icon name={icon} />
            <span class="lbl">{label}</span>
            {name === 'flags' && <i>{flags.value.size.toLocaleString('en')}</i>}
            {name === 'proposals' && <OpenProposals />}
          </a>
        ))}
    </>
  ))
}

/** Shows the number of changes that still need an approval. */
function OpenProposals() {
  const count = proposals.value?.filter(({ state }) => state === 'open').length ?? 0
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
        <NamespaceChoice />
        <ThemeButton />
      </div>
      <AccountDetails />
    </Dialog>
  )
}

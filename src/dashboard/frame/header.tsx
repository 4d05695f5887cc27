import { signal } from '@preact/signals'
import { apiKey } from '../api/client.ts'
import { Button } from '../components/button.tsx'
import { CopyButton } from '../components/copy.tsx'
import { Facts } from '../components/facts.tsx'
import { Icon } from '../components/icon.tsx'
import { Menu } from '../components/menu.tsx'
import { paths } from '../screens/paths.ts'
import { describeRequiredApprovals } from '../state/approvals.ts'
import { chooseNamespace, lostSince } from '../state/connection.ts'
import { agreeing, cutOffSince, members, mesh } from '../state/mesh.ts'
import {
  chooseEnvironment,
  environment,
  environments,
  hasPermission,
  isProduction,
  namespace,
  self,
} from '../state/scope.ts'
import { isSignedIn, signOut } from '../state/session.ts'
import { toggleTheme } from '../state/theme.ts'
import { taskTexts } from '../texts/tasks.ts'
import { texts } from '../texts.ts'
import { isNamingEnvironment, NewEnvironment } from './new-environment.tsx'
import { isSearching } from './palette.tsx'

function NamespaceChoice() {
  const names = new Set([...(self.value?.namespaces ?? []), namespace.value])
  return (
    <label class="select ns">
      <span class="quiet">{texts.header.namespace}</span>
      <span class="ellipsis">{namespace.value}</span>
      <select
        aria-label={texts.header.namespace}
        value={namespace.value}
        onChange={(event) => void chooseNamespace(event.currentTarget.value)}
      >
        {[...names].map((name) => (
          <option value={name}>{name}</option>
        ))}
      </select>
    </label>
  )
}

const label = texts.header.theme

export function ThemeButton() {
  return (
    <button type="button" class="iconbtn themebtn" aria-label={label} title={label} onClick={toggleTheme}>
      <Icon name="moon" />
    </button>
  )
}

const t = texts.header

/** Shows the name of the API key. A click opens its details and the button to log out. */
function Account() {
  const me = self.value
  if (!me) return null
  if (!me.keyed) return <span class="badge who">{t.openNode}</span>
  return (
    <Menu look="select who" label={<span class="ellipsis">{me.name}</span>}>
      <AccountDetails />
    </Menu>
  )
}

/** Shows the permissions of the API key, and logs the user out. Unsaved changes stay. */
export function AccountDetails() {
  const me = self.value
  if (!me) return null
  if (!me.keyed) return <p class="quiet">{t.openNode}</p>
  return (
    <div class="form">
      <b class="ellipsis">{me.name}</b>
      {(me.grants ?? [me]).map(({ role, namespaces, environments }) => (
        <Facts
          of={{
            [t.role]: role,
            [t.namespaces]: namespaces?.join(', ') || t.all,
            [t.environments]: environments?.join(', ') ?? t.all,
          }}
        />
      ))}
      {isSignedIn.value && apiKey.value !== undefined && (
        <p class="quiet">
          {t.token} <CopyButton text={apiKey.value} />
        </p>
      )}
      <Button onClick={signOut}>{t.logOut}</Button>
    </div>
  )
}

/** Shows one dot for the whole mesh, green while all nodes are healthy. The Mesh screen has the details. */
function MeshStatus() {
  const seen = mesh.value
  const isCutOff = (lostSince.value ?? cutOffSince.value) !== undefined
  const count = members.value.length
  const isHealthy = !isCutOff && agreeing.value === count
  const text = !seen ? t.connecting : isCutOff ? t.cutOff : t.nodes(agreeing.value, count)
  return (
    <a class="status" href={paths.mesh} title={seen && t.connectedTo(seen.self.name)}>
      <i class={!seen ? 'wait' : isHealthy ? 'ok' : 'warn'} />
      {seen && !isCutOff ? (
        <>
          <span aria-hidden="true">{text}</span>
          <span class="sr">{t.agree(agreeing.value, count)}</span>
        </>
      ) : (
        text
      )}
    </a>
  )
}

/** True while the dialog with all screens is open. */
export const isMenuOpen = signal(false)

export function Header() {
  return (
    <header class="top">
      <button
        type="button"
        class="btn menubtn"
        aria-haspopup="dialog"
        onClick={() => {
          isMenuOpen.value = true
        }}
      >
        <Icon name="menu" />
        {t.menu}
      </button>
      <a class="brand" href={paths.flags} aria-label={t.home}>
        <svg width="20" height="20" viewBox="0 0 20 20" aria-hidden="true" class="logo">
          <circle cx="10" cy="10" r="7.2" opacity=".35" />
          <path d="M7 14.5V5.5h6.5l-1.4 2.3 1.4 2.3H7" fill="currentColor" stroke-linejoin="round" />
        </svg>
        <span>{texts.title}</span>
      </a>
      <NamespaceChoice />
      <EnvironmentChoice />
      <button type="button" class="find" aria-keyshortcuts="Control+K" onClick={openSearch}>
        <Icon name="search" size={14} />
        <span>{t.search}</span>
        <kbd>Ctrl K</kbd>
      </button>
      <MeshStatus />
      <ThemeButton />
      <Account />
      <NewEnvironment />
    </header>
  )
}

function openSearch(): void {
  isSearching.value = true
}

/** Highlights production with a filled badge, and environments that require approval with a lock. */
function EnvironmentChoice() {
  const name = environment.value
  return (
    <label class={isProduction(name) ? 'select envbadge' : 'select'} title={describeRequiredApprovals(name)}>
      {!isProduction(name) && <span class="quiet envlabel">{t.environment}</span>}
      {describeRequiredApprovals(name) && <Icon name="lock" size={14} />}
      <span class="ellipsis">{name}</span>
      <select
        id="environment"
        aria-label={t.environment}
        value={name}
        onChange={(event) => {
          const chosen = event.currentTarget.value
          event.currentTarget.value = name
          if (chosen === '') isNamingEnvironment.value = true
          else chooseEnvironment(chosen)
        }}
      >
        {environments.value.map((one) => (
          <option value={one}>{one}</option>
        ))}
        {hasPermission('write') && <option value="">{taskTexts.environment.option}</option>}
      </select>
    </label>
  )
}

import './styles/tokens.css'
import './styles/base.css'
import './styles/shell.css'
import './styles/navigation.css'
import './styles/controls.css'
import './styles/table.css'
import './styles/overlays.css'
import './styles/screens.css'
import './styles/flag.css'
import './styles/targeting.css'
import './styles/targets.css'
import './styles/lists.css'
import './styles/narrow.css'
import './state/theme.ts'
import { effect } from '@preact/signals'
import { render } from 'preact'
import { isLockedOut } from './api/client.ts'
import { App } from './app.tsx'
import { loadScreens } from './frame/lazy-screen.tsx'
import { root } from './root.ts'
import { paths } from './screens/paths.ts'
import { follow } from './state/connection.ts'
import { isLoaded } from './state/flags.ts'
import { resumeSignIn } from './state/session.ts'

/** Milliseconds for which the page waits for the first flags, because it renders faster once than twice. */
const timeoutMs = 150

/** Resolves when the page can show the flags or the login, or after a short time. */
function firstResponses(): Promise<void> {
  return new Promise((resolve) => {
    effect(() => {
      if (isLoaded.value || isLockedOut.value) resolve()
    })
    setTimeout(resolve, timeoutMs)
  })
}

// After each navigation, browsers resolve a relative address of the icon against the new URL.
const icon = document.querySelector<HTMLLinkElement>('link[rel=icon]')
icon?.setAttribute('href', icon.href)

if (!(await resumeSignIn())) {
  void follow()
  // The flag list needs no other screen, so their code should not compete with its first render.
  const isFlagList = [`${root}/`, paths.flags].includes(location.pathname)
  if (!isFlagList) void loadScreens()
  await firstResponses()
  const place = document.getElementById('page') as HTMLElement
  // Preact would keep the static header next to the login.
  place.replaceChildren()
  render(<App />, place)
  if (isFlagList) void loadScreens()
}

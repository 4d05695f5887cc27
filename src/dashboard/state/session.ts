import { signal } from '@preact/signals'
import { type AskOptions, apiKey, callApi, isLockedOut, type NodeResponse, Problem } from '../api/client.ts'
import { root } from '../root.ts'
import { retryMsMin, timeoutMs, useKey } from './connection.ts'
import { createStoredSignal } from './create-stored-signal.ts'
import { openLinkedScope } from './scope.ts'

interface Provider {
  /** Host of the identity provider, or null if people need an API key. */
  readonly issuer: string | null
  /** Where the provider sends browsers back. */
  readonly url: string | null
  /** Name of the provider for people. Default: its host. */
  readonly name?: string
}

interface Session {
  readonly token: string
  readonly expiresInSeconds: number
  readonly renewal?: string
}

/** What the tab remembers while it is at the provider. */
interface Pending {
  readonly secret: string
  /** The path to return to. */
  readonly back: string
}

/** The identity provider of the mesh. Undefined until the node answers. */
export const provider = signal<Provider | undefined>(undefined)
/** Why the last sign-in failed. */
export const signInProblem = signal<Error | undefined>(undefined)
/** True while this tab has a session instead of an API key. */
export const isSignedIn = signal(false)

const pendingName = 'flags.signIn'
/** `yes` after a sign-in and `key` after a login, so that a reload returns without a click. Contains no secret. */
const remembered = createStoredSignal('flags.signedIn', '')
/** In the URL of the page: another node sent the browser here to sign in. */
const wanted = 'signIn'

/** Logs in with an API key. The node sets a cookie that restores the login for a day. */
export async function logIn(secret: string): Promise<void> {
  void useKey(secret)
  const before = remembered.peek()
  // Before the request, because the user may reload the page between the cookie and the next line.
  remembered.value = 'key'
  try {
    await callApi('/login', { method: 'POST', credentials: 'same-origin', warnings: 'toast' })
  } catch {
    // The key has no access, or the page is connected to another host. The login then lasts until a reload.
    // The user can already have logged in with another key.
    if (apiKey.peek() === secret) remembered.value = before
  }
}

async function resumeLogin(): Promise<void> {
  try {
    const { body } = await askPatiently<{ token: string | null }>('/login', { credentials: 'same-origin' })
    apiKey.value = body.token ?? undefined
  } catch {
    // The page asks for the key.
  }
}

/** Asks the node for its identity provider. Older nodes have none. */
export async function readProvider(): Promise<void> {
  const response = await askPatiently<Provider>('/sign-in').catch(() => undefined)
  provider.value = response?.body ?? { issuer: null, url: null }
}

/** Repeats a request that got no response, because browsers cancel requests while the computer changes networks. */
async function askPatiently<T>(path: string, options?: AskOptions): Promise<NodeResponse<T>> {
  let untilMs: number | undefined
  while (true) {
    try {
      return await callApi<T>(path, options)
    } catch (error) {
      // From the first failure, because a request can also fail after a long wait.
      untilMs ??= performance.now() + timeoutMs
      if (error instanceof Problem || performance.now() > untilMs) throw error
    }
    await new Promise((resolve) => setTimeout(resolve, retryMsMin))
  }
}

/**
 * Sends the browser to the identity provider. Goes to the address that the provider knows first, because browsers share
 * no storage between addresses.
 */
export async function signIn(prompt?: 'none' | 'login'): Promise<void> {
  const { url } = provider.peek() ?? {}
  if (url && new URL(url).origin !== location.origin) return location.assign(`${url}/?${wanted}=1`)
  const secret = toBase64Url(crypto.getRandomValues(new Uint8Array(32)))
  const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(secret))
  const body = { hash: toBase64Url(new Uint8Array(digest)), prompt }
  try {
    const response = await callApi<{ url: string }>('/sign-in/begin', { method: 'POST', body, warnings: 'none' })
    const back = location.pathname + withoutSignIn(location.search)
    sessionStorage.setItem(pendingName, JSON.stringify({ secret, back } satisfies Pending))
    location.assign(response.body.url)
  } catch (error) {
    remembered.value = ''
    signInProblem.value = error as Error
  }
}

/** Continues a sign-in at the start of the page. Returns true if the browser leaves the page. */
export async function resumeSignIn(): Promise<boolean> {
  const given = new URLSearchParams(location.search)
  const pending = takePending()
  if (pending && given.has('state')) {
    const response = location.search
    // Before the request: a reload would otherwise send the code again, which ends the session.
    history.replaceState(null, '', pending.back.startsWith(`${root}/`) ? pending.back : `${root}/`)
    openLinkedScope()
    if (given.get('error') === 'login_required') remembered.value = ''
    else await finish(response, pending.secret)
    return false
  }
  if (remembered.peek() === 'key' && !given.has(wanted)) {
    await resumeLogin()
    return false
  }
  if (remembered.peek() === '' && !given.has(wanted)) return false
  await readProvider()
  if (!provider.peek()?.issuer) return false
  await signIn(given.has(wanted) ? undefined : 'none')
  return signInProblem.peek() === undefined
}

async function finish(response: string, secret: string): Promise<void> {
  try {
    // Before the request, because the provider accepts the code only once.
    remembered.value = 'yes'
    const { body } = await callApi<Session>('/sign-in/finish', {
      method: 'POST',
      body: { response, secret },
      warnings: 'none',
    })
    keep(body)
  } catch (error) {
    remembered.value = ''
    signInProblem.value = error as Error
  }
}

/** Milliseconds until the next attempt to renew a session. */
const retryMs = 30_000
let renewing: ReturnType<typeof setTimeout> | undefined

/** Uses the token as API key, and renews it before it expires. Renews once at a time, because a renewal works once. */
function keep({ token, renewal, expiresInSeconds }: Session): void {
  apiKey.value = token
  isSignedIn.value = true
  if (renewal === undefined) return
  renewing = setTimeout(() => void renew(renewal), expiresInSeconds * 750)
}

async function renew(renewal: string): Promise<void> {
  try {
    const { body } = await callApi<Session>('/sign-in/renew', { method: 'POST', body: { renewal }, warnings: 'none' })
    keep(body)
    // The session had expired, for example while the computer slept.
    if (isLockedOut.peek()) void useKey(body.token)
  } catch (error) {
    // Without a response, the page may reach another node soon. After a rejection, it shows the login.
    const isRejected = error instanceof Problem && error.status < 500 && error.status !== 429
    if (!isRejected) renewing = setTimeout(() => void renew(renewal), retryMs)
  }
}

/** Forgets the session of this tab. The provider may still know the browser. */
export function signOut(): void {
  clearTimeout(renewing)
  const options = { method: 'DELETE', credentials: 'same-origin', keepalive: true, warnings: 'toast' } as const
  if (remembered.peek() === 'key') void callApi('/login', options).catch(() => {})
  remembered.value = ''
  isSignedIn.value = false
  isLockedOut.value = true
  void useKey(undefined)
}

function takePending(): Pending | undefined {
  try {
    const text = sessionStorage.getItem(pendingName)
    sessionStorage.removeItem(pendingName)
    return text === null ? undefined : JSON.parse(text)
  } catch {
    return undefined
  }
}

function withoutSignIn(search: string): string {
  const parameters = new URLSearchParams(search)
  parameters.delete(wanted)
  return parameters.size > 0 ? `?${parameters}` : ''
}

function toBase64Url(bytes: Uint8Array): string {
  return btoa(String.fromCharCode(...bytes))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replaceAll('=', '')
}

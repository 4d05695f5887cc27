import { spawn } from 'node:child_process'
import { mkdirSync, rmSync, statSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { CommandError, RejectedError } from '../command-error.ts'
import type { Terminal } from '../output/terminal.ts'
import { type ApiClient, createApiClient } from './api-client.ts'
import { type Profile, profilesFile, readProfile, readProfiles, writeProfiles } from './profiles.ts'

interface SessionResponse {
  readonly token: string
  readonly expiresInSeconds: number
  readonly renewal?: string
}

interface DeviceResponse {
  readonly userCode: string
  readonly url: string
  readonly completeUrl?: string
  readonly ticket: string
  readonly intervalSeconds: number
  readonly expiresInSeconds: number
}

/** Milliseconds after which a lock belongs to a command that was killed. */
const lockMs = 60_000

/** Opens a URL in the browser. Does nothing without one, for example over SSH. */
export function openBrowser(url: string): void {
  if (!/^https?:/.test(url)) return
  const opener = { darwin: 'open', win32: 'explorer' }[process.platform as string] ?? 'xdg-open'
  const child = spawn(opener, [url], { stdio: 'ignore', detached: true })
  child.on('error', () => {})
  child.unref()
}

/** Returns the host of the identity provider, or null if people need an API key. Older nodes have no sign-in. */
export async function fetchProvider(api: ApiClient): Promise<string | null> {
  try {
    return ((await api.request({ method: 'GET', path: '/sign-in' })) as { readonly issuer: string | null }).issuer
  } catch (error) {
    if (error instanceof RejectedError) return null
    throw error
  }
}

/**
 * Signs a person in with a browser on any device. Returns the part of the profile that contains the session. `wait` is
 * the timer.
 */
export async function signIn(
  api: Pick<ApiClient, 'request'>,
  terminal: Pick<Terminal, 'err' | 'watched'>,
  wait: (ms: number) => Promise<void> = delay,
): Promise<Pick<Profile, 'apiKey' | 'session'>> {
  const device = (await api.request({ method: 'POST', path: '/sign-in/device' })) as DeviceResponse
  const url = device.completeUrl ?? device.url
  terminal.err(`Open ${url} and confirm the code ${device.userCode}.\n`)
  if (terminal.watched) openBrowser(url)
  const body = JSON.stringify({ ticket: device.ticket })
  let { intervalSeconds } = device
  for (let waited = 0; waited < device.expiresInSeconds; waited += intervalSeconds) {
    await wait(intervalSeconds * 1_000)
    const response = await api.request({ method: 'POST', path: '/sign-in/device/finish', body }).catch(laterIfBusy)
    if ('token' in (response as object)) return toProfileSession(response as SessionResponse)
    if ((response as { readonly slowDown?: true }).slowDown) intervalSeconds += slowDownSeconds
  }
  throw new CommandError('The code has expired. Run flags-mesh login again.')
}

/** Seconds by which the interval grows each time that the provider asks for it (RFC 8628, section 3.5). */
const slowDownSeconds = 5

/** The person can still confirm the code after a node or the provider was unavailable or overloaded. */
function laterIfBusy(error: unknown): { readonly slowDown: true } {
  if (error instanceof RejectedError && [429, 503].includes(error.status)) return { slowDown: true }
  throw error
}

function toProfileSession({ token, renewal, expiresInSeconds }: SessionResponse): Pick<Profile, 'apiKey' | 'session'> {
  // Long before the end, so that a command does not lose its session halfway.
  const renewAt = new Date(Date.now() + expiresInSeconds * 500).toISOString()
  return { apiKey: token, ...(renewal && { session: { renewal, renewAt } }) }
}

/** Returns a profile, as `readProfile` does. Renews its session first if that is due. */
export async function readFreshProfile(name: string | undefined, env: NodeJS.ProcessEnv): Promise<Profile | undefined> {
  const profile = readProfile(name, env)
  if (!isDue(profile) || env.FLAGS_API_KEY) return profile
  return locked(`${profilesFile(env)}.lock`, async () => {
    // Another command may have renewed it. A renewal works once.
    const existing = readProfile(name, env)
    if (!existing || !isDue(existing)) return existing
    const renewed = { ...existing, ...(await renew(existing)) }
    const { current, profiles } = readProfiles(env)
    writeProfiles({ ...(current && { current }), profiles: { ...profiles, [name ?? current ?? '']: renewed } }, env)
    return renewed
  })
}

function isDue(profile: Profile | undefined): boolean {
  return profile?.session !== undefined && Date.parse(profile.session.renewAt) <= Date.now()
}

async function renew({ url, session }: Profile): Promise<Pick<Profile, 'apiKey' | 'session'>> {
  const body = JSON.stringify({ renewal: session?.renewal })
  try {
    const api = createApiClient({ urls: url })
    return toProfileSession((await api.request({ method: 'POST', path: '/sign-in/renew', body })) as SessionResponse)
  } catch (error) {
    if (!(error instanceof RejectedError) || error.status >= 500) throw error
    throw new CommandError(`Your session has ended. Run flags-mesh login ${url}.`)
  }
}

/** Runs `work` in one process at a time. */
async function locked<T>(path: string, work: () => Promise<T>): Promise<T> {
  while (!tryLock(path)) await delay(50)
  try {
    return await work()
  } finally {
    rmSync(path, { recursive: true, force: true })
  }
}

function tryLock(path: string): boolean {
  try {
    mkdirSync(path)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    const { mtimeMs } = statSync(path, { throwIfNoEntry: false }) ?? { mtimeMs: Date.now() }
    if (Date.now() - mtimeMs > lockMs) rmSync(path, { recursive: true, force: true })
    return false
  }
}

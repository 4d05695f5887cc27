import { signal } from '@preact/signals'
import { isHidden, onVisibility } from '../../base/hidden-tab.ts'
import { apiKey, callApi, isLockedOut, isReachable, nodeUrl, noteLoad, Problem } from '../api/client.ts'
import { readStream } from '../api/stream.ts'
import type { Self } from '../api/types.ts'
import { type FlagsEvent, forgetFlags, onFlags } from './flags.ts'
import { mesh, refreshMesh } from './mesh.ts'
import { hasNamespaceRole, namespace, self } from './scope.ts'

/** Time at which the connection was lost. Undefined while the node responds. */
export const lostSince = signal<Date | undefined>(undefined)
/** Milliseconds before the page reports a lost connection. A restart takes less. */
export const timeoutMs = 2_000
/** Milliseconds before the first retry of an unanswered request. */
export const retryMsMin = 250
const retryMsMax = 4_000
/** Milliseconds to wait for the first response of a connection. A frozen node accepts it and never responds. */
const responseMsMax = 10_000

let following: AbortController | undefined

/**
 * Follows the changes of the current namespace, and ends earlier subscriptions. Call it after the key or the namespace
 * has changed.
 */
export async function follow(): Promise<void> {
  following?.abort()
  following = new AbortController()
  const { signal } = following
  forgetFlags()
  let position = ''
  let retryMs = retryMsMin
  while (!signal.aborted) {
    try {
      await identify(signal)
      if (isLockedOut.peek()) return
      await readStream({
        namespace: namespace.peek(),
        signal,
        position,
        onOpen() {
          noteLoad('flags')
          lostSince.value = undefined
          retryMs = retryMsMin
          refreshMesh()
        },
        async onFlags(data) {
          const event: FlagsEvent = JSON.parse(data)
          await onFlags(event, signal)
          position = event.position
          refreshMesh()
        },
      })
      if (isHidden()) {
        await shown(signal)
        continue
      }
    } catch (error) {
      if (error instanceof Problem && error.status === 401) return
      noteLoad('flags', error)
      if (error instanceof Problem) {
        retryMs = Math.max(retryMs, error.retryAfterMs)
        // A node that rejects the stream can still answer other requests.
        refreshMesh()
      }
    }
    if (signal.aborted) return
    lostSince.value ??= new Date()
    await new Promise((resolve) => setTimeout(resolve, retryMs))
    retryMs = Math.min(retryMsMax, retryMs * 2)
    if (Date.now() - lostSince.value.getTime() > timeoutMs) await moveOn()
  }
}

/** Resolves when the user sees the tab, or when the signal aborts. */
function shown(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const look = () => {
      if (isHidden() && !signal.aborted) return
      forget()
      resolve()
    }
    const forget = onVisibility(look)
    signal.addEventListener('abort', look, { once: true })
  })
}

/**
 * Connects to another node that responds: first the node that served the page, then nodes that were alive in the last
 * state of the mesh.
 */
async function moveOn(): Promise<void> {
  const alive = (mesh.peek()?.members ?? []).filter(({ state }) => state === 'alive').map(({ url }) => url)
  for (const url of ['', ...alive]) {
    if (url === nodeUrl.peek() || !(await isReachable(url))) continue
    nodeUrl.value = url
    return
  }
}

async function identify(signal: AbortSignal): Promise<void> {
  const inTime = AbortSignal.any([signal, AbortSignal.timeout(responseMsMax)])
  const { body: found } = await callApi<Self>('/whoami', { signal: inTime })
  isLockedOut.value = found.role === 'evaluate'
  const isNewKey = self.peek() === undefined
  self.value = found
  // A key with restricted namespaces starts in one of them. Later, only the user selects another one.
  const isGuest =
    namespace.peek() === 'default' &&
    !hasNamespaceRole(found.role) &&
    !globalThis.location?.search.includes('namespace=')
  if (isNewKey && found.namespaces.length > 0 && (isGuest || !found.namespaces.includes(namespace.peek())))
    namespace.value = found.namespaces[0] as string
}

/** Reconnects with another key, or without one if undefined. */
export function useKey(secret: string | undefined): Promise<void> {
  apiKey.value = secret
  self.value = undefined
  return follow()
}

export function chooseNamespace(name: string): Promise<void> {
  namespace.value = name
  return follow()
}

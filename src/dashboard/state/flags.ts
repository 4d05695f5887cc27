import { signal } from '@preact/signals'
import { isOlder } from '../../evaluation/model/version-order.ts'
import { clusterClock, get } from '../api/client.ts'
import type { Flag } from '../api/types.ts'
import { loadDeclared } from './declared.ts'
import { type EnvironmentUse, findUnusedEnvironments } from './environment-names.ts'
import { flags, isDefaultNeeded, namespace, unused } from './scope.ts'

/** True after the whole list was loaded. */
export const isLoaded = signal(false)

/** The content of the event `flags`. See docs/protocol.md. */
export interface FlagsEvent {
  readonly position: string
  readonly ahead?: string
  readonly flags: readonly Flag[]
  readonly removed?: { readonly flags: readonly string[] }
}

export function forgetFlags(): void {
  isLoaded.value = false
  flags.value = new Map()
}

export async function onFlags({ flags: sent, removed, ahead = '' }: FlagsEvent, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return
  for (const { version } of sent) clusterClock.peek().onVersion(version)
  if (removed) {
    const changed = sent.filter(({ key, version }) => flags.peek().has(key) || !isOlder(version, ahead))
    return storeFlags(changed, removed.flags)
  }
  const declaring = loadDeclared()
  const [names] = isLoaded.peek() ? [unused.peek()] : await Promise.all([loadUnused(), declaring])
  if (signal.aborted) return
  unused.value = names
  flags.value = new Map(sent.map((flag) => [flag.key, flag]))
  isLoaded.value = true
}

/** Milliseconds for which the list waits to learn which environments are in use. */
const useWaitMs = 1_000

/** Resolves with none if the node has no counts, or is slow. The page then starts in its usual environment. */
function loadUnused(): Promise<readonly string[]> {
  type Use = { readonly environments: readonly EnvironmentUse[] }
  return new Promise((resolve) => {
    setTimeout(() => resolve([]), useWaitMs)
    get<Use>('/usage/environments', { namespace: namespace.peek() }).then(
      ({ environments }) => {
        isDefaultNeeded.value = environments.some(({ name, startsOff, evaluations }) =>
          name === 'default' ? evaluations > 0 : !startsOff,
        )
        resolve(findUnusedEnvironments(environments))
      },
      () => resolve([]),
    )
  })
}

/**
 * Stores the current versions of flags and removes deleted ones. Ignores responses that a later write has superseded.
 */
export function storeFlags(changed: readonly Flag[], gone: readonly string[] = []): void {
  const next = new Map(flags.peek())
  for (const key of gone) next.delete(key)
  for (const flag of changed) if (!isOlder(flag.version, next.get(flag.key)?.version ?? '')) next.set(flag.key, flag)
  flags.value = next
}

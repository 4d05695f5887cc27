import { signal } from '@preact/signals'
import { isOlder } from '../../evaluation/model/version-order.ts'
import { get, noteLoad } from '../api/client.ts'
import type { Flag } from '../api/types.ts'
import { loadDeclared } from './declared.ts'
import { type EnvironmentUse, unusedEnvironments } from './environment-names.ts'
import { flags, namespace, unused } from './scope.ts'

/** True after the whole list was loaded. */
export const isLoaded = signal(false)

const pageSize = 1_000
/** Flags per request, as many keys as fit into a URL. */
const askedMax = 50
/** With more changed flags than this, the page reloads the whole list. */
const waitingMax = 500
/** Milliseconds between requests for changed flags. Combines several changes of a flag. */
const pauseMs = 100
const pauseMsMax = 2_000
/** Milliseconds for which the page asks again for a version that the stream has announced. */
const lagMsMax = 60_000

interface Page {
  readonly flags: readonly Flag[]
  readonly nextCursor?: string
}

export function forgetFlags(): void {
  isLoaded.value = false
  flags.value = new Map()
  waiting.clear()
  announced.clear()
  isListOld = false
}

/** Loads the whole list page by page. Shows the first page immediately. */
async function loadFlags(signal: AbortSignal): Promise<void> {
  const read = new Map<string, Flag>()
  let cursor: string | undefined
  void loadDeclared()
  const loadingUse = isLoaded.peek() ? undefined : loadUnused()
  do {
    const page: Page = await get('/flags', { namespace: namespace.peek(), limit: pageSize, cursor })
    const names = await loadingUse
    if (signal.aborted) return
    if (names) unused.value = names
    for (const flag of page.flags) read.set(flag.key, flag)
    cursor = page.nextCursor
    if (cursor !== undefined && !isLoaded.peek()) flags.value = new Map(read)
  } while (cursor !== undefined)
  // These changed during the request, and are read again.
  for (const key of waiting) {
    const held = flags.peek().get(key)
    if (held) read.set(key, held)
    else if (isLoaded.peek()) read.delete(key)
  }
  flags.value = read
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
      ({ environments }) => resolve(unusedEnvironments(environments)),
      () => resolve([]),
    )
  })
}

/** Keys of changed flags that are not loaded yet. */
const waiting = new Set<string>()
/** The versions of these flags in the stream. A load balancer can pass a request to a node that lacks them. */
const announced = new Map<string, { readonly version: string; readonly atMs: number }>()
/** True if the stream could not report all changes. */
let isListOld = false
/** Aborts with the current connection. */
let reading: AbortSignal | undefined

/** Takes changes from the stream: versions by flag key, or null for deleted flags. */
export function onChange(
  change: { readonly flags: Readonly<Record<string, string | null>> },
  signal: AbortSignal,
): void {
  const gone: string[] = []
  for (const [key, version] of Object.entries(change.flags)) {
    if (version === null) gone.push(key)
    // The response to a request in progress can be older than this change.
    if (reading === signal || (version !== null && flags.peek().get(key)?.version !== version)) waiting.add(key)
    if (waiting.has(key)) announced.set(key, { version: version ?? '', atMs: Date.now() })
  }
  if (gone.length > 0) take([], gone)
  if (waiting.size > 0) void readChanges(signal)
}

/** Reloads the whole list. Called at the start, and when the stream cannot report all changes. */
export function readAll(signal: AbortSignal): void {
  isListOld = true
  void readChanges(signal)
}

async function readChanges(signal: AbortSignal): Promise<void> {
  if (reading === signal) return
  reading = signal
  let wait = pauseMs
  while ((isListOld || waiting.size > 0) && !signal.aborted) {
    const isMuch = isListOld || waiting.size > waitingMax
    const keys = [...waiting].slice(0, isMuch ? undefined : askedMax)
    for (const key of keys) waiting.delete(key)
    isListOld = false
    try {
      await (isMuch ? loadFlags(signal) : readFlags(keys, signal))
      noteLoad('flags')
      repeatLagging(keys)
    } catch (error) {
      noteLoad('flags', error)
      // The request failed, so the flags are still to load.
      isListOld = isMuch
      for (const key of keys) waiting.add(key)
      wait = pauseMsMax
    }
    await new Promise((resolve) => setTimeout(resolve, wait))
    // Increases the interval during many changes, to limit the load on the node.
    wait = Math.min(pauseMsMax, wait * 1.5)
  }
  if (reading === signal) reading = undefined
}

/** Notes the flags for another request if their response was older than the stream. */
function repeatLagging(keys: readonly string[]): void {
  for (const key of keys) {
    const { version = '', atMs = 0 } = announced.get(key) ?? {}
    if (isOlder(flags.peek().get(key)?.version ?? '', version) && Date.now() - atMs < lagMsMax) waiting.add(key)
    if (!waiting.has(key)) announced.delete(key)
  }
}

async function readFlags(keys: readonly string[], signal: AbortSignal): Promise<void> {
  const page: Page = await get('/flags', { namespace: namespace.peek(), keys: keys.join(',') })
  if (signal.aborted) return
  const found = new Map(page.flags.map((flag) => [flag.key, flag]))
  // Others changed during the request, and are read again.
  const current = keys.filter((key) => !waiting.has(key))
  take(
    current.flatMap((key) => found.get(key) ?? []),
    current.filter((key) => !found.has(key)),
  )
}

/**
 * Takes the current version of flags, and removes deleted ones. Ignores responses that are older than a later write.
 */
export function take(changed: readonly Flag[], gone: readonly string[] = []): void {
  const next = new Map(flags.peek())
  for (const key of gone) next.delete(key)
  for (const flag of changed) if (!isOlder(flag.version, next.get(flag.key)?.version ?? '')) next.set(flag.key, flag)
  flags.value = next
}

import { computed, signal } from '@preact/signals'
import { clusterNow } from '../../base/cluster-clock.ts'
import { get, nodeUrl, noteLoad } from '../api/client.ts'
import type { Member, MeshView } from '../api/types.ts'

/** The mesh as seen by the connected node. Undefined before the first response. */
export const mesh = signal<MeshView | undefined>(undefined)

/** The node that served the page. */
export const home = signal<MeshView['self'] | undefined>(undefined)

/** Milliseconds between requests for the state of the mesh while the page is visible. */
const lookMs = 2_000
/** Milliseconds for a change to arrive, before a missing change indicates a problem. */
const travelMs = 1_000
const soonMs = 150

/** A node's status as seen by the connected node. */
export type MemberStatus = 'agrees' | 'waits' | 'suspect' | 'dead'

export function getMemberStatus({ state, behindMs }: Member): MemberStatus {
  if (state === 'dead' || state === 'left') return 'dead'
  if (state === 'suspect') return 'suspect'
  return behindMs !== null && behindMs < travelMs ? 'agrees' : 'waits'
}

/** Sorted by name and id on all screens. Excludes nodes that left. */
export const members = computed(() =>
  (mesh.value?.members ?? []).filter(({ state }) => state !== 'left').toSorted(byName),
)

/** Milliseconds for which the page names a node that left. */
const leftMs = 3_600_000

/** Nodes that an operator stopped recently. */
export const leftRecently = computed(() =>
  (mesh.value?.members ?? []).filter(({ state, stateMs }) => state === 'left' && (stateMs ?? leftMs) < leftMs),
)

function byName(a: Member, b: Member): number {
  return a.name.localeCompare(b.name, 'en', { numeric: true }) || (a.id < b.id ? -1 : 1)
}

export const agreeing = computed(() => members.value.filter((member) => getMemberStatus(member) === 'agrees').length)

/** Local time at which the connected node lost all other nodes. */
export const cutOffSince = signal<Date | undefined>(undefined)

let timer: ReturnType<typeof setTimeout> | undefined
/** True while the timer runs for a change. Further changes do not delay it. */
let isSoon = false
/** The number of the last request, and of the request with the state in `mesh`. */
let asked = 0
let shown = 0

/** Requests the state of the mesh soon, then regularly. */
export function refreshMesh(): void {
  if (isSoon) return
  isSoon = true
  clearTimeout(timer)
  timer = setTimeout(look, soonMs)
}

async function look(): Promise<void> {
  isSoon = false
  const requestNumber = ++asked
  try {
    const seen = await get<MeshView>('/mesh')
    if (requestNumber > shown) take(seen)
    shown = Math.max(shown, requestNumber)
    noteLoad('mesh')
  } catch (error) {
    if (requestNumber > shown) noteLoad('mesh', error)
  }
  if (isSoon) return
  clearTimeout(timer)
  if (document.visibilityState === 'visible') timer = setTimeout(look, lookMs)
}

function take(seen: MeshView): void {
  mesh.value = seen
  if (nodeUrl.peek() === '') home.value = seen.self
  cutOffSince.value = seen.isolated
    ? (cutOffSince.peek() ?? new Date(clusterNow() - measureIsolationMs(seen)))
    : undefined
}

/** Returns the milliseconds since the last other node failed. */
function measureIsolationMs({ members, self }: MeshView): number {
  const ages = members.filter(({ id }) => id !== self.id).map(({ lastSeenMs, stateMs }) => lastSeenMs ?? stateMs ?? 0)
  return ages.length > 0 ? Math.min(...ages) : 0
}

document.addEventListener('visibilitychange', () => document.visibilityState === 'visible' && refreshMesh())

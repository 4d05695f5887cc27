import { root } from '../root.ts'

/** Paths of the screens. They start with /ui/, because the API uses paths such as /flags. */
export const paths = {
  flags: `${root}/ui/flags`,
  rollouts: `${root}/ui/rollouts`,
  user: `${root}/ui/user`,
  now: `${root}/ui/now`,
  mesh: `${root}/ui/mesh`,
  environments: `${root}/ui/environments`,
  segments: `${root}/ui/segments`,
  conflicts: `${root}/ui/conflicts`,
  audit: `${root}/ui/audit`,
  keys: `${root}/ui/keys`,
  import: `${root}/ui/import`,
} as const

export function flagPath(key: string, tab?: string): string {
  return `${paths.flags}/${encodeURIComponent(key)}${tab === undefined ? '' : `/${tab}`}`
}

/** Returns the path of the screen that monitors a rollout. */
export function rolloutPath(key: string): string {
  return `${paths.rollouts}/${encodeURIComponent(key)}`
}

export const newSegmentPath = `${paths.segments}?new=true`

export function segmentPath(key: string): string {
  return `${paths.segments}/${encodeURIComponent(key)}`
}

/** The core links to proposals from the audit log and after a write. */
export const proposalsPath = `${root}/ui/proposals`

export function proposalPath(id: string): string {
  return `${proposalsPath}/${encodeURIComponent(id)}`
}

/** Returns the path of the screen with all flags of a user. */
export function userPath(user: string): string {
  return `${paths.user}?user=${encodeURIComponent(user)}`
}

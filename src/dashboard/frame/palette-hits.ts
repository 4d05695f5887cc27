import { describeSettings } from '../../authoring/description/settings-text.ts'
import { clusterNow } from '../../base/cluster-clock.ts'
import type { SearchResult } from '../../schemas/overview.ts'
import type { Flag, Segment } from '../api/types.ts'
import type { IconName } from '../components/icon.tsx'
import { flagPath, segmentPath, userPath } from '../screens/paths.ts'
import { environment, flags, namespace } from '../state/scope.ts'
import { texts } from '../texts.ts'

/** A search result. */
export interface Hit {
  readonly icon: IconName
  readonly label: string
  readonly path: string
  readonly note?: string
  /** Set if the result is in another namespace. */
  readonly namespace?: string
  /** The flag, if the result is one. */
  readonly flag?: Flag
}

const flagsShownMax = 8
const segmentsShownMax = 4

/**
 * Returns matching flags: first those whose key starts with the text, then those whose key contains it, then those with
 * the text in their other information.
 */
export function searchFlags(wanted: string): readonly Hit[] {
  const found: [Flag[], Flag[], Flag[]] = [[], [], []]
  for (const flag of flags.value.values()) {
    const at = flag.key.toLowerCase().indexOf(wanted)
    if (at >= 0) found[at === 0 ? 0 : 1].push(flag)
    else if (buildSearchText(flag).toLowerCase().includes(wanted)) found[2].push(flag)
    if (found[0].length === flagsShownMax) break
  }
  return found
    .flat()
    .slice(0, flagsShownMax)
    .map((flag) => ({ icon: 'flag', label: flag.key, path: flagPath(flag.key), note: describeFlag(flag), flag }))
}

/** Returns the texts that searches cover in addition to the key. */
export function buildSearchText({ name, description, owner, tags }: Flag): string {
  return [name, description, owner, ...(tags ?? [])].join(' ')
}

function describeFlag(flag: Flag): string {
  return texts.palette.state(describeSettings(flag, environment.value, clusterNow()), environment.value)
}

export function distantHits(found: SearchResult['flags']): readonly Hit[] {
  return found
    .filter((flag) => flag.namespace !== namespace.value)
    .slice(0, flagsShownMax)
    .map((flag) => ({
      icon: 'flag',
      label: flag.key,
      path: flagPath(flag.key),
      note: flag.namespace,
      namespace: flag.namespace,
    }))
}

export function searchSegments(wanted: string, segments: readonly Segment[]): readonly Hit[] {
  return segments
    .filter(({ key, description = '' }) => `${key} ${description}`.toLowerCase().includes(wanted))
    .slice(0, segmentsShownMax)
    .map(({ key, description }) => ({ icon: 'segments', label: key, path: segmentPath(key), note: description }))
}

/** Any search text could be a user key. */
export function userHits(text: string): readonly Hit[] {
  const user = text.trim()
  return user === '' ? [] : [{ icon: 'user', label: user, path: userPath(user), note: texts.palette.user }]
}

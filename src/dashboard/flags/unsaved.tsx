import type { Flag } from '../api/types.ts'
import { percent } from '../components/format.ts'
import { flagPath } from '../screens/paths.ts'
import { findDraft, readDraftState } from '../state/drafts.ts'
import { texts } from '../texts.ts'

interface UnsavedProps {
  readonly flags: readonly Flag[]
  readonly environments: readonly string[]
  /** Called when the user opens a flag. */
  readonly onOpen: () => void
}

/** Warns that an action uses the saved versions of flags with unsaved changes, and links to them. */
export function Unsaved({ flags, environments, onOpen }: UnsavedProps) {
  const found = flags.filter((flag) => environments.some((name) => findDraft(flag, name)))
  return (
    <>
      {found.map((flag) => (
        <p class="note">
          {texts.save.notIncluded(formatUnsavedShare(flag, environments))}{' '}
          <a class="link" href={flagPath(flag.key)} onClick={onOpen}>
            {flag.key}
          </a>
        </p>
      ))}
    </>
  )
}

/** Returns the unsaved percentage, or '' if the draft does not change it. */
function formatUnsavedShare(flag: Flag, environments: readonly string[]): string {
  for (const name of environments) {
    const held = findDraft(flag, name)
    const share = held && readDraftState(held.mine, name).share
    if (held && share !== undefined && share !== readDraftState(held.base, name).share) return percent(share)
  }
  return ''
}

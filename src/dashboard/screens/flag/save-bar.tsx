import { useState } from 'preact/hooks'
import { findAffectedEnvironments } from '../../../authoring/edits/affected.ts'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import { Problem } from '../../api/client.ts'
import type { Flag, Warning } from '../../api/types.ts'
import { describeIssue } from '../../changes/describe-issue.ts'
import { listDifferences } from '../../changes/lines.ts'
import { Button } from '../../components/button.tsx'
import { Icon } from '../../components/icon.tsx'
import { EnvironmentBadge } from '../../components/reason-dialog.tsx'
import { Boundary, ErrorMessage } from '../../components/states.tsx'
import { DifferenceList } from '../../flags/difference-list.tsx'
import { PatchPreview } from '../../flags/impact.tsx'
import { needsApproval } from '../../state/approvals.ts'
import {
  type Draft,
  draft,
  listPatches,
  listRenamedDependents,
  readDraftState,
  saveDraft,
  setDraft,
  setPart,
  verdict,
} from '../../state/drafts.ts'
import { flipping } from '../../state/flip.ts'
import { environment, environments, flags, isProduction } from '../../state/scope.ts'
import { showWritten } from '../../state/undo.ts'
import { texts } from '../../texts.ts'
import { forkVariations, listEditedVariations } from './fork-variations.ts'
import { MergeDialog } from './merge-dialog.tsx'
import { findLaunchChoices, LaunchChoice } from './schedule/launch-choice.tsx'

const t = texts.save

/** Shows the unsaved changes of the open flag below all of its tabs. Its switch, rules and rollout are one change. */
export function SaveBar() {
  const held = draft.value
  if (!held) return null
  return (
    <Boundary key={`${held.base.namespace}|${held.base.key}`}>
      <Bar draft={held} />
    </Boundary>
  )
}

function Bar({ draft }: { readonly draft: Draft }) {
  const [reason, setReason] = useState('')
  const [isOpen, setOpen] = useState(false)
  const [problem, setProblem] = useState<Error>()
  const [isSaving, setSaving] = useState(false)
  const { base, mine } = draft
  // A pending switch would make the draft outdated, so it is written first.
  const isFlipping = [...flipping.value.keys()].some((name) => name.startsWith(`${base.key}|`))
  // The verdict on a correction arrives later. Until then, the node validates the save.
  const isRejected = verdict.value?.problem !== undefined && verdict.value.draft === draft
  const affected = findAffectedEnvironments(base, mine, environments.value, clusterNow())
  const choices = findLaunchChoices(draft, environment.value)
  const touchesProduction = affected.some(isProduction)
  const needsMerge = problem instanceof Problem && problem.status === 412
  async function save(): Promise<void> {
    if (isFlipping || choices) return
    // The draft lacks a list that could not be parsed.
    if (![...document.querySelectorAll('textarea')].every((field) => field.reportValidity())) return
    setSaving(true)
    setProblem(undefined)
    try {
      await saveDraft(draft, reason)
      showWritten(summarizeDraft(draft))
    } catch (error) {
      setProblem(error as Error)
    } finally {
      setSaving(false)
    }
  }
  return (
    <form
      class="savebar"
      aria-label={t.heading}
      onSubmit={(event) => {
        event.preventDefault()
        void save()
      }}
    >
      {affected.length > 0 && <PatchPreview patches={listPatches(draft)} isBrief />}
      {choices && <LaunchChoice {...choices} />}
      <SharedNotice draft={draft} affected={affected} />
      {isOpen && <Review draft={draft} />}
      {problem && !needsMerge && <ErrorMessage problem={problem} />}
      <Summary draft={draft} isOpen={isOpen} onToggle={() => setOpen(!isOpen)} />
      <input
        class="input"
        dir="auto"
        aria-label={t.reason}
        placeholder={texts.switchOff.reasonShort}
        maxLength={1_000}
        value={reason}
        onInput={(event) => setReason(event.currentTarget.value)}
      />
      <Button look="ghost" onClick={() => setDraft({ ...draft, mine: base })}>
        {t.discard}
      </Button>
      <button
        type="submit"
        aria-keyshortcuts="Control+S"
        class={touchesProduction ? 'btn prod' : 'btn primary'}
        disabled={isSaving || isFlipping || isRejected || choices !== undefined}
      >
        {needsApproval(base, mine) && <Icon name="lock" size={14} />}
        {needsApproval(base, mine) ? texts.proposals.propose : saveLabel(draft, affected)} <kbd>Ctrl S</kbd>
      </button>
      {needsMerge && <MergeDialog draft={draft} onClose={() => setProblem(undefined)} />}
    </form>
  )
}

/** Names the other environments that a draft reaches, and offers to keep an edited value out of them. */
function SharedNotice({
  draft: { base, mine },
  affected,
}: {
  readonly draft: Draft
  readonly affected: readonly string[]
}) {
  const selected = environment.value
  const others = affected.filter((name) => name !== selected)
  if (others.length === 0) return null
  const editedElsewhere = others.flatMap((name) => listEditedVariations(base, mine, name))
  const edited = listEditedVariations(base, mine, selected).filter((name) => editedElsewhere.includes(name))
  const fork = () => setDraft({ base, mine: { ...mine, ...forkVariations(base, mine, selected, edited) } })
  return (
    <p class="note shared">
      {editedElsewhere.length > 0 && t.valuesAreShared} {t.alsoReaches(others)}{' '}
      {edited.length > 0 && selected !== 'default' && <Button onClick={fork}>{t.asNewVariation(selected)}</Button>}
    </p>
  )
}

interface SummaryProps {
  readonly draft: Draft
  readonly isOpen: boolean
  readonly onToggle: () => void
}

/** Shows the number of changes, and the first fault, warning or change. */
function Summary({ draft: { base, mine }, isOpen, onToggle }: SummaryProps) {
  const changed = listDifferences(base, mine)
  const [first] = changed
  const { problem, faults = [], warnings = [] } = verdict.value ?? {}
  const [issue] = [...(problem?.faults ?? []), ...faults]
  const [warning] = warnings
  const isStale = flags.value.get(base.key)?.version !== base.version
  return (
    <p class="summary" role="status">
      <b>{t.count(changed.length)}</b>
      {isStale && <span class="badge warn">{t.basedOnOlder}</span>}
      {problem || issue ? (
        <button type="button" class="link bad-t ellipsis" onClick={showIssue}>
          {issue ? describeIssue(issue) : problem?.message}
        </button>
      ) : warning ? (
        <span class="warn-t ellipsis">{describeIssue(warning)}</span>
      ) : (
        first && (
          <>
            <span class="quiet ellipsis">{first.summary}</span>
            {first.environment && <EnvironmentBadge name={first.environment} />}
          </>
        )
      )}
      <button type="button" class="link" aria-expanded={isOpen} onClick={onToggle}>
        {isOpen ? texts.close : t.review}
      </button>
    </p>
  )
}

/** Focuses the part with the first fault that the open tab shows. */
function showIssue(): void {
  const place = document.querySelector<HTMLElement>('main .wrong button, main [aria-invalid="true"]')
  place?.scrollIntoView({ block: 'center' })
  place?.focus()
}

/** Lists all faults, warnings and differences. */
function Review({ draft }: { readonly draft: Draft }) {
  const { base, mine } = draft
  const renamed = listRenamedDependents(draft)
  const { problem, faults = [], warnings = [] } = verdict.value ?? {}
  return (
    <div class="review form">
      {renamed.length > 0 && <p>{t.alsoUpdates(renamed.map(({ before }) => before.key))}</p>}
      {problem && <ErrorMessage problem={problem} />}
      {faults.map((issue) => (
        <p class="err">{describeIssue(issue)}</p>
      ))}
      {warnings.map((warning) => (
        <p class="note">
          {describeIssue(warning)} <UseAlgorithm flag={mine} warning={warning} />
        </p>
      ))}
      <DifferenceList differences={listDifferences(base, mine)} />
    </div>
  )
}

/** Corrects a percentage that SDKs of another server cannot evaluate. */
function UseAlgorithm({ flag, warning: { algorithm } }: { readonly flag: Flag; readonly warning: Warning }) {
  const { fallthrough } = getEffectiveSettings(flag, environment.value).targeting
  if (!algorithm || !fallthrough || !('rollout' in fallthrough)) return null
  const rollout = { ...fallthrough.rollout, algorithm }
  return (
    <button type="button" class="link" onClick={() => setPart('fallthrough', { rollout })}>
      {t.useAlgorithm}
    </button>
  )
}

function summarizeDraft({ base, mine }: Draft): string {
  const [first, ...more] = listDifferences(base, mine)
  return [first?.summary, more.length > 0 && texts.entry.more(more.length)].filter(Boolean).join(' ')
}

/** Names the effect: the flag turns on, or the environments that change. A new description has none. */
function saveLabel({ base, mine }: Draft, affected: readonly string[]): string {
  const [only = ''] = affected
  const { enabled } = readDraftState(mine, only)
  if (affected.length === 1 && enabled && !readDraftState(base, only).enabled) return t.turnOnIn(only)
  if (affected.length === 0) return t.save
  return t.saveTo(affected.length > 2 && affected.length === environments.value.length ? [t.everywhere] : affected)
}

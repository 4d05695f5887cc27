import { useRef, useState } from 'preact/hooks'
import { useLocation } from 'preact-iso/router'
import { findEditConflicts, mergeEdits } from '../../../authoring/edits/merge-edits.ts'
import { callApi } from '../../../dashboard/api/client.ts'
import type { Flag, Proposal } from '../../../dashboard/api/types.ts'
import { Button } from '../../../dashboard/components/button.tsx'
import { Card } from '../../../dashboard/components/layout.tsx'
import { ReasonDialog } from '../../../dashboard/components/reason-dialog.tsx'
import { ErrorMessage } from '../../../dashboard/components/states.tsx'
import { Ago } from '../../../dashboard/components/time.tsx'
import { flagPath } from '../../../dashboard/screens/paths.ts'
import { protections } from '../../../dashboard/state/approvals.ts'
import { setDraft } from '../../../dashboard/state/drafts.ts'
import {
  chooseEnvironment,
  flags,
  hasPermission,
  isProduction,
  namespace,
  self,
} from '../../../dashboard/state/scope.ts'
import { showProblem } from '../../../dashboard/state/toast.ts'
import { listEdits } from '../model/list-edits.ts'
import { countMissingApprovals } from './proposed-change.tsx'
import { proposalTexts as t } from './texts.ts'

interface DecisionProps {
  readonly proposal: Proposal
  /** True if the time of a scheduled step has passed, so that the approval takes effect immediately. */
  readonly isLate: boolean
  readonly refusal: Error | undefined
  /** `approve`, `decline`, `apply`, or '' to withdraw the proposal. */
  readonly onSend: (action: string, comment?: string) => void
  readonly onEmergency: (reason: string) => void
}

/** Shows a proposal's reviews, and the actions available to the user. */
export function Decision({ proposal, isLate, refusal, onSend, onEmergency }: DecisionProps) {
  const { state, required, opinions, mayDecide, author } = proposal
  const [isEmergency, setEmergency] = useState(false)
  const isApplicable = state === 'approved' || (state === 'open' && required === 0)
  const isPending = !isApplicable && (state === 'open' || state === 'declined')
  const isOwn = author.id === self.value?.id
  const own = proposal.environments.filter((one) => one.namespace === namespace.value)
  const usual = Math.max(0, ...own.map(({ environment }) => protections.value.get(environment) ?? 0))
  return (
    <Card
      heading={t.approvals}
      head={
        <span class="quiet">
          {required === 0 ? t.notRequired : t.progress(required - countMissingApprovals(proposal), required)}
        </span>
      }
    >
      <div class="body form">
        {isPending && required > usual && usual > 0 && <p class="quiet">{t.byKey}</p>}
        {opinions.map((opinion) => (
          <Opinion key={opinion.by.id} opinion={opinion} />
        ))}
        {refusal && <ErrorMessage problem={refusal} />}
        {state === 'outdated' && <p>{t.outdated}</p>}
        {isPending && !mayDecide && <p class="quiet">{t.mayNot}</p>}
        {isPending && mayDecide && <OpinionForm proposal={proposal} isLate={isLate} onSend={onSend} />}
        {isApplicable && hasPermission('write') && (
          <Button look="primary wide" onClick={() => onSend('apply')}>
            {t.apply}
          </Button>
        )}
        {(state === 'outdated' || (state === 'declined' && isOwn)) && <ProposeAgain proposal={proposal} />}
        {(isOwn || hasPermission('admin')) && (
          <Button look="wide" onClick={() => onSend('')}>
            {t.withdraw}
          </Button>
        )}
        {isPending && hasPermission('admin') && !(mayDecide && isLastApprover(proposal)) && (
          <details>
            <summary>{t.moreOptions}</summary>
            <Button look="danger wide" onClick={() => setEmergency(true)}>
              {t.emergency}
            </Button>
          </details>
        )}
        {isEmergency && (
          <ReasonDialog
            heading={t.emergency}
            action={t.applyNow}
            isDestructive
            needsReason
            onClose={() => setEmergency(false)}
            onGo={onEmergency}
          />
        )}
      </div>
    </Card>
  )
}

/** True if the user's approval would apply the proposal. It replaces their earlier opinion. */
function isLastApprover({ opinions, required }: Proposal): boolean {
  const others = opinions.filter(({ by, counts }) => counts && by.id !== self.value?.id)
  return others.every(({ agrees }) => agrees) && others.length + 1 >= required
}

/** Approves a proposal, or declines it with a comment. The button says whether the approval applies the change. */
function OpinionForm({ proposal, isLate, onSend }: Pick<DecisionProps, 'proposal' | 'isLate' | 'onSend'>) {
  const { environments } = proposal
  const [comment, setComment] = useState('')
  const [isDeclined, setDeclined] = useState(false)
  const field = useRef<HTMLTextAreaElement>(null)
  const isLast = isLastApprover(proposal)
  const isReleased = isLast && environments.some(({ environment }) => isProduction(environment))
  const needsComment = isDeclined && comment.trim() === ''
  function decline(): void {
    setDeclined(true)
    if (comment.trim() === '') field.current?.focus()
    else onSend('decline', comment)
  }
  return (
    <form
      class="form"
      onSubmit={(event) => {
        event.preventDefault()
        onSend('approve', comment)
      }}
    >
      <label class="field">
        <span>{t.comment}</span>
        <textarea
          class="input"
          dir="auto"
          rows={3}
          maxLength={1_000}
          ref={field}
          aria-invalid={needsComment}
          value={comment}
          onInput={(event) => setComment(event.currentTarget.value)}
        />
        {needsComment && <small class="bad-t">{t.declineNeeds}</small>}
      </label>
      <footer>
        <Button look="danger" onClick={decline}>
          {t.decline}
        </Button>
        <button type="submit" class={isReleased ? 'btn prod' : 'btn primary'}>
          {isLast ? (isLate ? t.approveNow : t.approveAndApply) : t.approve}
        </button>
      </footer>
    </form>
  )
}

export function Opinion({
  opinion: { by, agrees, comment, at, counts },
}: {
  readonly opinion: Proposal['opinions'][number]
}) {
  return (
    <div>
      <p>
        <b dir="auto">{by.name}</b>{' '}
        <span class={agrees ? 'badge accent' : 'badge bad'}>{agrees ? t.agreed : t.disagreed}</span>{' '}
        <span class="quiet">
          <Ago at={at} />
        </span>
      </p>
      {comment && <p dir="auto">{comment}</p>}
      {!counts && <p class="warn-t">{t.noRight}</p>}
    </div>
  )
}

/**
 * Opens the proposed version of a flag as a draft. If its settings have changed since, saving it opens the comparison
 * with the newer version. The proposal stays until the draft is saved, so discarding it loses nothing.
 */
function ProposeAgain({ proposal: { id, author, changes, environments } }: { readonly proposal: Proposal }) {
  const { route } = useLocation()
  const edits = listEdits(changes)
  const [change] = edits
  const isOneFlag = edits.length === 1 && change?.kind === 'flag' && change.change === 'updated'
  if (!isOneFlag || change.namespace !== namespace.value) return null
  function withdraw(newId?: string): void {
    // Proposing the same change again returns the same proposal.
    if (newId === id || !(author.id === self.value?.id || hasPermission('admin'))) return
    callApi(`/proposals/${id}`, { method: 'DELETE', warnings: 'toast' }).catch(showProblem)
  }
  return (
    <Button
      look="primary wide"
      onClick={() => {
        // Without a version, the draft counts as outdated.
        const { namespace, key } = change
        const [before, after] = [change.before, change.after].map(
          (flag) => ({ ...flag, namespace, key, version: '' }) as Flag,
        ) as [Flag, Flag]
        const current = flags.peek().get(key)
        const isSame = current && findEditConflicts(before, after, current).length === 0
        const draft = isSame
          ? { base: current, mine: mergeEdits(before, after, current, new Set()) }
          : { base: before, mine: after }
        setDraft({ ...draft, onSaved: withdraw })
        // The draft affects the protected environment, so its screen shows that one.
        if (environments[0]) chooseEnvironment(environments[0].environment)
        route(flagPath(key))
      }}
    >
      {t.again}
    </Button>
  )
}

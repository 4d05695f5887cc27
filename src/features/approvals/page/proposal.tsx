import { useEffect, useState } from 'preact/hooks'
import { useRoute } from 'preact-iso/router'
import { describeSchedule } from '../../../authoring/description/describe-schedule.ts'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { callApi, type Options, Problem } from '../../../dashboard/api/client.ts'
import type { Flag, Proposal } from '../../../dashboard/api/types.ts'
import { describeIssue } from '../../../dashboard/changes/describe-issue.ts'
import { describeServed } from '../../../dashboard/changes/describe-served.ts'
import { listDifferences } from '../../../dashboard/changes/lines.ts'
import { formatExactTime, now } from '../../../dashboard/components/format.ts'
import { Card } from '../../../dashboard/components/layout.tsx'
import { ErrorMessage, Skeleton } from '../../../dashboard/components/states.tsx'
import { Ago } from '../../../dashboard/components/time.tsx'
import { DifferenceList } from '../../../dashboard/flags/difference-list.tsx'
import { ImpactList } from '../../../dashboard/flags/impact.tsx'
import { PlanList } from '../../../dashboard/flags/plan-list.tsx'
import { PlannedChange, type Planned as PlannedOne } from '../../../dashboard/flags/planned-change.tsx'
import { Stops } from '../../../dashboard/flags/stops.tsx'
import { proposalsPath } from '../../../dashboard/screens/paths.ts'
import { chooseNamespace } from '../../../dashboard/state/connection.ts'
import { mesh } from '../../../dashboard/state/mesh.ts'
import { flags, namespace } from '../../../dashboard/state/scope.ts'
import { showToast } from '../../../dashboard/state/toast.ts'
import { undoWrite } from '../../../dashboard/state/undo.ts'
import { useMoveOn } from '../../../dashboard/state/use-navigation.ts'
import { useResponse } from '../../../dashboard/state/use-response.ts'
import { texts } from '../../../dashboard/texts.ts'
import { addsSteps, listAddedStepTimes, listChangedFlags } from '../model/list-changed-flags.ts'
import { listEdits } from '../model/list-edits.ts'
import { ClosedProposal } from './closed.tsx'
import { Decision } from './decision.tsx'
import { DormantSettings } from './dormant-settings.tsx'
import { formatTitle } from './proposals.tsx'
import { StateBadge } from './state-badge.tsx'
import { proposalTexts as t } from './texts.ts'

/** Shows a proposed change, its effect and its reviews. Closed proposals come from the audit log. */
export function ProposalScreen() {
  const { id = '' } = useRoute().params
  const moveOn = useMoveOn()
  const path = `/proposals/${encodeURIComponent(id)}`
  const { body: proposal, problem, again } = useResponse<Proposal>(path, { impact: 'true' }, mesh.value?.ruleset.root)
  const [rejection, setRejection] = useState<Error>()
  const home = proposal?.changes[0]?.namespace
  // The header must name the namespace that an approval changes.
  useEffect(() => {
    if (home !== undefined && home !== namespace.peek()) void chooseNamespace(home)
  }, [home])
  async function send(action: string, options: Options = {}): Promise<void> {
    setRejection(undefined)
    try {
      if (action === '') {
        await callApi(path, { method: 'DELETE', warnings: 'toast' })
        return moveOn(proposalsPath)
      }
      const reviewed = proposal?.warnings
      const { body } = await callApi<Proposal>(`${path}/${action}`, {
        method: 'POST',
        reviewed,
        ...options,
        warnings: 'toast',
      })
      if (body.applied) showApplied(body, body.applied)
      again()
    } catch (error) {
      setRejection(error as Error)
    }
  }
  return (
    <section class="screen" aria-labelledby="heading">
      <div class="head">
        <h1 id="heading" dir="auto">
          {proposal ? formatTitle(proposal) : t.title}
        </h1>
        {proposal && <Summary proposal={proposal} />}
      </div>
      {!proposal && !problem && <Skeleton />}
      {problem && (isMissing(problem) ? <ClosedProposal id={id} /> : <ErrorMessage problem={problem} />)}
      {proposal && (
        <div class="two">
          <div class="stack">
            {proposal.impact && (
              <Card heading={texts.impact.heading}>
                <div class="body">
                  <ImpactList impact={proposal.impact} />
                </div>
              </Card>
            )}
            <Planned proposal={proposal} />
            {proposal.warnings?.map((warning) => (
              <p key={warning.message} class="note">
                {describeIssue(warning)}
              </p>
            ))}
            <Card heading={texts.impact.settings}>
              <ul class="planned">
                {listEdits(proposal.changes).map((change) => (
                  <PlannedChange key={`${change.kind} ${change.namespace} ${change.key}`} change={change}>
                    {change.change === 'created' && (
                      <DifferenceList differences={listDifferences(null, change.after ?? null)} />
                    )}
                    {proposal.state === 'outdated' && <ChangedSince change={change} />}
                  </PlannedChange>
                ))}
              </ul>
            </Card>
            <DormantSettings changes={proposal.changes} />
          </div>
          <Decision
            key={id}
            proposal={proposal}
            isLate={listAddedSteps(proposal).some(({ atMs }) => atMs <= now.value)}
            refusal={rejection}
            onSend={(action, comment) =>
              void send(action, comment === undefined ? {} : { body: { comment: comment || undefined } })
            }
            onEmergency={(reason) => void send('apply', { query: { emergency: 'true', reason } })}
          />
        </div>
      )}
    </section>
  )
}

function isMissing(problem: Error): boolean {
  return problem instanceof Problem && problem.status === 404
}

interface AddedStep {
  readonly atMs: number
  /** What users get after the step. */
  readonly words: string
}

/** Returns the scheduled steps that a proposal adds in its protected environments. */
function listAddedSteps(proposal: Proposal): readonly AddedStep[] {
  return listChangedFlags(proposal).flatMap(({ before, after, environment }) =>
    listAddedStepTimes(before, after, environment).map((atMs) => ({
      atMs,
      words: describeServed(after, environment, atMs),
    })),
  )
}

/** Shows the stops that the proposal concerns and its schedules, and warns if a step has passed. */
function Planned({ proposal }: { readonly proposal: Proposal }) {
  const passed = listAddedSteps(proposal).findLast(({ atMs }) => atMs <= now.value)
  const changed = listChangedFlags(proposal)
  const scheduled = changed.filter((change) => addsSteps(change, now.value))
  // An import can change thousands of flags, and the stops of each take a request.
  const [only] = proposal.changes.length === 1 && proposal.state === 'open' ? changed : []
  const current = only?.namespace === namespace.value ? flags.value.get(only.after.key) : undefined
  return (
    <>
      {current && <Stops flag={current} environment={only?.environment} />}
      {passed && <p class="note">{t.passed(passed.words)}</p>}
      {scheduled.map(({ after, environment }) => (
        <Card heading={t.plan(after.key, environment)}>
          <div class="body">
            <PlanList
              label={t.plan(after.key, environment)}
              lines={describeSchedule(after, environment, { label: t.afterApproval, atMs: now.value }, formatExactTime)}
            />
          </div>
        </Card>
      ))}
    </>
  )
}

/** Shows what others have changed since an outdated proposal was made. */
function ChangedSince({ change: { kind, namespace: at, key, before } }: { readonly change: PlannedOne }) {
  const current = kind === 'flag' && at === namespace.value ? flags.value.get(key) : undefined
  if (!current || !before) return null
  return (
    <>
      <p>{t.changedSince}</p>
      <DifferenceList differences={listDifferences(before, current)} />
    </>
  )
}

/** Shows what users get after the last approval, with an Undo button. */
function showApplied({ changes, environments }: Proposal, version: string): void {
  const [change]: readonly PlannedOne[] = changes
  const after = change?.kind === 'flag' ? (change.after as Flag | undefined) : undefined
  const words =
    after && environments.map(({ environment }) => describeServed(after, environment, clusterNow())).join('. ')
  showToast({
    text: words || t.states.applied,
    undo: () => void undoWrite({ version }),
  })
}

function Summary({ proposal: { state, author, reason, createdAt } }: { readonly proposal: Proposal }) {
  return (
    <>
      <StateBadge state={state} />
      <span class="quiet">
        <bdi>{t.by(author.name)}</bdi>
        {reason && (
          <>
            , “<bdi>{reason}</bdi>”
          </>
        )}
        , <Ago at={createdAt} />
      </span>
    </>
  )
}

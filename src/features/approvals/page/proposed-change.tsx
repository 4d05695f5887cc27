import type { Proposal } from '../../../dashboard/api/types.ts'
import { describeState } from '../../../dashboard/changes/describe-served.ts'
import { listDifferences } from '../../../dashboard/changes/lines.ts'
import { now } from '../../../dashboard/components/format.ts'
import { EnvironmentBadge } from '../../../dashboard/components/reason-dialog.tsx'
import { NotLoaded } from '../../../dashboard/components/states.tsx'
import type { FlagProps } from '../../../dashboard/page-feature.ts'
import { proposalPath } from '../../../dashboard/screens/paths.ts'
import { useResponse } from '../../../dashboard/state/use-response.ts'
import { texts } from '../../../dashboard/texts.ts'
import { listAddedStepTimes, listChangedFlags } from '../model/list-changed-flags.ts'
import { listEdits } from '../model/list-edits.ts'
import { proposals } from './state.ts'
import { StateBadge } from './state-badge.tsx'
import { proposalTexts as t } from './texts.ts'

/** Summarizes the first change of a proposal: `Everyone else: 50% → 75% on`. */
export function ProposedChange({ proposal: { id, environments } }: { readonly proposal: Proposal }) {
  // The content of a proposal never changes.
  const { body, problem } = useResponse<Proposal>(`/proposals/${id}`)
  const [change] = listEdits(body?.changes ?? [])
  if (!change) return <NotLoaded what="changes" problem={problem} />
  const all = change.change === 'updated' ? listDifferences(change.before ?? null, change.after ?? null) : []
  // The first release in an environment also lists the settings that it inherits.
  const [first, ...more] = all.toSorted((a, b) => Number(!a.environment) - Number(!b.environment))
  const [flag] = listChangedFlags({ changes: [change], environments })
  const isRelease =
    flag && first?.name === 'enabled' && listAddedStepTimes(flag.before, flag.after, flag.environment).length > 0
  const summary = isRelease ? describeState(flag.after, flag.environment, now.value) : first?.summary
  return (
    <>
      <bdi>{summary ?? texts.import.changes[change.change]}</bdi>{' '}
      {more.length > 0 && !isRelease && <span class="quiet">{texts.entry.more(more.length)} </span>}
      {environments.map(({ environment }) => (
        <EnvironmentBadge name={environment} />
      ))}
    </>
  )
}

/** Returns the number of people who still have to approve. */
export function countMissingApprovals({ required, opinions }: Proposal): number {
  return required - opinions.filter(({ agrees, counts }) => agrees && counts).length
}

/** Shows the open proposals of a flag. */
export function FlagProposals({ flag }: FlagProps) {
  const found = proposals.value?.filter(({ changes }) =>
    changes.some((one) => one.kind === 'flag' && one.key === flag.key && one.namespace === flag.namespace),
  )
  return (
    <>
      {found?.map((proposal) => (
        <p key={proposal.id} class="strip">
          <bdi>{t.strip(proposal.author.name)}</bdi> <ProposedChange proposal={proposal} />
          {proposal.state === 'open' ? (
            <span class="quiet">
              {proposal.required === 0 ? t.notRequired : t.waiting(countMissingApprovals(proposal))}
            </span>
          ) : (
            <StateBadge state={proposal.state} />
          )}
          <a class="link" href={proposalPath(proposal.id)}>
            {t.review}
          </a>
        </p>
      ))}
    </>
  )
}

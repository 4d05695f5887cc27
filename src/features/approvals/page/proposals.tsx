import { listChangedKeys } from '../../../authoring/description/entry-text.ts'
import type { Proposal } from '../../../dashboard/api/types.ts'
import { KeyLink } from '../../../dashboard/components/item-table.tsx'
import { Card, Screen } from '../../../dashboard/components/layout.tsx'
import { Empty, Skeleton } from '../../../dashboard/components/states.tsx'
import { Ago } from '../../../dashboard/components/time.tsx'
import { Moment } from '../../../dashboard/flags/entry.tsx'
import { paths, proposalPath } from '../../../dashboard/screens/paths.ts'
import { self } from '../../../dashboard/state/scope.ts'
import { texts } from '../../../dashboard/texts.ts'
import { listEdits } from '../model/list-edits.ts'
import { ProposedChange } from './proposed-change.tsx'
import { proposals } from './state.ts'
import { StateBadge } from './state-badge.tsx'
import { proposalTexts as t } from './texts.ts'

/** Lists pending proposals, starting with those that the user can review. */
export function ProposalsScreen() {
  const all = proposals.value
  const me = self.value?.id
  const classifyProposal = ({ author, mayDecide, state, required, opinions }: Proposal) =>
    author.id === me
      ? 'own'
      : mayDecide && state === 'open' && required > 0 && opinions.every(({ by }) => by.id !== me)
        ? 'mine'
        : 'others'
  const groups = Object.groupBy(all ?? [], classifyProposal)
  return (
    <Screen heading={t.title}>
      {!all && <Skeleton />}
      {all?.length === 0 && (
        <Empty icon="proposals" heading={t.emptyHeading} text={t.emptyText}>
          <a class="btn" href={paths.environments}>
            {texts.screens.environments}
          </a>
        </Empty>
      )}
      <div class="stack">
        {(['mine', 'own', 'others'] as const).map(
          (name) =>
            groups[name] && (
              <Card heading={t.groups[name]}>
                <ul>
                  {groups[name].map((proposal) => (
                    <Row key={proposal.id} proposal={proposal} />
                  ))}
                </ul>
              </Card>
            ),
        )}
      </div>
    </Screen>
  )
}

function Row({ proposal }: { readonly proposal: Proposal }) {
  const { id, createdAt, author, reason, state } = proposal
  const namespaces = [...new Set(proposal.changes.map(({ namespace }) => namespace))]
  return (
    <li class="event proposal-row">
      <Moment at={createdAt} />
      <div class="about">
        <p class="what">
          {namespaces.join() !== 'default' && <span class="quiet">{namespaces.join(', ')} / </span>}
          <KeyLink name={formatTitle(proposal)} to={proposalPath(id)} /> <ProposedChange proposal={proposal} />
        </p>
        <p class="who">
          <bdi>{author.name}</bdi>
          {reason && (
            <>
              , “<bdi>{reason}</bdi>”
            </>
          )}
          , <Ago at={createdAt} />
        </p>
      </div>
      <StateBadge state={state} />
    </li>
  )
}

export function formatTitle({ changes }: Pick<Proposal, 'changes'>): string {
  const [first = '', ...others] = listChangedKeys(listEdits(changes))
  return t.changes(first, others.length)
}

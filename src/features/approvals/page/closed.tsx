import type { Audit, AuditEntry } from '../../../dashboard/api/types.ts'
import { Button } from '../../../dashboard/components/button.tsx'
import { formatExactTime } from '../../../dashboard/components/format.ts'
import { Card } from '../../../dashboard/components/layout.tsx'
import { Empty, NotLoaded, Skeleton } from '../../../dashboard/components/states.tsx'
import { Entry } from '../../../dashboard/flags/entry.tsx'
import { paths } from '../../../dashboard/screens/paths.ts'
import { useAudit, useResponse } from '../../../dashboard/state/use-response.ts'
import { texts } from '../../../dashboard/texts.ts'
import { Opinion } from './decision.tsx'
import { StateBadge } from './state-badge.tsx'
import { proposalTexts as t } from './texts.ts'

/** Milliseconds around a decision that contain its changes. */
const aroundMs = 2_000

/** Shows a proposal that is no longer stored, from the audit log: who decided, when, and the applied changes. */
export function ClosedProposal({ id }: { readonly id: string }) {
  const { body, problem } = useResponse<Audit>('/audit', { key: id, limit: 100 })
  if (problem) return <NotLoaded what="changes" problem={problem} />
  if (!body) return <Skeleton />
  const entries = body.entries.filter(({ kind }) => kind === 'proposal')
  const [last] = entries
  if (!last)
    return (
      <Empty icon="proposals" heading={t.closedHeading} text={t.closedText}>
        <a class="btn" href={paths.audit}>
          {texts.screens.audit}
        </a>
      </Empty>
    )
  const created = entries.find(({ change }) => change === 'created')
  const state = last.change !== 'deleted' ? 'expired' : last.approval ? 'applied' : 'withdrawn'
  return (
    <div class="two">
      {state === 'applied' ? <Applied entry={last} /> : <div />}
      <Card
        heading={t.closedAt(t.states[state], formatExactTime(last.at))}
        head={
          <>
            <span class="grow" />
            <StateBadge state={state} />
          </>
        }
      >
        <div class="body form">
          {created && (
            <p class="quiet">
              <bdi>{t.by(created.actor.name)}</bdi>
              {created.reason && ` “${created.reason}”`}
            </p>
          )}
          {entries
            .toReversed()
            .filter((one) => one !== created && (one.change === 'updated' || isLastApproval(one)))
            .map((one) => (
              <Opinion
                key={one.version}
                opinion={{
                  by: one.actor,
                  at: one.at,
                  comment: one.reason,
                  agrees: one.change === 'deleted' || one.after?.agrees === true,
                  counts: true,
                }}
              />
            ))}
        </div>
      </Card>
    </div>
  )
}

/** Returns whether the person who applied a proposal has approved it. Others can apply it too. */
function isLastApproval({ actor, approval }: AuditEntry): boolean {
  return approval !== undefined && 'by' in approval && approval.by.some(({ id }) => id === actor.id)
}

/** The applied changes, each with an Undo button. */
function Applied({ entry: { version, at } }: { readonly entry: AuditEntry }) {
  const [from, to] = [-aroundMs, aroundMs].map((ms) => new Date(Date.parse(at) + ms).toISOString())
  const { entries = [], problem, more } = useAudit({ from, to, limit: 200 })
  const changes = entries.filter((one) => one.version === version && one.kind !== 'proposal')
  return (
    <div class="stack">
      <NotLoaded what="changes" problem={problem} />
      <ul class="card">
        {changes.map((one) => (
          <Entry key={`${one.kind} ${one.namespace} ${one.key}`} entry={one} showsKey hasDetails />
        ))}
      </ul>
      {more && <Button onClick={more}>{t.moreChanges}</Button>}
    </div>
  )
}

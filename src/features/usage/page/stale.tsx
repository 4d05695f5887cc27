import { signal } from '@preact/signals'
import { useState } from 'preact/hooks'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { Button } from '../../../dashboard/components/button.tsx'
import { Filter, FilterBar } from '../../../dashboard/components/filter-bar.tsx'
import { formatAgo, formatDay } from '../../../dashboard/components/format.ts'
import { KeyLink } from '../../../dashboard/components/item-table.tsx'
import { Screen } from '../../../dashboard/components/layout.tsx'
import { Segmented } from '../../../dashboard/components/segmented.tsx'
import { SelectAll, SelectionBar, SelectRow, useSelection } from '../../../dashboard/components/selection.tsx'
import { Empty, ErrorMessage, Skeleton } from '../../../dashboard/components/states.tsx'
import { useGrowing } from '../../../dashboard/components/use-growing.ts'
import { DeleteFlags } from '../../../dashboard/flags/delete-flags.tsx'
import { flagPath } from '../../../dashboard/screens/paths.ts'
import { isLoaded } from '../../../dashboard/state/flags.ts'
import { flags as existing, hasPermission } from '../../../dashboard/state/scope.ts'
import { taskTexts } from '../../../dashboard/texts/tasks.ts'
import { texts } from '../../../dashboard/texts.ts'
import type { ListedFlag } from '../model/list-stale.ts'
import { listStale } from '../model/list-stale.ts'
import type { StaleFlag } from '../schemas.ts'
import { LastEvaluation } from './last-evaluation.tsx'
import { staleTexts as t } from './texts.ts'
import { useStale } from './use-usage.ts'

const spans: readonly number[] = [7, 30, 90]
const filter = { text: signal(''), owner: signal('') }

/** Lists the candidates for removal, with the reasons and what prevents their removal. */
export function StaleScreen() {
  const [days, setDays] = useState(30)
  const { body: report, problem } = useStale(days)
  // The report can be older than a deletion.
  const body = report && {
    ...report,
    flags: listStale(report).filter(({ key }) => !isLoaded.value || existing.value.has(key)),
  }
  return (
    <Screen
      heading={t.title}
      head={
        <>
          <span class="quiet">{body && t.count(body.flags.length)}</span>
          <span class="grow" />
          <Segmented label={texts.filters.period} options={spans} value={days} getLabel={t.days} onChoose={setDays} />
        </>
      }
    >
      {problem && <ErrorMessage problem={problem} />}
      {!body && !problem && <Skeleton />}
      {body?.flags.length === 0 && <None countedSince={body.countedSince} days={days} />}
      {body && body.flags.length > 0 && <StaleFlags flags={body.flags} countedSince={body.countedSince} />}
    </Screen>
  )
}

/** Explains an empty list, because evaluations before the start of the count are unknown. */
function None({ countedSince, days }: { readonly countedSince: string; readonly days: number }) {
  const sinceMs = Date.parse(countedSince)
  const isKnown = sinceMs <= clusterNow() - days * 86_400_000
  return isKnown ? (
    <Empty icon="stale" heading={t.emptyHeading} text={t.emptyText(days)} />
  ) : (
    <Empty icon="stale" heading={t.young} text={t.youngText(days, formatAgo(sinceMs))} />
  )
}

interface StaleFlagsProps {
  readonly flags: readonly ListedFlag[]
  readonly countedSince: string
}

function StaleFlags({ flags, countedSince }: StaleFlagsProps) {
  const text = filter.text.value.trim().toLowerCase()
  const owners = [...new Set(flags.map(({ owner }) => owner).filter((owner) => owner !== undefined))].sort()
  const rows = flags.filter(({ key, owner }) => {
    return key.toLowerCase().includes(text) && (filter.owner.value === '' || owner === filter.owner.value)
  })
  const selection = useSelection(rows.flatMap(({ key, removable }) => (removable ? key : [])))
  const { shown, end } = useGrowing(rows.length)
  const [deleted, setDeleted] = useState<readonly string[]>()
  return (
    <>
      <FilterBar label={t.filter} text={filter.text}>
        <Filter label={texts.flags.owner} chosen={filter.owner} values={owners} />
        <span class="quiet" role="status">
          {rows.length < flags.length && t.shown(rows.length, flags.length)}
        </span>
      </FilterBar>
      {rows.length === 0 && <Empty icon="search" heading={texts.flags.noMatchAtAll} text={t.count(flags.length)} />}
      {rows.length > 0 && (
        <div class="card tablecard">
          <table class="stacked stale">
            <thead>
              <tr>
                {hasPermission('write') && <SelectAll selection={selection} />}
                <th class="keyhead">{texts.flags.flag}</th>
                <th>{t.why}</th>
                <th>{t.lastAsked}</th>
                <th>{texts.flags.owner}</th>
                <th class="blockedhead">{t.blockedBy}</th>
                {hasPermission('write') && (
                  <th class="num actionhead">
                    <span class="sr">{texts.actions}</span>
                  </th>
                )}
              </tr>
            </thead>
            <tbody>
              {rows.slice(0, shown).map((flag) => (
                <tr key={flag.key}>
                  {hasPermission('write') &&
                    (flag.removable ? <SelectRow selection={selection} name={flag.key} /> : <td class="pick" />)}
                  <Cells flag={flag} countedSince={countedSince} />
                  {hasPermission('write') && (
                    <td class="num action">
                      {flag.removable && (
                        <Button aria-label={t.remove(flag.key)} onClick={() => setDeleted([flag.key])}>
                          {taskTexts.remove.action}
                        </Button>
                      )}
                    </td>
                  )}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      <div ref={end} />
      <SelectionBar selection={selection}>
        <Button look="danger" onClick={() => setDeleted(selection.keys)}>
          {taskTexts.remove.action}
        </Button>
      </SelectionBar>
      {deleted && <DeleteFlags keys={deleted} onClose={() => setDeleted(undefined)} onDone={selection.clear} />}
    </>
  )
}

function Cells({ flag, countedSince }: { readonly flag: ListedFlag; readonly countedSince: string }) {
  const { key, reasons, variation = '', lastEvaluatedAt, owner, blockedBy } = flag
  return (
    <>
      <td class="title">
        <KeyLink name={key} to={flagPath(key)} />
      </td>
      <td data-label={t.why}>
        {reasons.map((reason) => (reason === 'finished' ? t.finished : t.reasons[reason](variation))).join(', ')}
      </td>
      <td class="muted" data-label={t.lastAsked}>
        {lastEvaluatedAt ? <LastEvaluation at={lastEvaluatedAt} /> : t.notSince(formatDay(new Date(countedSince)))}
      </td>
      <td class="muted" data-label={owner && texts.flags.owner}>
        {owner}
      </td>
      <td class="muted" data-label={t.blockedBy}>
        {inTheWay(blockedBy) || (flag.removable ? t.nothing : t.unobserved)}
      </td>
    </>
  )
}

/** Returns the flags and segments that refer to the flag, and the services that use it. */
function inTheWay({ flags, segments, clients, services = clients }: StaleFlag['blockedBy']): string {
  const names = [...flags, ...segments]
  if (services.length > 0) names.push(t.askedBy(services.join(', ')))
  return names.join(', ')
}

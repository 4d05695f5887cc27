import type { ComponentChildren } from 'preact'
import {
  changeVerb,
  describeEnvironmentEntry,
  describeProposedKeys,
  describeScheduledEntry,
  proposalVerb,
} from '../../authoring/description/entry-text.ts'
import { reachesEnvironment } from '../../authoring/description/reaches-environment.ts'
import { isolateBidi } from '../../authoring/description/words.ts'
import { isProduction } from '../../base/production.ts'
import { describeSegmentKey, toSharedKey } from '../../evaluation/model/override-keys.ts'
import { resolveDefaultResult } from '../../evaluation/model/served.ts'
import { describeLoggedStops } from '../../evaluation/model/stop.ts'
import type { AuditEntry } from '../api/types.ts'
import { type Difference, describeChange, listDifferences } from '../changes/lines.ts'
import { findUndoAction } from '../changes/undo-request.ts'
import { Button } from '../components/button.tsx'
import { formatExactTime, now } from '../components/format.ts'
import { KeyLink } from '../components/item-table.tsx'
import { EnvironmentBadge } from '../components/reason-dialog.tsx'
import { Ago } from '../components/time.tsx'
import { flagPath, proposalPath, segmentPath } from '../screens/paths.ts'
import { members } from '../state/mesh.ts'
import { environment, environments, flags, hasPermission, namespace } from '../state/scope.ts'
import { undoWrite } from '../state/undo.ts'
import { texts } from '../texts.ts'
import { DifferenceList } from './difference-list.tsx'
import { ScopedLink } from './scoped-link.tsx'
import { toggle } from './switch.tsx'

const t = texts.entry

interface EntryProps {
  readonly entry: AuditEntry
  /** False if all entries belong to the same resource. */
  readonly showsKey?: boolean
  readonly hasDetails?: boolean
  /** Additional actions. */
  readonly children?: ComponentChildren
}

/** Shows a change with its author, reason and time, and a button to undo it. */
export function Entry({ entry, showsKey, hasDetails, children }: EntryProps) {
  const all = listDifferences(entry.before, entry.after, entry.at)
  const reached = listReached(entry, all)
  const linked = reached.find(isProduction) ?? reached.find((name) => name === environment.value) ?? reached[0]
  // If a write changed several environments, its summary describes the one that the link opens.
  const changed = all.toSorted((a, b) => Number(b.environment === linked) - Number(a.environment === linked))
  const [first, ...more] = changed.length > 0 ? joinHeadline(changed) : describeScheduledEntry(entry)
  const killedIn = entry.stops?.find(({ held, action }) => held && action === 'off')?.environment
  const remedy = killedIn === undefined && findUndoAction(entry)
  const isUpdate = entry.before !== null && entry.after !== null
  const sentence = entry.kind === 'grant' ? grantText(entry) : describeEnvironmentEntry(entry, formatExactTime)
  const change = entry.kind === 'proposal' ? proposalVerb(entry) : isUpdate && first ? first.summary : undefined
  const stops = describeLoggedStops(entry.stops, first !== undefined)
  return (
    <li id={entry.version} class={entry.conflict ? 'event odd' : 'event'}>
      <Moment at={entry.at} />
      <div class="about">
        <p class="what">
          {showsKey && !sentence && (
            <Subject entry={entry} linked={isUpdate || entry.kind === 'segment' ? linked : environment.value} />
          )}{' '}
          {sentence ?? change ?? (entry.explains ? t.reasonAdded : changeVerb(entry))}
          {isUpdate && more.length > 0 && <span class="quiet"> {t.more(more.length)}</span>}{' '}
          {isUpdate && <Reached names={reached} />}
          {stops.map((text) => (
            <>
              {' '}
              <span class="badge bad">{text}</span>
            </>
          ))}
        </p>
        <Attribution entry={entry} />
        {hasDetails && isUpdate && changed.length > 0 && (
          <details>
            <summary>{t.details}</summary>
            <DifferenceList differences={changed} />
            {entry.usersLeftOut !== undefined && <p class="quiet">{t.usersLeftOut(entry.usersLeftOut)}</p>}
          </details>
        )}
        {children}
      </div>
      {killedIn !== undefined && <TurnBackOn entry={entry} name={killedIn} />}
      {hasPermission('write') && remedy && (
        <Button icon="undo" onClick={() => void (remedy === 'undo' ? undo : redo)(entry)}>
          {remedy === 'redo' ? t.redo : texts.undo}
        </Button>
      )}
    </li>
  )
}

/** Undoes one change and keeps later ones. Shows an error if a later change affects the same settings. */
function undo(entry: AuditEntry): Promise<void> {
  const { version, namespace, kind, key, at } = entry
  return undoWrite(
    { version, namespace, kind, key },
    texts.undoing.reason(describeChange(entry), formatExactTime(at)),
    texts.undoing.done(key),
  )
}

/** Reapplies an overwritten change to the current version. */
function redo(entry: AuditEntry): Promise<void> {
  const { version, namespace, kind, key, at } = entry
  const reason = texts.undoing.reasonAgain(describeChange(entry), formatExactTime(at))
  return undoWrite({ version, namespace, kind, key, again: true }, reason, texts.undoing.doneAgain(key))
}

/** An undo cannot lift the kill switch. Only turning the flag on does. */
function TurnBackOn({ entry, name }: { readonly entry: AuditEntry; readonly name: string }) {
  const flag = entry.namespace === namespace.value ? flags.value.get(entry.key) : undefined
  if (!flag || !hasPermission('write', name) || resolveDefaultResult(flag, name, now.value).enabled) return null
  return <Button onClick={() => toggle(flag, name)}>{texts.switchOn.back}</Button>
}

/** Returns the environments that a change to a flag or segment has reached, including those that inherit it. */
function listReached(entry: AuditEntry, changed: readonly Difference[]): readonly string[] {
  if (entry.kind !== 'flag' && entry.kind !== 'segment') return []
  const named = changed.flatMap((difference) => difference.environment ?? [])
  return [...new Set([...named, ...environments.value.filter((name) => reachesEnvironment(entry, name))])]
}

const badgesMax = 3

function Reached({ names }: { readonly names: readonly string[] }) {
  const sorted = names.toSorted((a, b) => Number(isProduction(b)) - Number(isProduction(a)))
  return (
    <>
      {sorted.slice(0, badgesMax).map((name) => (
        <>
          <EnvironmentBadge name={name} />{' '}
        </>
      ))}
      {names.length > badgesMax && <span class="badge">+{names.length - badgesMax}</span>}
    </>
  )
}

/** Adds to the first change what "and 1 more" must not hide: a switch's percentages, and an experiment. */
function joinHeadline([first, ...others]: readonly Difference[]): readonly Difference[] {
  if (!first) return []
  const joined = others.filter(
    ({ name, environment }) =>
      name === 'experiment' ||
      (name === 'fallthrough' && first.name === 'enabled' && environment === first.environment),
  )
  const summary = [first, ...joined].map((one) => one.summary).join('. ')
  return [{ ...first, summary }, ...others.filter((one) => !joined.includes(one))]
}

function grantText({ before, after }: AuditEntry): string {
  const { claim, value, role } = (after ?? before ?? {}) as Readonly<Record<string, string>>
  const say = after ? t.granted : t.revoked
  return say(claim ?? '', value ?? '', role ?? '')
}

export function Moment({ at }: { readonly at: string }) {
  return <time dateTime={at}>{formatExactTime(at)}</time>
}

/** Shows the author, reason and age of a change. The node only matters in a conflict. */
export function Attribution({
  entry: { actor, node, reason, at, conflict, approval },
}: {
  readonly entry: AuditEntry
}) {
  const said = [
    isolateBidi(actor.name),
    conflict && t.at(nodeName(node)),
    approval && approvalText(approval),
    reason && `“${isolateBidi(reason)}”`,
  ]
    .filter(Boolean)
    .join(', ')
  return (
    <p class="who">
      {said}, <Ago at={at} />
      {conflict && <span class="warn-t"> {t.lost}</span>}
    </p>
  )
}

function approvalText(approval: NonNullable<AuditEntry['approval']>): string {
  const { approvedBy, because } = texts.proposals
  if (!('by' in approval)) return because[approval.because]
  // The key sees no names, or an earlier release applied a proposal without approvals.
  if (approval.by.length === 0) return texts.proposals.fromProposal
  return approvedBy(
    approval.by.map(({ name, comment }) => isolateBidi(name) + (comment ? ` “${isolateBidi(comment)}”` : '')),
  )
}

function Subject({ entry, linked }: { readonly entry: AuditEntry; readonly linked: string | undefined }) {
  const { kind, key, before, after } = entry
  const link = { namespace: entry.namespace || namespace.value, environment: linked, name: key, isBrief: true }
  if (kind === 'flag') return <ScopedLink {...link} path={flagPath(key)} />
  if (kind === 'segment')
    return (
      <>
        {t.kinds[kind]} <ScopedLink {...link} name={describeSegmentKey(key)} path={segmentPath(toSharedKey(key))} />
      </>
    )
  const about = after ?? before
  if (kind === 'proposal')
    return (
      <>
        {t.kinds[kind]} <KeyLink name={describeProposedKeys(entry) ?? key} to={proposalPath(key)} />
      </>
    )
  return (
    <>
      {t.kinds[kind]}{' '}
      <span class="key" dir="auto">
        {String(about?.name ?? about?.url ?? about?.value ?? key)}
      </span>
    </>
  )
}

function nodeName(id: string): string {
  return members.value.find((member) => member.id === id)?.name ?? id.slice(0, 6)
}

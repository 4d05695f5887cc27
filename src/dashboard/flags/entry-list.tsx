import { useState } from 'preact/hooks'
import type { AuditEntry } from '../api/types.ts'
import { isScheduled } from '../changes/undo-request.ts'
import { Button } from '../components/button.tsx'
import { ReasonDialog } from '../components/reason-dialog.tsx'
import { Empty, ErrorMessage } from '../components/states.tsx'
import { hasPermission } from '../state/scope.ts'
import { undoWrite } from '../state/undo.ts'
import type { Entries } from '../state/use-response.ts'
import { taskTexts } from '../texts/tasks.ts'
import { texts } from '../texts.ts'
import { Attribution, Entry, Moment } from './entry.tsx'
import { ImpactPreview } from './impact.tsx'

const t = taskTexts.undo

interface EntryListProps extends Entries {
  readonly emptyHeading: string
  readonly emptyText: string
  readonly hasDetails?: boolean
}

/** Lists changes of all nodes, with a button for older ones. */
export function EntryList({ entries, problem, more, emptyHeading, emptyText, hasDetails }: EntryListProps) {
  if (problem) return <ErrorMessage problem={problem} />
  if (!entries) return <div class="card waiting" aria-busy="true" />
  return (
    <>
      {entries.length === 0 && <Empty icon="now" heading={emptyHeading} text={emptyText} />}
      {entries.length > 0 && (
        <ul class="card">
          {groupByWrite(entries).map((write, index, writes) =>
            write.length === 1 ? (
              <Entry key={identifyEntry(write[0])} entry={write[0]} showsKey hasDetails={hasDetails} />
            ) : (
              <Batch
                key={identifyEntry(write[0])}
                entries={write}
                isCut={more !== undefined && index === writes.length - 1}
              />
            ),
          )}
        </ul>
      )}
      {more && <Button onClick={more}>{texts.entry.older}</Button>}
    </>
  )
}

type Write = readonly [AuditEntry, ...AuditEntry[]]

/** Groups the changes of one write, such as an import, which share a version. */
function groupByWrite(entries: readonly AuditEntry[]): readonly Write[] {
  const writes = new Map<string, [AuditEntry, ...AuditEntry[]]>()
  for (const entry of entries) {
    // A step of a schedule has the version of the write that scheduled it.
    const name = isScheduled(entry) ? `${entry.version} ${entry.at}` : entry.version
    const write = writes.get(name)
    if (write) write.push(entry)
    else writes.set(name, [entry])
  }
  return [...writes.values()].map(withoutProposal)
}

/** The changes of an approved proposal name their approvers, so its own entry adds nothing. */
function withoutProposal(write: Write): Write {
  const [first, ...others] = write.filter(({ kind }) => kind !== 'proposal')
  return first ? [first, ...others] : write
}

function identifyEntry({ kind, key, version }: AuditEntry): string {
  return `${kind} ${key} ${version}`
}

interface BatchProps {
  readonly entries: Write
  /** True if further changes of the write can follow on the next page. */
  readonly isCut: boolean
}

/** Shows several changes as one expandable line. */
function Batch({ entries, isCut }: BatchProps) {
  const [first] = entries
  const [isAsked, setAsked] = useState(false)
  const isImport = entries.some(({ change }) => change === 'imported')
  const label = isImport ? t.wholeImport : t.whole
  return (
    <li class="event">
      <Moment at={first.at} />
      <div class="about">
        <p class="what">{(isImport ? texts.entry.many : t.many)(entries.length, isCut)}</p>
        <Attribution entry={first} />
        <details>
          <summary>{texts.entry.details}</summary>
          <ul class="narrow">
            {entries.map((entry) => (
              <Entry key={identifyEntry(entry)} entry={entry} showsKey />
            ))}
          </ul>
        </details>
      </div>
      {hasPermission('write') && (
        <Button icon="undo" onClick={() => setAsked(true)}>
          {label}
        </Button>
      )}
      {isAsked && (
        <ReasonDialog
          heading={t.heading}
          text={isCut ? `${t.cut(entries.length)} ${t.text}` : t.text}
          action={label}
          onClose={() => setAsked(false)}
          onGo={(reason) => void undoWrite({ version: first.version }, reason, t.done)}
        >
          <ImpactPreview
            method="POST"
            path="/undo"
            query={{ namespace: undefined }}
            body={{ version: first.version }}
          />
        </ReasonDialog>
      )}
    </li>
  )
}

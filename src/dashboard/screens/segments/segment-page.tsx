import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import { isProduction } from '../../../base/production.ts'
import { describeSegmentKey, toOverrideKey } from '../../../evaluation/model/override-keys.ts'
import { buildApiPath, get, Problem } from '../../api/client.ts'
import type { Condition, Segment, SegmentDefinition } from '../../api/types.ts'
import { type Difference, listDifferences } from '../../changes/lines.ts'
import { Button } from '../../components/button.tsx'
import { TextField } from '../../components/fields.tsx'
import { KeyLink } from '../../components/item-table.tsx'
import { Card, Screen } from '../../components/layout.tsx'
import { Segmented } from '../../components/segmented.tsx'
import { Empty, ErrorMessage } from '../../components/states.tsx'
import { DifferenceList } from '../../flags/difference-list.tsx'
import { ImpactPreview } from '../../flags/impact.tsx'
import { protections } from '../../state/approvals.ts'
import { environment, hasPermission, namespace, seesAllEnvironments } from '../../state/scope.ts'
import {
  applyOverrides,
  listDependentFlags,
  listDependentSegments,
  listOverriding,
  listReached,
} from '../../state/segments.ts'
import { listen, saveTyped } from '../../state/shortcuts.ts'
import { showWritten } from '../../state/undo.ts'
import { useMoveOn } from '../../state/use-navigation.ts'
import { write } from '../../state/writes.ts'
import { texts } from '../../texts.ts'
import { ConditionEditor } from '../flag/targeting/condition-editor.tsx'
import { flagPath, paths, segmentPath } from '../paths.ts'
import { mergeSegments } from './merge-segments.ts'
import { OverrideCard } from './override-card.tsx'
import { UserList } from './user-list.tsx'

const t = texts.segments
/** Without a condition, only the included users are members. */
const emptyList: Condition = { all: [] }

function isEmptyList(condition: Condition): boolean {
  return 'all' in condition && condition.all.length === 0
}

interface SegmentPageProps {
  /** Undefined for a new segment. */
  readonly name: string | undefined
  readonly stored: readonly Segment[]
}

interface Edit {
  /** The version that the edit started from, so that saving does not overwrite later changes. */
  readonly base: Segment | undefined
  readonly mine: Partial<SegmentDefinition>
  /** True if the edit applies only to the selected environment. */
  readonly isOverride: boolean
  /** What someone else has changed in the meantime. */
  readonly theirs?: readonly Difference[]
}

/** Creates or edits a segment, either for all environments or for the selected one. */
export function SegmentPage({ name, stored }: SegmentPageProps) {
  const selected = environment.value
  const shared = stored.find(({ key }) => key === name)
  const applied = applyOverrides(stored, selected).find(({ key }) => key === name)
  const overriding = listOverriding(stored, name ?? '')
  const reached = listReached(stored, name ?? '')
  const hasOverride = overriding.includes(selected)
  const [unsaved, setUnsaved] = useState<Edit>()
  const [choice, setChoice] = useState<boolean>()
  /** Counts the edits that have ended, because the fields keep their own text. */
  const [resets, setResets] = useState(0)
  const isOverride = unsaved?.isOverride ?? choice ?? (hasOverride || prefersOverride(reached))
  const targets = isOverride ? [...reached, ...overriding].filter((one) => one === selected) : reached
  const current = isOverride ? applied : shared
  const edit = unsaved ?? { base: current, mine: current ?? { key: name, included: [] }, isOverride }

  function chooseScope(next: boolean): void {
    const base = next ? applied : shared
    setChoice(next)
    if (unsaved)
      setUnsaved({
        base,
        mine: base ? mergeSegments(unsaved.base ?? {}, unsaved.mine, base) : unsaved.mine,
        isOverride: next,
      })
  }
  function reset(): void {
    setUnsaved(undefined)
    setResets(resets + 1)
  }

  if (name !== undefined && !applied && !unsaved)
    return (
      <Screen heading={name}>
        <Empty icon="search" heading={t.missing(name, selected)} text={t.missingText} />
      </Screen>
    )
  const scopes = selected !== 'default' && (
    <>
      <span class="grow" />
      <Segmented
        label={t.scope}
        options={[true, false]}
        value={isOverride}
        getLabel={(only) => (only ? t.only(selected) : t.all)}
        onChoose={chooseScope}
      />
    </>
  )
  return (
    <Screen heading={name === undefined ? t.create : <bdi class="mono">{name}</bdi>}>
      <div class="two">
        <Card heading={t.who} head={scopes}>
          <SegmentForm
            key={resets}
            edit={edit}
            isNew={name === undefined}
            isChanged={unsaved !== undefined}
            isProposed={targets.some((one) => protections.value.has(one))}
            onChange={setUnsaved}
            onDone={reset}
          >
            <p class={isOverride || reached.length === 0 ? 'quiet' : 'note'}>
              {isOverride ? t.staysIn(selected) : name !== undefined && t.reaches(reached)}{' '}
              {!isOverride && overriding.length > 0 && t.hiddenIn(overriding)}
            </p>
          </SegmentForm>
        </Card>
        <div class="stack">
          {hasOverride && applied && (
            <OverrideCard override={applied} stored={stored} isEditing={unsaved !== undefined} />
          )}
          {name !== undefined && <UsedBy name={name} stored={stored} />}
        </div>
      </div>
    </Screen>
  )
}

/** True if a shared edit would reach production from another environment, or would not be allowed. */
function prefersOverride(reached: readonly string[]): boolean {
  const isCritical = (name: string) => isProduction(name) || protections.value.has(name)
  const selected = environment.value
  return (
    selected !== 'default' && (!seesAllEnvironments() || reached.some((name) => name !== selected && isCritical(name)))
  )
}

function UsedBy({ name, stored }: { readonly name: string; readonly stored: readonly Segment[] }) {
  const links = [
    ...listDependentFlags(name).map((key) => ({ name: key, to: flagPath(key) })),
    ...listDependentSegments(stored, name).map((key) => ({ name: t.named(key), to: segmentPath(key) })),
  ]
  return (
    <Card heading={t.usedBy}>
      <ul class="body form">
        {links.map((link) => (
          <li key={link.to}>
            <KeyLink {...link} />
          </li>
        ))}
        {links.length === 0 && <li class="quiet">{texts.none}</li>}
      </ul>
    </Card>
  )
}

interface SegmentFormProps {
  readonly edit: Edit
  readonly isNew: boolean
  readonly isChanged: boolean
  /** True if the edit is expected to need approval. The node decides. */
  readonly isProposed: boolean
  readonly onChange: (edit: Edit) => void
  /** Called once the edit is saved, proposed or canceled. */
  readonly onDone: () => void
  /** Says where the changes apply. */
  readonly children: ComponentChildren
}

function SegmentForm({ edit, isNew, isChanged, isProposed, onChange, onDone, children }: SegmentFormProps) {
  const { base, mine, isOverride, theirs } = edit
  const { key = '' } = mine
  const moveOn = useMoveOn()
  const [reason, setReason] = useState('')
  const [problem, setProblem] = useState<Error>()
  const path = buildApiPath('segments', key)
  const query = { environment: isOverride ? environment.value : undefined }
  useLayoutEffect(() => listen({ 'Control s': saveTyped }), [])
  async function send(method: 'PUT' | 'DELETE'): Promise<void> {
    const headers: Record<string, string> = base ? { 'if-match': `"${base.version}"` } : { 'if-none-match': '*' }
    setProblem(undefined)
    try {
      await write(key, path, {
        method,
        headers,
        query: { ...query, reason },
        onProposed: onDone,
        ...(method === 'PUT' && { body: mine }),
      })
      showWritten(
        method === 'PUT' ? t.saved(describeSegmentKey(toOverrideKey(key, query.environment))) : t.removed(key),
      )
      // The next step for an override is on this page.
      if (isOverride && !isNew) onDone()
      else moveOn(paths.segments)
    } catch (error) {
      if (base && error instanceof Problem && error.status === 412) await merge(base).catch(setProblem)
      else setProblem(error as Error)
    }
  }
  async function merge(old: Segment): Promise<void> {
    const { override: _, ...newer } = await get<Segment & { readonly override?: string }>(path, {
      ...query,
      namespace: namespace.peek(),
    })
    onChange({ isOverride, base: newer, mine: mergeSegments(old, mine, newer), theirs: listDifferences(old, newer) })
  }
  return (
    <form
      class="body form"
      onSubmit={(event) => {
        event.preventDefault()
        void send('PUT')
      }}
    >
      {children}
      <SegmentFields
        key={`${isOverride} ${base?.version}`}
        segment={mine}
        isNew={isNew}
        onChange={(next) => onChange({ ...edit, mine: next })}
      />
      {theirs && (
        <div class="note" role="alert">
          <p>{t.changedMeanwhile(base?.updatedBy ?? texts.merge.anotherUser)}</p>
          <DifferenceList differences={theirs} />
        </div>
      )}
      {base && hasPermission('write') && (
        <div class="segment-impact">
          {isChanged ? (
            <ImpactPreview method="PUT" path={path} query={query} body={mine} />
          ) : (
            <p class="quiet">{t.noChanges}</p>
          )}
        </div>
      )}
      {problem && <ErrorMessage problem={problem} />}
      {hasPermission('write') && (
        <>
          <TextField label={texts.switchOff.reason} dir="auto" maxLength={1_000} value={reason} onText={setReason} />
          <footer>
            {base && !isOverride && (
              <Button look="danger" onClick={() => void send('DELETE')}>
                {t.remove}
              </Button>
            )}
            <span class="grow" />
            <Button onClick={isChanged && !isNew ? onDone : () => moveOn(paths.segments)}>{texts.cancel}</Button>
            <button type="submit" class="btn primary" aria-keyshortcuts="Control+S">
              {isProposed ? texts.proposals.propose : t.save}
            </button>
          </footer>
        </>
      )}
    </form>
  )
}

interface SegmentFieldsProps {
  readonly segment: Edit['mine']
  readonly isNew: boolean
  readonly onChange: (segment: Edit['mine']) => void
}

/** Lists of included and excluded users, and a condition for all others. */
function SegmentFields({ segment, isNew, onChange }: SegmentFieldsProps) {
  const list = (name: 'included' | 'excluded', label: string) => (
    <UserList
      label={label}
      heading={t[name]}
      users={segment[name] ?? []}
      onChange={(users) => onChange({ ...segment, [name]: users })}
    />
  )
  return (
    <>
      {isNew && (
        <TextField
          label={texts.flags.keyLabel}
          isCode
          required
          value={segment.key ?? ''}
          onText={(key) => onChange({ ...segment, key })}
        />
      )}
      <TextField
        label={texts.flags.descriptionLabel}
        dir="auto"
        value={segment.description ?? ''}
        onText={(text) => onChange({ ...segment, description: text || undefined })}
      />
      {list('included', t.includedLabel)}
      {list('excluded', t.excludedLabel)}
      <fieldset class="form">
        <legend>{t.conditionLabel}</legend>
        <p class="quiet">{segment.if ? t.allConditions : t.noCondition}</p>
        <ConditionEditor
          known={segment}
          condition={segment.if ?? emptyList}
          onChange={(next) => onChange({ ...segment, if: isEmptyList(next) ? undefined : next })}
        />
      </fieldset>
    </>
  )
}

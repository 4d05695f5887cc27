import { useState } from 'preact/hooks'
import { pathOf } from '../../../dashboard/api/client.ts'
import type { Flag, Guard, Rollout } from '../../../dashboard/api/types.ts'
import { Button, RemoveButton } from '../../../dashboard/components/button.tsx'
import { SelectField } from '../../../dashboard/components/fields.tsx'
import { now } from '../../../dashboard/components/format.ts'
import { Card } from '../../../dashboard/components/layout.tsx'
import { ReasonDialog } from '../../../dashboard/components/reason-dialog.tsx'
import { NotLoaded } from '../../../dashboard/components/states.tsx'
import { environment, may, namespace } from '../../../dashboard/state/scope.ts'
import { showProblem } from '../../../dashboard/state/toast.ts'
import { showWritten } from '../../../dashboard/state/undo.ts'
import { useResponse } from '../../../dashboard/state/use-response.ts'
import { patchFlag } from '../../../dashboard/state/writes.ts'
import { defaultControl } from '../../../evaluation/model/edits/default-control.ts'
import { patchIn, settingsIn } from '../../../evaluation/model/effective-settings.ts'
import type { GuardsResponse } from '../schemas.ts'
import { EventField } from './events.tsx'
import { type Evidence, guardState } from './guard-state.ts'
import { experimentTexts, guardTexts as t } from './texts.ts'

interface GuardDialogProps {
  readonly flag: Flag
  readonly onClose: () => void
  readonly onAdd: (guard: Guard, reason: string) => void
}

/** Adds a guard, which stops the rollout if users with a variation have an event more or less often than others. */
function GuardDialog({ flag, onClose, onAdd }: GuardDialogProps) {
  const names = Object.keys(flag.variations)
  const [event, setEvent] = useState('')
  const [against, setAgainst] = useState(defaultControl(flag))
  const [better, setBetter] = useState<'up' | 'down'>('down')
  const [action, setAction] = useState<Guard['then']>('pause')
  return (
    <ReasonDialog
      heading={t.add}
      environment={environment.value}
      text={t.text}
      action={t.add}
      onClose={onClose}
      // biome-ignore lint/suspicious/noThenProperty: `then` is the name in the API.
      onGo={(reason) => onAdd({ event: event.trim(), against, better, then: action }, reason)}
    >
      <EventField value={event} onChange={setEvent} />
      <Choice label={t.when} value={better} options={t.frequency} onChange={setBetter} />
      <Choice
        label={experimentTexts.control}
        value={against}
        options={Object.fromEntries(names.map((name) => [name, name]))}
        onChange={setAgainst}
      />
      <Choice label={t.action} value={action} options={t.actions} onChange={setAction} />
    </ReasonDialog>
  )
}

interface ChoiceProps<T extends string> {
  readonly label: string
  readonly value: T
  /** Labels by value. */
  readonly options: Readonly<Record<T, string>>
  readonly onChange: (value: T) => void
}

function Choice<T extends string>({ label, value, options, onChange }: ChoiceProps<T>) {
  return <SelectField label={label} value={value} options={options} onChoose={(text) => onChange(text as T)} />
}

const minuteMs = 60_000

/** Shows the guards of the default rollout, and how close they are to stopping it. Users can add and remove them. */
export function Guards({ flag }: { readonly flag: Flag }) {
  const [isAdding, setAdding] = useState(false)
  const name = environment.value
  const { fallthrough } = settingsIn(flag, name).targeting
  const rollout = fallthrough && 'rollout' in fallthrough ? fallthrough.rollout : undefined
  const guards = rollout?.guards ?? []
  const { body, problem } = useResponse<GuardsResponse>(
    `${pathOf('flags', flag.key)}/guards`,
    { namespace: namespace.value, environment: name },
    `${flag.version} ${Math.floor(now.value / minuteMs)}`,
  )
  const isOf = (guard: Guard) => (one: Evidence) => one.event === guard.event && one.against === guard.against
  // Guards in the rollouts of targeting rules.
  const others = body?.guards.filter((one) => !guards.some((guard) => isOf(guard)(one))) ?? []
  if (guards.length + others.length === 0 && !(rollout && may('write')))
    return <NotLoaded what="guards" problem={problem} />
  return (
    <Card
      heading={t.heading}
      head={
        <>
          <span class="quiet ellipsis">{t.text}</span>
          <span class="grow" />
          {rollout && may('write') && (
            <Button look="ghost" icon="plus" onClick={() => setAdding(true)}>
              {t.add}
            </Button>
          )}
        </>
      }
    >
      <NotLoaded what="guards" problem={problem} />
      {rollout &&
        guards.map((guard) => (
          <GuardRow
            guard={guard}
            evidence={body?.guards.filter(isOf(guard)) ?? []}
            onRemove={() =>
              void save(
                flag,
                rollout,
                guards.filter((one) => one !== guard),
                '',
              )
            }
          />
        ))}
      {others.map((one) => (
        <p class="stat">
          {t.worse(one.event, one.variation, one.against)}
          <Harm evidence={one} />
        </p>
      ))}
      {body?.warnings.map((warning) => (
        <p class="note">{warning}</p>
      ))}
      {rollout && isAdding && (
        <GuardDialog
          flag={flag}
          onClose={() => setAdding(false)}
          onAdd={(guard, reason) => void save(flag, rollout, [...guards, guard], reason)}
        />
      )}
    </Card>
  )
}

async function save(flag: Flag, rollout: Rollout, guards: readonly Guard[], reason: string): Promise<void> {
  // Null removes the property, because the request is a merge patch.
  const fallthrough = { rollout: { ...rollout, guards: guards.length > 0 ? guards : null } }
  const headers = { 'if-match': `"${flag.version}"` }
  try {
    await patchFlag(flag.key, patchIn(environment.peek(), { fallthrough }), { query: { reason }, headers })
    showWritten(t.saved(flag.key))
  } catch (error) {
    showProblem(error)
  }
}

interface GuardRowProps {
  readonly guard: Guard
  readonly evidence: readonly Evidence[]
  readonly onRemove: () => void
}

function GuardRow({ guard, evidence, onRemove }: GuardRowProps) {
  const { event, against, better = 'down' } = guard
  return (
    <div class="stat guard">
      <span>{t.rule(t.actions[guard.then], event, better, against)}</span>
      <span>
        {evidence.map((one) => (
          <Harm evidence={one} />
        ))}
      </span>
      {may('write') && <RemoveButton label={t.remove(event)} onClick={onRemove} />}
    </div>
  )
}

function Harm({ evidence }: { readonly evidence: Evidence }) {
  const [text, tone] = guardState(evidence)
  return (
    <span class={`badge ${tone}`}>
      {evidence.variation}: {text}
    </span>
  )
}

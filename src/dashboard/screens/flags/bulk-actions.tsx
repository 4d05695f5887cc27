import { useMemo, useState } from 'preact/hooks'
import { findAffectedEnvironments } from '../../../authoring/edits/affected.ts'
import { withSettings } from '../../../authoring/edits/copy-settings.ts'
import { withPart } from '../../../authoring/edits/merge-edits.ts'
import { toPartPath } from '../../../authoring/edits/parts.ts'
import type { Flag } from '../../api/types.ts'
import { SelectField, TextField } from '../../components/fields.tsx'
import { ReasonDialog } from '../../components/reason-dialog.tsx'
import { type Selection, SelectionBar } from '../../components/selection.tsx'
import { Suggestions } from '../../components/suggestions.tsx'
import { DeleteFlags } from '../../flags/delete-flags.tsx'
import { Evaluations } from '../../flags/evaluations.tsx'
import { PatchPreview } from '../../flags/impact.tsx'
import { inheritedText } from '../../flags/turn-on-dialog.tsx'
import { Unsaved } from '../../flags/unsaved.tsx'
import { needsApproval } from '../../state/approvals.ts'
import { changeFlags } from '../../state/bulk.ts'
import { listFilterOptions } from '../../state/flag-filter.ts'
import { findSwitchEnvironments } from '../../state/flip.ts'
import { environment, environments, flags, isProduction } from '../../state/scope.ts'
import { showProblem } from '../../state/toast.ts'
import { taskTexts } from '../../texts/tasks.ts'

const t = taskTexts.several

type Action = 'on' | 'off' | 'addTag' | 'setOwner' | 'copy' | 'delete'

/** The actions for the selected flags. Each is one write, with one Undo. */
export function BulkActions({ selection }: { readonly selection: Selection }) {
  const [action, setAction] = useState<Action>()
  const { keys } = selection
  const close = () => setAction(undefined)
  const name = environment.value
  const button = (what: Action, label: string, look = '') => (
    <button type="button" class={`btn ${look}`} onClick={() => setAction(what)}>
      {label}
    </button>
  )
  return (
    <>
      <SelectionBar selection={selection}>
        {button('on', t.turnOn(name))}
        {button('off', t.turnOff(name))}
        {button('addTag', t.addTag)}
        {button('setOwner', t.setOwner)}
        {environments.value.length > 1 && button('copy', t.copy(name))}
        {button('delete', taskTexts.remove.action, 'danger')}
      </SelectionBar>
      {action === 'delete' && <DeleteFlags keys={keys} onClose={close} onDone={selection.clear} />}
      {action !== undefined && action !== 'delete' && (
        <ChangeDialog key={action} action={action} keys={keys} onClose={close} />
      )}
    </>
  )
}

interface ChangeDialogProps {
  readonly action: Exclude<Action, 'delete'>
  readonly keys: readonly string[]
  readonly onClose: () => void
}

/** Asks for the value and the reason of a change. */
function ChangeDialog({ action, keys, onClose }: ChangeDialogProps) {
  const from = environment.value
  const others = environments.value.filter((name) => name !== from)
  const [value, setValue] = useState(action === 'copy' ? (others[0] ?? '') : '')
  const label = {
    on: t.turnOn(from),
    off: t.turnOff(from),
    addTag: t.addTag,
    setOwner: t.setOwner,
    copy: t.copy(from),
  }[action]
  const target = action === 'on' || action === 'off' ? from : action === 'copy' ? value : undefined
  const production = useMemo(() => {
    const affected = keys.flatMap((key) => {
      const flag = flags.peek().get(key)
      if (!flag || target === undefined) return []
      if (action !== 'copy') return findSwitchEnvironments(flag, target, action === 'on')
      return findAffectedEnvironments(flag, withSettings(flag, from, target), environments.peek())
    })
    return [...new Set(affected)].filter(isProduction)
  }, [keys.join(), action, from, target])
  const chosen = keys.map((key) => flags.value.get(key)).filter((flag) => flag !== undefined)
  const previewResult = (flag: Flag) =>
    target === undefined
      ? flag
      : action === 'copy'
        ? withSettings(flag, from, target)
        : withPart(flag, toPartPath(from, 'enabled'), action === 'on')
  const patches = Object.fromEntries(chosen.map((flag) => [flag.key, buildPatch(action, flag, value)]))
  const place = { environment: target, ...(action === 'copy' && { from }) }
  async function change(reason: string): Promise<void> {
    try {
      const basedOn = action === 'addTag' ? chosen : []
      await changeFlags(patches, { ...place, basedOn, reason, done: t.done(label, keys.length) })
    } catch (error) {
      showProblem(error)
    }
  }
  return (
    <ReasonDialog
      heading={t.heading(label, keys.length)}
      environment={action === 'copy' ? undefined : target}
      isInProduction={target !== undefined && (isProduction(target) || production.length > 0)}
      text={target && inheritedText(target, production)}
      isProposed={chosen.some((flag) =>
        needsApproval(flag, previewResult(flag), action === 'copy' ? 'indirect' : 'direct'),
      )}
      action={label}
      onClose={onClose}
      onGo={(reason) => void change(reason)}
    >
      {action === 'copy' && <SelectField label={t.to} value={value} options={others} onChoose={setValue} />}
      {target !== undefined && <PatchPreview patches={patches} query={place} />}
      {target !== undefined && <Evaluations keys={keys} environment={target} />}
      {target !== undefined && <Unsaved flags={chosen} environments={[from, target]} onOpen={onClose} />}
      {(action === 'addTag' || action === 'setOwner') && (
        <TextField
          label={action === 'addTag' ? t.tag : t.owner}
          required
          pattern=".*\S.*"
          list="known-values"
          value={value}
          onText={setValue}
        >
          <Suggestions
            id="known-values"
            values={listFilterOptions(({ tags = [], owner }) => (action === 'addTag' ? tags : [owner]))}
          />
        </TextField>
      )}
    </ReasonDialog>
  )
}

/** Returns the merge patch of an action. Those of `on` and `off` apply to one environment, and a copy needs none. */
function buildPatch(action: ChangeDialogProps['action'], flag: Flag, value: string): object {
  if (action === 'on' || action === 'off') return { enabled: action === 'on' }
  if (action === 'setOwner') return { owner: value.trim() }
  if (action === 'addTag') return { tags: [...new Set([...(flag.tags ?? []), value.trim()])] }
  return {}
}

import { useState } from 'preact/hooks'
import { clusterNow } from '../../../../base/cluster-clock.ts'
import { getEffectiveSettings } from '../../../../evaluation/model/effective-settings.ts'
import {
  addExistingUsersRules,
  assignedAttribute,
  isExistingUsersRule,
  takesVariationAway,
} from '../../../../evaluation/model/existing-users.ts'
import { resolveDefaultResult } from '../../../../evaluation/model/served.ts'
import type { Flag } from '../../../api/types.ts'
import { SelectField, TextField } from '../../../components/fields.tsx'
import { setPart } from '../../../state/drafts.ts'
import { environment, hasPermission } from '../../../state/scope.ts'
import { taskTexts } from '../../../texts/tasks.ts'

const t = taskTexts.existingUsers

/** Offers to let existing users keep their variation if the draft would take it from some of them. */
export function ExistingUsers({ flag, stored }: { readonly flag: Flag; readonly stored: Flag }) {
  const [isDated, setDated] = useState(true)
  const [attribute, setAttribute] = useState('')
  const name = environment.value
  const { targeting } = getEffectiveSettings(stored, name)
  const { rules = [] } = getEffectiveSettings(flag, name).targeting
  const nowMs = clusterNow()
  const { enabled, weights } = resolveDefaultResult(stored, name, nowMs)
  const former = { flag, targeting: { ...targeting, rules }, weights }
  const held = new Set(targeting.rules?.map(({ id }) => id))
  const isAdded = rules.some((rule) => isExistingUsersRule(rule) && !held.has(rule.id))
  if (
    !hasPermission('write') ||
    !enabled ||
    isAdded ||
    !takesVariationAway(former, resolveDefaultResult(flag, name, nowMs).weights)
  )
    return null
  const add = () =>
    setPart(
      'rules',
      addExistingUsersRules(former, isDated ? attribute : assignedAttribute, new Date(nowMs).toISOString()),
    )
  return (
    <details class="card">
      <summary>{t.heading}</summary>
      <form
        class="body fields"
        onSubmit={(event) => {
          event.preventDefault()
          add()
        }}
      >
        <SelectField
          label={t.who}
          look="grow"
          value={isDated ? 'dated' : 'stored'}
          onChoose={(text) => setDated(text === 'dated')}
        >
          <option value="dated">{t.dated}</option>
          <option value="stored">{t.stored}</option>
        </SelectField>
        {isDated && (
          <TextField
            label={t.attribute}
            required
            placeholder="signedUp"
            value={attribute}
            onText={(text) => setAttribute(text.trim())}
          />
        )}
        <button type="submit" class="btn">
          {t.keep}
        </button>
      </form>
    </details>
  )
}

import type { Condition } from '../../../api/types.ts'
import { Button } from '../../../components/button.tsx'
import { texts } from '../../../texts.ts'
import { JsonField } from '../json-tab.tsx'
import { newWindow } from '../schedule/window-fields.tsx'
import { ConditionFields } from './condition-fields.tsx'

const t = texts.targeting

interface ConditionEditorProps {
  /** Rules whose values have the types to use. */
  readonly known: unknown
  readonly condition: Condition
  readonly onChange: (condition: Condition) => void
}

/** Shows fields for a list of plain conditions that must all match, and JSON for other conditions. */
export function ConditionEditor({ known, condition, onChange }: ConditionEditorProps) {
  const conditions = plainConditions(condition)
  const setAll = (next: readonly Condition[]) => onChange(next.length === 1 ? (next[0] as Condition) : { all: next })
  return (
    <>
      {conditions?.map((one, index) => (
        <ConditionFields
          known={known}
          condition={one}
          onChange={(next) => setAll(conditions.flatMap((held, i) => (i === index ? (next ?? []) : held)))}
        />
      ))}
      {conditions === undefined && (
        <JsonField label={t.condition} value={condition} onChange={(next) => onChange(next as Condition)} />
      )}
      {conditions && (
        <div class="actions adding">
          <Button icon="plus" onClick={() => setAll([...conditions, { attribute: 'plan', op: 'eq', values: [''] }])}>
            {t.addCondition}
          </Button>
          <Button icon="plus" onClick={() => setAll([...conditions, { segment: '' }])}>
            {t.addSegment}
          </Button>
          <Button icon="plus" onClick={() => setAll([...conditions, { during: newWindow() }])}>
            {t.addWindow}
          </Button>
        </div>
      )}
    </>
  )
}

/** Returns the conditions for the fields, or undefined if one is nested or an expression. */
function plainConditions(condition: Condition): readonly Condition[] | undefined {
  const all = 'all' in condition ? condition.all : [condition]
  return all.every((one) => 'attribute' in one || 'segment' in one || 'during' in one || 'bucket' in one)
    ? all
    : undefined
}

import type { Condition } from '../../../api/types.ts'
import { Button } from '../../../components/button.tsx'
import { texts } from '../../../texts.ts'
import { JsonField } from '../json-tab.tsx'
import { newWindow } from '../schedule/window-fields.tsx'
import { ConditionFields } from './condition-fields.tsx'
import { useBlankRows } from './use-blank-rows.ts'

const t = texts.targeting

interface ConditionEditorProps {
  /** Rules whose values have the types to use. */
  readonly known: unknown
  readonly condition: Condition
  readonly onChange: (condition: Condition) => void
}

/** Shows fields for a list of plain conditions that must all match, and JSON for other conditions. */
export function ConditionEditor({ known, condition, onChange }: ConditionEditorProps) {
  const plain = plainConditions(condition)
  const [rows, setRows] = useBlankRows(plain ?? [], isBlankCondition, (next) =>
    onChange(next.length === 1 ? (next[0] as Condition) : { all: next }),
  )
  if (!plain)
    return <JsonField label={t.condition} value={condition} onChange={(next) => onChange(next as Condition)} />
  const add = (row: Condition) => () => setRows([...rows.filter((one) => !isBlankCondition(one)), row])
  return (
    <>
      {rows.map((one, index) => (
        <ConditionFields
          known={known}
          condition={one}
          onChange={(next) => setRows(rows.flatMap((row, i) => (i === index ? (next ?? []) : row)))}
        />
      ))}
      <div class="actions adding">
        <Button icon="plus" onClick={add(blankCondition)}>
          {t.addCondition}
        </Button>
        <Button icon="plus" onClick={add({ segment: '' })}>
          {t.addSegment}
        </Button>
        <Button icon="plus" onClick={add({ during: newWindow() })}>
          {t.addWindow}
        </Button>
      </div>
    </>
  )
}

export const blankCondition: Condition = { attribute: '', op: 'in', values: [] }

/** A half-filled condition is not blank: dropping it would widen the rule, so the node rejects it instead. */
export function isBlankCondition(condition: Condition): boolean {
  if ('segment' in condition) return condition.segment === ''
  return 'attribute' in condition && condition.attribute === '' && !condition.values?.length
}

/** Returns the conditions for the fields, or undefined if one is nested or an expression. */
function plainConditions(condition: Condition): readonly Condition[] | undefined {
  const all = 'all' in condition ? condition.all : [condition]
  return all.every((one) => 'attribute' in one || 'segment' in one || 'during' in one || 'bucket' in one)
    ? all
    : undefined
}

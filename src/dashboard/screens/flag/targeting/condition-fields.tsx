import { computed } from '@preact/signals'
import { useId } from 'preact/hooks'
import { describeOperator } from '../../../../authoring/description/describe-rule.ts'
import type { Json } from '../../../../evaluation/model/model.ts'
import { operatorNames } from '../../../../evaluation/model/operator-names.ts'
import { toSharedKey } from '../../../../evaluation/model/override-keys.ts'
import {
  explainAmbiguousComma,
  formatValues,
  listComparedValues,
  parseValues,
} from '../../../../evaluation/model/values/typed-values.ts'
import { walkConditions } from '../../../../evaluation/model/walk-conditions.ts'
import type { Condition, Operator } from '../../../api/types.ts'
import { RemoveButton } from '../../../components/button.tsx'
import { SelectField, TextField } from '../../../components/fields.tsx'
import { ListField } from '../../../components/list-field.tsx'
import { PercentField } from '../../../components/percent-field.tsx'
import { NotLoaded } from '../../../components/states.tsx'
import { Suggestions } from '../../../components/suggestions.tsx'
import { flags } from '../../../state/scope.ts'
import { useSegments } from '../../../state/use-response.ts'
import { texts } from '../../../texts.ts'
import { WindowFields } from '../schedule/window-fields.tsx'

const t = texts.targeting
/** Excludes operators of other servers, which only imported flags use. */
const ownOperators = operatorNames.filter((name) => !name.includes(':'))
const common: readonly Operator[] = ['eq', 'neq', 'in', 'notIn', 'contains', 'startsWith', 'endsWith', 'exists']
/** The other operators of the menu. Those without a group are in `other`. */
const groups: Readonly<Record<keyof typeof t.operators, readonly Operator[]>> = {
  text: ['notContains', 'matches', 'textLt', 'textLte', 'textGt', 'textGte'],
  number: ['lt', 'lte', 'gt', 'gte', 'between', 'modulo'],
  date: ['before', 'after'],
  version: ownOperators.filter((name) => name.startsWith('semver')),
  list: ['arrayContainsAny', 'arrayContainsAll', 'sizeEq', 'sizeGt', 'sizeLt'],
  other: [],
}
const grouped = new Set([...common, ...Object.values(groups).flat()])
const menu = { ...groups, other: ownOperators.filter((name) => !grouped.has(name)) }

interface ConditionFieldsProps {
  /** Rules whose values have the types to use. */
  readonly known: unknown
  readonly condition: Condition
  readonly onChange: (condition: Condition | undefined) => void
}

/** Fields for a segment, for weekly hours, for an imported percentage, or for an attribute with operator and values. */
export function ConditionFields({ known, condition, onChange }: ConditionFieldsProps) {
  return (
    <div class="fields">
      {'segment' in condition && (
        <SegmentField segment={toSharedKey(condition.segment)} onChange={(segment) => onChange({ segment })} />
      )}
      {'during' in condition && <WindowFields window={condition.during} onChange={(during) => onChange({ during })} />}
      {'bucket' in condition && (
        <label class="field">
          <span>{t.share}</span>
          <PercentField
            value={condition.bucket.below}
            onChange={(below) => onChange({ bucket: { ...condition.bucket, below } })}
          />
        </label>
      )}
      {'attribute' in condition && <Comparison known={known} condition={condition} onChange={onChange} />}
      <RemoveButton label={t.removeCondition} onClick={() => onChange(undefined)} />
    </div>
  )
}

interface SegmentFieldProps {
  readonly segment: string
  readonly onChange: (segment: string) => void
}

function SegmentField({ segment, onChange }: SegmentFieldProps) {
  const id = useId()
  const { body: segments = [], problem } = useSegments()
  return (
    <>
      <TextField label={t.segment} list={id} value={segment} onText={onChange}>
        <Suggestions id={id} values={segments.map(({ key }) => key)} />
      </TextField>
      <NotLoaded what="segments" problem={problem} />
    </>
  )
}

/** The attributes that the rules of this namespace use. */
const usedAttributes = computed(() => {
  const settings = [...flags.value.values()].flatMap((flag) => [flag, ...Object.values(flag.environments ?? {})])
  const names = settings
    .flatMap(walkConditions)
    .flatMap((condition) => ('attribute' in condition ? condition.attribute : []))
  return [...new Set(['targetingKey', ...names])].sort()
})

interface ComparisonProps {
  /** Rules whose values have the types to use. */
  readonly known: unknown
  readonly condition: Extract<Condition, { attribute: string }>
  readonly onChange: (condition: Condition) => void
}

function Comparison({ known, condition, onChange }: ComparisonProps) {
  const id = useId()
  const { attribute, op, values = [] } = condition
  const first = ownOperators.includes(op) ? common : [op, ...common]
  const hasValues = values.some((value) => value !== '')
  return (
    <>
      <TextField
        label={t.attribute}
        list={id}
        value={attribute}
        onText={(text) => onChange({ ...condition, attribute: text })}
      >
        <Suggestions id={id} values={usedAttributes.value} />
      </TextField>
      <SelectField
        label={t.comparison}
        value={op}
        onChoose={(text) => onChange({ ...condition, op: text as Operator })}
      >
        <Operators names={first} />
        {Object.entries(menu).map(([name, names]) => (
          <optgroup label={t.operators[name as keyof typeof menu]}>
            <Operators names={names} />
          </optgroup>
        ))}
      </SelectField>
      <ListField<Json>
        label={t.values}
        items={values}
        parse={(text) => {
          const comparison = { op, known: hasValues ? values : listComparedValues(known, attribute) }
          return explainAmbiguousComma(text, comparison) ?? parseValues(text, comparison)
        }}
        format={(items) => (hasValues ? formatValues(items, { op }) : '')}
        onChange={(next) => onChange({ ...condition, values: [...next] })}
      />
    </>
  )
}

function Operators({ names }: { readonly names: readonly Operator[] }) {
  return (
    <>
      {names.map((name) => (
        <option value={name}>{describeOperator(name)}</option>
      ))}
    </>
  )
}

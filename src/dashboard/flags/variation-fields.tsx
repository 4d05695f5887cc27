import type { FlagType } from '../api/types.ts'
import { Button, RemoveButton } from '../components/button.tsx'
import { SelectField, TextField } from '../components/fields.tsx'
import { JsonEditor } from '../components/json-editor.tsx'
import { taskTexts } from '../texts/tasks.ts'
import { findVariationIssue, type TypedVariation } from './typed-variations.ts'

const t = taskTexts.variations

interface VariationFieldsProps {
  readonly type: FlagType
  readonly all: readonly TypedVariation[]
  /** True if the values have a form elsewhere. */
  readonly isWithoutValues?: boolean
  /** Returns a note to show below a variation. */
  readonly describe?: (name: string) => string
  readonly onChange: (all: readonly TypedVariation[]) => void
}

/** Fields for the names and values of variations. */
export function VariationFields({ type, all, isWithoutValues, describe, onChange }: VariationFieldsProps) {
  const change = (index: number, next: Partial<TypedVariation>) =>
    onChange(all.map((one, i) => (i === index ? { ...one, ...next } : one)))
  return (
    <div class="variations">
      {all.map((one, index) => {
        const issue = findVariationIssue(type, all, one)
        return (
          <div class="fields">
            <TextField
              label={t.name}
              value={one.name}
              readOnly={one.isStored}
              onText={(text) => change(index, { name: text })}
            />
            {!isWithoutValues && (
              <ValueField
                type={type}
                text={one.text}
                isWrong={issue !== ''}
                onChange={(text) => change(index, { text })}
              />
            )}
            <RemoveButton
              label={t.remove(one.name)}
              disabled={all.length === 1}
              onClick={() => onChange(all.filter((_, i) => i !== index))}
            />
            {issue ? (
              <small class="bad-t">{issue}</small>
            ) : (
              describe && <small class="quiet">{describe(one.name)}</small>
            )}
          </div>
        )
      })}
      <Button
        look="ghost"
        icon="plus"
        onClick={() =>
          onChange([...all, { name: '', text: { boolean: 'true', string: '', number: '0', json: '{}' }[type] }])
        }
      >
        {t.add}
      </Button>
    </div>
  )
}

interface ValueFieldProps {
  readonly type: FlagType
  readonly text: string
  readonly isWrong: boolean
  readonly onChange: (text: string) => void
}

function ValueField({ type, text, isWrong, onChange }: ValueFieldProps) {
  if (type === 'boolean') {
    return (
      <SelectField label={t.value} look="grow" value={text} onChoose={onChange}>
        <option value="true">true</option>
        <option value="false">false</option>
      </SelectField>
    )
  }
  if (type === 'json') {
    return (
      <div class="field grow">
        <span>{t.value}</span>
        <JsonEditor
          class="input"
          aria-label={t.value}
          spellcheck={false}
          value={text}
          aria-invalid={isWrong}
          onInput={(event) => onChange(event.currentTarget.value)}
        />
      </div>
    )
  }
  return (
    <label class="field grow">
      <span>{t.value}</span>
      <input
        class="input"
        value={text}
        aria-invalid={isWrong}
        onInput={(event) => onChange(event.currentTarget.value)}
      />
    </label>
  )
}

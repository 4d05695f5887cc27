import { useEffect, useRef, useState } from 'preact/hooks'
import { listServable } from '../../../../authoring/edits/variations-in-effect.ts'
import { getEffectiveSettings } from '../../../../evaluation/model/effective-settings.ts'
import { inferType } from '../../../../evaluation/model/values/infer-type.ts'
import { sameJson } from '../../../../evaluation/model/values/same-json.ts'
import type { Flag, FlagType, Json } from '../../../api/types.ts'
import { SelectField } from '../../../components/fields.tsx'
import { JsonEditor } from '../../../components/json-editor.tsx'
import { Card } from '../../../components/layout.tsx'
import { parseVariations, type TypedVariation, toTypedVariations } from '../../../flags/typed-variations.ts'
import { VariationFields } from '../../../flags/variation-fields.tsx'
import { setMetadata, setPart, shown, updateDraft } from '../../../state/drafts.ts'
import { environment, environments, hasPermission } from '../../../state/scope.ts'
import { taskTexts } from '../../../texts/tasks.ts'
import { JsonField } from '../json-tab.tsx'
import { hasFields, ValueForms } from './schema-fields.tsx'

const t = taskTexts.variations

/** Edits the type and the variations of a flag, and the off variation of the selected environment. */
export function VariationsCard({ flag }: { readonly flag: Flag }) {
  // Earlier releases stored `boolean` for any flag that was created without a type.
  const flagType = flag.type === 'boolean' ? inferType(flag.variations) : flag.type
  const [type, setType] = useState(flagType)
  const [typed, setTyped] = useState(() => toTypedVariations(flagType, flag.variations))
  const [isJson, setJson] = useState(false)
  // The rules only show the names of JSON values.
  const [startsOpen] = useState(flagType === 'json')
  const isForm = hasFields(flag.schema) && !isJson
  /** The variations of the last edit here. Other changes, such as Discard, replace the text of the fields. */
  const own = useRef(flag.variations)
  useEffect(() => {
    if (sameJson(own.current, flag.variations) && type === flagType) return
    own.current = flag.variations
    setType(flagType)
    setTyped(toTypedVariations(flagType, flag.variations))
  }, [flag.variations, flagType])
  function change(nextType: FlagType, next: readonly TypedVariation[]): void {
    setType(nextType)
    setTyped(next)
    const variations = parseVariations(nextType, next)
    const held = shown.peek()
    if (!variations || !held) return
    own.current = variations
    updateDraft({ ...held, type: nextType, variations })
  }
  const setValue = (name: string, value: Json) =>
    updateDraft({ ...flag, variations: { ...flag.variations, [name]: value } })
  const describe = (name: string) =>
    t.usedIn(environments.value.filter((one) => listServable(flag, one).includes(name)))
  if (!hasPermission('write')) return flagType === 'json' ? <Values flag={flag} describe={describe} /> : null
  const off = getEffectiveSettings(flag, environment.value).targeting.offVariation ?? ''
  return (
    <details class="card" open={startsOpen}>
      <summary>{t.heading}</summary>
      <div class="body form">
        <SelectField
          label={t.type}
          value={type}
          options={t.types}
          onChoose={(text) => change(text as FlagType, typed)}
        />
        <VariationFields
          type={type}
          all={typed}
          isWithoutValues={isForm}
          describe={describe}
          onChange={(next) => change(type, next)}
        />
        {isForm && hasFields(flag.schema) && <ValueForms schema={flag.schema} flag={flag} onChange={setValue} />}
        {hasFields(flag.schema) && (
          <button type="button" class="link start" onClick={() => setJson(!isJson)}>
            {isJson ? t.asForm : t.asJson}
          </button>
        )}
        <SelectField
          label={t.off(environment.value)}
          value={off}
          options={Object.keys(flag.variations)}
          onChoose={(text) => setPart('offVariation', text || undefined)}
        >
          {off === '' && <option value="" />}
        </SelectField>
        {type !== 'boolean' && (
          <JsonField
            label={t.schema}
            value={flag.schema ?? {}}
            rows={4}
            onChange={(next) => setMetadata('schema', sameJson(next, {}) ? undefined : next)}
          />
        )}
      </div>
    </details>
  )
}

/** Shows JSON values to people who cannot edit them. */
function Values({ flag, describe }: { readonly flag: Flag; readonly describe: (name: string) => string }) {
  return (
    <Card heading={t.heading}>
      <div class="body variations">
        {toTypedVariations(flag.type, flag.variations).map(({ name, text }) => (
          <div key={name} class="fields">
            <div class="field grow">
              <span>{name}</span>
              <JsonEditor class="input" aria-label={name} readOnly value={text} />
            </div>
            <small class="quiet">{describe(name)}</small>
          </div>
        ))}
      </div>
    </Card>
  )
}

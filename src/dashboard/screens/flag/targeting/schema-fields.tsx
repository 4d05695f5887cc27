import { useId } from 'preact/hooks'
import { isObject } from '../../../../base/is-object.ts'
import { parseTyped } from '../../../../evaluation/model/values/typed-values.ts'
import { joinPath } from '../../../../evaluation/model/values/well-formed.ts'
import type { Flag, Json } from '../../../api/types.ts'
import { describeFieldIssue } from '../../../changes/describe-issue.ts'
import { TextInput } from '../../../components/text-input.tsx'
import { verdict } from '../../../state/drafts.ts'
import { taskTexts } from '../../../texts/tasks.ts'

const t = taskTexts.variations

/** A JSON Schema of an object whose properties have fields of their own. */
interface ObjectSchema {
  readonly properties: Readonly<Record<string, unknown>>
  readonly required?: unknown
}

interface ValueFormsProps {
  readonly flag: Flag
  readonly schema: ObjectSchema
  readonly onChange: (variation: string, value: Json) => void
}

/** A form for the value of each variation. */
export function ValueForms({ flag, schema, onChange }: ValueFormsProps) {
  return Object.entries(flag.variations).map(([name, value]) => (
    <fieldset class="properties">
      <legend>{name}</legend>
      <SchemaFields
        path={joinPath('variations', name)}
        schema={schema}
        value={value}
        onChange={(next) => onChange(name, next)}
      />
    </fieldset>
  ))
}

/** Returns whether the schema describes an object whose properties have fields of their own. */
export function hasFields(schema: unknown): schema is ObjectSchema {
  return isObject(schema) && schema.type === 'object' && isObject(schema.properties)
}

interface SchemaFieldsProps {
  /** The path in the flag, to show the faults that the node reports for a field. */
  readonly path: string
  readonly schema: ObjectSchema
  readonly value: Json
  readonly onChange: (value: Json) => void
}

/** A form for an object, from its JSON Schema. An empty field removes the property. */
function SchemaFields({ path, schema: { properties, required }, value, onChange }: SchemaFieldsProps) {
  const isRequired = (name: string) => Array.isArray(required) && required.includes(name)
  const held = isObject(value) ? (value as Readonly<Record<string, Json>>) : {}
  const set = (name: string, next: Json | undefined) => {
    const { [name]: _, ...others } = held
    onChange(next === undefined ? others : { ...held, [name]: next })
  }
  return (
    <div class="fields">
      {Object.entries(properties).map(([name, schema]) =>
        hasFields(schema) ? (
          <fieldset class="properties">
            <legend>{name}</legend>
            <SchemaFields
              path={joinPath(path, name)}
              schema={schema}
              value={held[name] ?? {}}
              onChange={(next) => set(name, next)}
            />
          </fieldset>
        ) : (
          <Field
            path={joinPath(path, name)}
            name={name}
            schema={schema}
            isRequired={isRequired(name)}
            value={held[name]}
            onChange={(next) => set(name, next)}
          />
        ),
      )}
    </div>
  )
}

function readDescription(schema: unknown): string | undefined {
  return isObject(schema) && typeof schema.description === 'string' ? schema.description : undefined
}

interface FieldProps {
  readonly path: string
  readonly name: string
  readonly isRequired: boolean
  readonly schema: unknown
  readonly value: Json | undefined
  readonly onChange: (value: Json | undefined) => void
}

function Field({ path, name, schema, isRequired, value, onChange }: FieldProps) {
  const id = useId()
  const issue = verdict.value?.problem?.faults.find((one) => one.path === path)
  const description = readDescription(schema)
  const { type, enum: named } = isObject(schema) ? schema : {}
  const choices: readonly unknown[] | undefined = Array.isArray(named)
    ? named
    : type === 'boolean'
      ? [true, false]
      : undefined
  const text = value === undefined ? '' : typeof value === 'string' ? value : JSON.stringify(value)
  return (
    <label class="field" for={id}>
      <span>
        {name} {!isRequired && <small class="quiet">{t.optional}</small>}
      </span>
      {description && <small class="quiet">{description}</small>}
      {choices ? (
        <select
          id={id}
          class="input"
          value={String(choices.indexOf(value))}
          onChange={(event) => onChange(choices[Number(event.currentTarget.value)] as Json | undefined)}
        >
          <option value="-1">{t.notSet}</option>
          {choices.map((one, index) => (
            <option value={String(index)}>{String(one)}</option>
          ))}
        </select>
      ) : (
        <TextInput
          id={id}
          value={text}
          isWrong={issue !== undefined}
          onChange={(next) => onChange(next === '' ? undefined : readValue(next, type))}
        />
      )}
      {issue && <small class="bad-t">{describeFieldIssue(issue)}</small>}
    </label>
  )
}

/**
 * Returns the text itself if it is not JSON or a number that JSON parsers round. The node then explains what it
 * expects.
 */
function readValue(text: string, type: unknown): Json {
  if (type === 'string') return text
  if (type === 'number' || type === 'integer') return parseTyped(text, 'number') ?? text
  return text === 'null' ? null : (parseTyped(text, 'json') ?? text)
}

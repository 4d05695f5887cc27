import { useState } from 'preact/hooks'
import type { Piece } from '../../../../authoring/description/describe-rule.ts'
import { subjectName } from '../../../../authoring/description/describe-rule.ts'
import { formatList, parseList } from '../../../../base/text/list-text.ts'
import { findOffVariation, findOnVariation } from '../../../../evaluation/model/served.ts'
import { sameJson } from '../../../../evaluation/model/values/same-json.ts'
import type { Flag, Overrides } from '../../../api/types.ts'
import { Button, RemoveButton } from '../../../components/button.tsx'
import { SelectField } from '../../../components/fields.tsx'
import { ListField } from '../../../components/list-field.tsx'
import { TextInput } from '../../../components/text-input.tsx'
import { Sentence } from '../../../flags/sentence.tsx'
import { texts } from '../../../texts.ts'
import { Line } from './line.tsx'
import { setTargeting } from './set-targeting.ts'

const t = texts.targeting
const s = texts.sentence
/** Maximum individual targets in the summary. The editor has all of them. */
const namedMax = 6

interface Exception {
  readonly attribute: string
  readonly values: readonly string[]
  readonly variation: string
}

interface ExceptionsProps {
  readonly flag: Flag
  readonly overrides: Overrides
  readonly isNew: boolean
  /** Called when the user removes the last row. */
  readonly onEmpty: () => void
}

/** Individual targets, which take precedence over rules. */
export function IndividualTargets({ flag, overrides, isNew, onEmpty }: ExceptionsProps) {
  const all = Object.entries(overrides).flatMap(([attribute, values]) =>
    Object.entries(values).map(([value, variation]): Exception => ({ attribute, values: [value], variation })),
  )
  // Rows stay as typed, even blank or duplicate ones, until the targets change in another way, such as by Discard.
  const [edited, setEdited] = useState<readonly Exception[]>([])
  const stored = all.length === 0 && isNew ? [createBlank(flag)] : all
  const isUnchanged = (rows: readonly Exception[]) => sameJson(toOverrides(rows), toOverrides(all))
  const rows = edited.length > 0 && isUnchanged(edited) ? edited : stored
  const set = (next: readonly Exception[]) => {
    if (next.length === 0) onEmpty()
    setEdited(next)
    if (!isUnchanged(next)) setTargeting(flag, 'overrides', toOverrides(next))
  }
  if (rows.length === 0) return null
  return (
    <Line
      path="overrides"
      isNew={isNew}
      sentence={
        all.length === 0 ? (
          <span class="quiet">{s.blankTarget}</span>
        ) : (
          <Sentence flag={flag} pieces={describeTargets(all)} />
        )
      }
      editor={<Editor flag={flag} all={rows} set={set} />}
    />
  )
}

function toOverrides(rows: readonly Exception[]): Overrides {
  const targets = new Map<string, Map<string, string>>()
  for (const { attribute, values, variation } of rows)
    for (const value of values) targets.set(attribute, (targets.get(attribute) ?? new Map()).set(value, variation))
  return Object.fromEntries([...targets].map(([attribute, byValue]) => [attribute, Object.fromEntries(byValue)]))
}

/** Returns an individual target to start with. */
export function createInitialTarget(flag: Flag, user: string = t.newUser): Overrides {
  return { targetingKey: { [user]: createBlank(flag).variation } }
}

function createBlank(flag: Flag): Exception {
  return { attribute: 'targetingKey', values: [], variation: findOnVariation(flag) || findOffVariation(flag) }
}

function describeTargets(all: readonly Exception[]): readonly Piece[] {
  const pieces = all.slice(0, namedMax).flatMap(({ attribute, values, variation }, index): readonly Piece[] => [
    { kind: 'word', text: index === 0 ? s.if : s.andIf },
    { kind: 'name', text: subjectName(attribute) },
    { kind: 'word', text: s.operators.eq },
    { kind: 'value', text: values.join(', ') },
    { kind: 'word', text: s.serve },
    { kind: 'variation', text: variation },
  ])
  return all.length > namedMax ? [...pieces, { kind: 'word', text: s.more(all.length - namedMax) }] : pieces
}

interface EditorProps {
  readonly flag: Flag
  readonly all: readonly Exception[]
  readonly set: (next: readonly Exception[]) => void
}

function Editor({ flag, all, set }: EditorProps) {
  const names = Object.keys(flag.variations)
  const change = (index: number, next: Partial<Exception>) =>
    set(all.map((one, i) => (i === index ? { ...one, ...next } : one)))
  const add = () => set([...all, createBlank(flag)])
  return (
    <>
      {all.map(({ attribute, values, variation }, index) => (
        <div class="fields">
          <label class="field">
            <span>{t.attribute}</span>
            <TextInput value={attribute} onChange={(text) => change(index, { attribute: text })} />
          </label>
          <ListField
            label={t.value}
            items={values}
            parse={parseList}
            format={formatList}
            onChange={(next) => change(index, { values: next })}
          />
          <SelectField
            label={t.serve}
            value={variation}
            options={names}
            onChoose={(text) => change(index, { variation: text })}
          />
          <RemoveButton label={t.removeException} onClick={() => set(all.filter((_, i) => i !== index))} />
        </div>
      ))}
      <div class="actions">
        <Button look="ghost" onClick={add}>
          {t.addException}
        </Button>
      </div>
    </>
  )
}

import type { Piece } from '../../../../authoring/description/describe-rule.ts'
import { subjectName } from '../../../../authoring/description/describe-rule.ts'
import { formatList, parseList } from '../../../../base/text/list-text.ts'
import { offOf, onOf } from '../../../../evaluation/model/served.ts'
import type { Flag, Overrides } from '../../../api/types.ts'
import { Button, RemoveButton } from '../../../components/button.tsx'
import { SelectField } from '../../../components/fields.tsx'
import { ListField } from '../../../components/list-field.tsx'
import { TextInput } from '../../../components/text-input.tsx'
import { Sentence } from '../../../flags/sentence.tsx'
import { texts } from '../../../texts.ts'
import { Line } from './line.tsx'
import { setTargeting } from './set-targeting.ts'
import { useBlankRows } from './use-blank-rows.ts'

const t = texts.targeting
const s = texts.sentence
/** Maximum individual targets in the summary. The editor has all of them. */
const namedMax = 6

interface Exception {
  readonly attribute: string
  readonly value: string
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
export function Exceptions({ flag, overrides, isNew, onEmpty }: ExceptionsProps) {
  const all = Object.entries(overrides).flatMap(([attribute, values]) =>
    Object.entries(values).map(([value, variation]): Exception => ({ attribute, value, variation })),
  )
  const save = (next: readonly Exception[]) => {
    const grouped: Record<string, Record<string, string>> = {}
    for (const { attribute, value, variation } of next)
      grouped[attribute] = { ...grouped[attribute], [value]: variation }
    if (next.length + all.length > 0) setTargeting(flag, 'overrides', grouped)
  }
  const [rows, setRows] = useBlankRows(
    all.length === 0 && isNew ? [createBlank(flag)] : all,
    ({ value }) => value === '',
    save,
  )
  const set = (next: readonly Exception[]) => {
    if (next.length === 0) onEmpty()
    setRows(next)
  }
  if (rows.length === 0) return null
  return (
    <Line
      path="overrides"
      isNew={isNew}
      sentence={
        all.length === 0 ? <span class="quiet">{s.blankTarget}</span> : <Sentence flag={flag} pieces={piecesOf(all)} />
      }
      editor={<Editor flag={flag} all={rows} set={set} />}
    />
  )
}

/** Returns an individual target to start with. */
export function firstException(flag: Flag, user: string = t.newUser): Overrides {
  return { targetingKey: { [user]: createBlank(flag).variation } }
}

function createBlank(flag: Flag): Exception {
  return { attribute: 'targetingKey', value: '', variation: onOf(flag) || offOf(flag) }
}

function piecesOf(all: readonly Exception[]): readonly Piece[] {
  const pieces = all.slice(0, namedMax).flatMap(({ attribute, value, variation }, index): readonly Piece[] => [
    { kind: 'word', text: index === 0 ? s.if : s.andIf },
    { kind: 'name', text: subjectName(attribute) },
    { kind: 'word', text: s.operators.eq },
    { kind: 'value', text: value },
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
  const replace = (index: number, values: readonly string[]) =>
    set(all.flatMap((one, i) => (i === index ? values.map((value) => ({ ...one, value })) : one)))
  const add = () => set([...all, createBlank(flag)])
  return (
    <>
      {all.map(({ attribute, value, variation }, index) => (
        <div class="fields">
          <label class="field">
            <span>{t.attribute}</span>
            <TextInput value={attribute} onChange={(text) => change(index, { attribute: text })} />
          </label>
          <ListField
            label={t.value}
            items={value === '' ? [] : [value]}
            parse={parseList}
            format={formatList}
            onChange={(values) => replace(index, values.length === 0 ? [''] : values)}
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

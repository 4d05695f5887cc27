import { useMemo, useState } from 'preact/hooks'
import { findJoined } from '../../../authoring/warnings/value-warnings.ts'
import { findColumnName } from '../../../base/text/column-name.ts'
import { formatList, parseList } from '../../../base/text/list-text.ts'
import { findDecimalId, findRoundedId } from '../../../base/text/rounded-id.ts'
import { ListField } from '../../components/list-field.tsx'
import { texts } from '../../texts.ts'

const t = texts.segments

/** Maximum users in the text field. With more, the browser would need seconds for each key press. */
const editableMax = 5_000

interface UserListProps {
  readonly label: string
  readonly users: readonly string[]
  readonly onChange: (users: readonly string[]) => void
}

/** Returns a warning about a list from a spreadsheet, if it needs one. */
function warningFor(users: readonly string[]): string | undefined {
  const rounded = findRoundedId(users)
  const header = findColumnName(users)
  const joined = findJoined(users)
  if (rounded !== undefined) return t.rounded(rounded)
  const decimal = findDecimalId(users)
  if (decimal !== undefined) return t.decimal(decimal)
  if (joined !== undefined) return t.joined(joined)
  return header === undefined ? undefined : t.header(header)
}

/** Edits a list of users as text. A long list has fields for users to add and to remove. */
export function UserList({ label, users, onChange }: UserListProps) {
  const [before, setBefore] = useState(users)
  const [added, setAdded] = useState<readonly string[]>([])
  const [removed, setRemoved] = useState<readonly string[]>([])
  const text = useMemo(() => warningFor(users), [users])
  const isLong = before.length > editableMax
  function change(next: { readonly added?: readonly string[]; readonly removed?: readonly string[] }): void {
    const { added: more, removed: less } = { added, removed, ...next }
    setAdded(more)
    setRemoved(less)
    const gone = new Set(less)
    onChange([...new Set([...before, ...more])].filter((user) => !gone.has(user)))
  }
  function replace(next: readonly string[]): void {
    setBefore(next)
    onChange(next)
  }
  const field = (name: string, items: readonly string[], onTyped: (typed: readonly string[]) => void) => (
    <ListField
      key={name}
      label={name}
      rows={4}
      items={items}
      parse={parseList}
      format={(keys) => formatList(keys, '\n')}
      onChange={onTyped}
    />
  )
  const warning = text !== undefined && (
    <small class="warn-t" role="status">
      {text}
    </small>
  )
  if (!isLong)
    return (
      <>
        {field(label, users, replace)}
        {warning}
      </>
    )
  return (
    <fieldset class="form" aria-label={label}>
      <p aria-live="polite">
        <b>{t.users(users.length)}</b>{' '}
        <button type="button" class="link" onClick={() => replace([])}>
          {t.clear}
        </button>
      </p>
      <div class="fields">
        {field(t.addUsers, added, (typed) => change({ added: typed }))}
        {field(t.removeUsers, removed, (typed) => change({ removed: typed }))}
      </div>
      {warning}
    </fieldset>
  )
}

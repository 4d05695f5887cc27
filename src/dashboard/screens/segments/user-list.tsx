import { useMemo, useState } from 'preact/hooks'
import { findJoined } from '../../../authoring/warnings/value-warnings.ts'
import { findColumnName } from '../../../base/text/column-name.ts'
import { formatList, parseList } from '../../../base/text/list-text.ts'
import { findDecimalId, findRoundedId } from '../../../base/text/rounded-id.ts'
import { RemoveButton } from '../../components/button.tsx'
import { ListField } from '../../components/list-field.tsx'
import { hasPermission } from '../../state/scope.ts'
import { texts } from '../../texts.ts'

const t = texts.segments

/** Longer lists are easier to search than to scroll. */
const editableMax = 20
/** Above this, a browser needs seconds for each key press in a text field, so even a pasted list leaves it. */
const pastedMax = 5_000
const matchesShownMax = 8

interface UserListProps {
  readonly label: string
  readonly heading: (count: number) => string
  readonly users: readonly string[]
  readonly onChange: (users: readonly string[]) => void
}

/** Returns a warning about a list from a spreadsheet, if it needs one. */
function findListWarning(users: readonly string[]): string | undefined {
  const rounded = findRoundedId(users)
  const header = findColumnName(users)
  const joined = findJoined(users)
  if (rounded !== undefined) return t.rounded(rounded)
  const decimal = findDecimalId(users)
  if (decimal !== undefined) return t.decimal(decimal)
  if (joined !== undefined) return t.joined(joined)
  return header === undefined ? undefined : t.header(header)
}

/** Edits a list of users as text. A long list has a search, and fields for users to add and to remove. */
export function UserList({ label, heading, users, onChange }: UserListProps) {
  const [before, setBefore] = useState(users)
  const [added, setAdded] = useState<readonly string[]>([])
  const [removed, setRemoved] = useState<readonly string[]>([])
  const text = useMemo(() => findListWarning(users), [users])
  const [isTyped, setTyped] = useState(false)
  const isLong = before.length > (isTyped ? pastedMax : editableMax)
  function change(next: { readonly added?: readonly string[]; readonly removed?: readonly string[] }): void {
    const { added: more, removed: less } = { added, removed, ...next }
    setAdded(more)
    setRemoved(less)
    const gone = new Set(less)
    onChange([...new Set([...before, ...more])].filter((user) => !gone.has(user)))
  }
  function replace(next: readonly string[]): void {
    setTyped(true)
    setBefore(next)
    onChange(next)
  }
  const field = (name: string, items: readonly string[], onTyped: (typed: readonly string[]) => void) => (
    <ListField
      key={name}
      label={name}
      rows={isLong ? 2 : 4}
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
        <b>{heading(users.length)}</b>{' '}
        <button type="button" class="link" onClick={() => replace([])}>
          {t.clear}
        </button>
      </p>
      <UserSearch users={users} onRemove={(user) => change({ removed: [...removed, user] })} />
      <div class="fields">
        {field(t.addUsers, added, (typed) => change({ added: typed }))}
        {field(t.removeUsers, removed, (typed) => change({ removed: typed }))}
      </div>
      {warning}
    </fieldset>
  )
}

function UserSearch({ users, onRemove }: Pick<UserListProps, 'users'> & { readonly onRemove: (user: string) => void }) {
  const [text, setText] = useState('')
  const matches = useMemo(() => {
    const wanted = text.trim().toLowerCase()
    // An exact match is the shortest.
    return wanted === ''
      ? users
      : users.filter((user) => user.toLowerCase().includes(wanted)).sort((a, b) => a.length - b.length)
  }, [users, text])
  return (
    <>
      <input
        class="input"
        type="search"
        aria-label={t.findUser}
        placeholder={t.findUser}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
      />
      <ul class="matches" aria-live="polite">
        {matches.slice(0, matchesShownMax).map((user) => (
          <li key={user}>
            <bdi class="mono">{user}</bdi>
            {hasPermission('write') && <RemoveButton label={t.removeUser(user)} onClick={() => onRemove(user)} />}
          </li>
        ))}
        {matches.length === 0 && <li class="quiet">{t.noUser}</li>}
        {matches.length > matchesShownMax && <li class="quiet">{t.moreUsers(matches.length - matchesShownMax)}</li>}
      </ul>
    </>
  )
}

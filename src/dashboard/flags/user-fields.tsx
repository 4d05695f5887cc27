import { useId } from 'preact/hooks'
import { TextField } from '../components/fields.tsx'
import { Suggestions } from '../components/suggestions.tsx'
import { type AskedUser, askedUsers, recallUser } from '../state/asked-user.ts'
import { texts } from '../texts.ts'

const t = texts.tryIt

interface UserFieldsProps {
  readonly user: AskedUser
  readonly rows: number
  readonly onChange: (user: AskedUser) => void
}

/** Fields for a user's key and attributes. Suggests recent users. */
export function UserFields({ user, rows, onChange }: UserFieldsProps) {
  const id = useId()
  return (
    <>
      <TextField
        label={t.user}
        name="user"
        list={id}
        value={user.key}
        placeholder={t.userExample}
        onText={(key) => onChange(user.attributes === '' ? recallUser(key) : { ...user, key })}
      />
      <Suggestions id={id} values={askedUsers.value.map(({ key }) => key)} />
      <label class="field grow">
        <span>{t.attributes}</span>
        <textarea
          class="input mono"
          rows={rows}
          value={user.attributes}
          placeholder={t.attributesExample}
          onInput={(event) => onChange({ ...user, attributes: event.currentTarget.value })}
        />
      </label>
    </>
  )
}

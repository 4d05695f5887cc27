import { useState } from 'preact/hooks'

interface TextInputProps {
  readonly id?: string
  readonly type?: 'date'
  readonly dir?: 'auto'
  /** The id of suggestions. */
  readonly list?: string
  readonly placeholder?: string
  readonly value: string
  readonly isWrong?: boolean
  readonly onChange: (text: string) => void
}

/** Commits its text on blur. Until then, other people's changes do not overwrite it. */
export function TextInput({ value, isWrong, onChange, ...attributes }: TextInputProps) {
  const [typed, setTyped] = useState<string>()
  return (
    <input
      class="input"
      {...attributes}
      aria-invalid={isWrong}
      value={typed ?? value}
      onInput={(event) => setTyped(event.currentTarget.value)}
      onChange={(event) => {
        setTyped(undefined)
        onChange(event.currentTarget.value)
      }}
      // Without a change event, the user has restored the text.
      onBlur={() => setTyped(undefined)}
    />
  )
}

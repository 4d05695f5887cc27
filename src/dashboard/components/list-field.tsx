import { useId, useRef, useState } from 'preact/hooks'
import { texts } from '../texts.ts'

/** Maximum items in the preview. It states the number of further ones. */
const previewedMax = 10
/**
 * Longer lists are parsed only when the user leaves the field. A longer paste skips the field, which would block the
 * browser for seconds.
 */
const previewedCharactersMax = 200_000

interface ListFieldProps<Item> {
  readonly label: string
  readonly items: readonly Item[]
  /** Returns a string with the reason if the text has no clear meaning. */
  readonly parse: (text: string) => readonly Item[] | string
  readonly format: (items: readonly Item[]) => string
  readonly rows?: number
  readonly onChange: (items: readonly Item[]) => void
}

/**
 * A field for typed and pasted lists. While the user types, it keeps the text and shows the items below it, because a
 * paste can be ambiguous. Applies them right away, so that Save is there without leaving the field.
 */
export function ListField<Item>({ label, items, parse, format, rows = 1, onChange }: ListFieldProps<Item>) {
  const id = useId()
  const [typed, setTyped] = useState<string>()
  // The preview stays, because a button below that moves would miss the click that leaves the field.
  const [isEdited, setEdited] = useState(false)
  // A parser can take its types from the items, and half-typed ones would mislead it.
  const start = useRef({ items, parse })
  if (typed === undefined) start.current = { items, parse }
  const text = typed ?? format(items)
  const isPreviewed = isEdited && text.length <= previewedCharactersMax
  const found = isPreviewed ? start.current.parse(text) : []
  function apply(left: string): void {
    const next = start.current.parse(left)
    if (typeof next === 'string') return
    onChange(next)
    setTyped(undefined)
  }
  return (
    <div class="field grow">
      <label for={id}>{label}</label>
      <textarea
        id={id}
        class="input"
        rows={rows}
        spellcheck={false}
        ref={(field) => field?.setCustomValidity(typeof found === 'string' ? found : '')}
        aria-invalid={typeof found === 'string'}
        aria-describedby={`${id}-items`}
        value={text}
        onInput={({ currentTarget: { value } }) => {
          setTyped(value)
          setEdited(true)
          if (value.length > previewedCharactersMax) return
          const next = start.current.parse(value)
          onChange(typeof next === 'string' ? start.current.items : next)
        }}
        onChange={(event) => apply(event.currentTarget.value)}
        onFocus={() => (start.current = { items, parse })}
        // Without a change event, the user has restored the text.
        onBlur={() => isPreviewed && typeof found !== 'string' && setTyped(undefined)}
        onPaste={(event) => {
          const pasted = event.clipboardData?.getData('text') ?? ''
          const more = pasted.length > previewedCharactersMax ? parse(pasted) : ''
          const { value, selectionStart, selectionEnd } = event.currentTarget
          const before = parse(value.slice(0, selectionStart) + value.slice(selectionEnd))
          if (typeof more === 'string' || typeof before === 'string') return
          event.preventDefault()
          // Otherwise, a browser that removes the field reports the typed text as a change after this one.
          event.currentTarget.value = ''
          setTyped(undefined)
          onChange([...before, ...more])
        }}
      />
      <output id={`${id}-items`} class="items">
        {typeof found === 'string' ? <small class="bad-t">{found}</small> : <Preview items={found} />}
      </output>
    </div>
  )
}

function Preview({ items }: { readonly items: readonly unknown[] }) {
  return (
    <>
      {items.slice(0, previewedMax).map((item) => (
        <code class="chip" dir="auto">
          {typeof item === 'string' ? item : JSON.stringify(item)}
        </code>
      ))}
      {items.length > previewedMax && <small>{texts.sentence.more(items.length - previewedMax)}</small>}
    </>
  )
}

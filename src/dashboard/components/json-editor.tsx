import type { JSX } from 'preact'

/** Names, strings, and numbers or literals. A string can lack its end while the user types. */
const token = /("(?:[^"\\]|\\.)*"(?=\s*:))|("(?:[^"\\]|\\.)*"?)|(-?\d[\d.eE+-]*|\b(?:true|false|null)\b)/
const looks = [undefined, 'name', 'string', 'literal'] as const

/** A text area with colors and line numbers. The browser edits transparent text above a colored copy. */
export function JsonEditor({ value, ...attributes }: JSX.IntrinsicElements['textarea'] & { readonly value: string }) {
  return (
    <div class="jsoneditor mono">
      <div aria-hidden="true">
        {value.split('\n').map((line) => (
          <div>
            {line
              .split(token)
              .map((part, index) => part && (looks[index % 4] ? <span class={looks[index % 4]}>{part}</span> : part))}
          </div>
        ))}
      </div>
      <textarea {...attributes} value={value} />
    </div>
  )
}

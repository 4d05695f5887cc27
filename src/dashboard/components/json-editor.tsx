import type { JSX } from 'preact'

/** Strings, numbers and literals. A string can lack its end while the user types. */
const token = /("(?:[^"\\]|\\.)*"?|-?\d[\d.eE+-]*|\b(?:true|false|null)\b)/

/** Colors the tokens of a line, which are at the odd places of its parts. */
function colored(part: string, index: number, parts: readonly string[]) {
  if (index % 2 === 0) return part
  const isName = parts[index + 1]?.trimStart().startsWith(':')
  return <span class={part.startsWith('"') ? (isName ? 'name' : 'string') : 'literal'}>{part}</span>
}

/** A text area with syntax highlighting and line numbers. The user edits transparent text over a highlighted copy. */
export function JsonEditor({ value, ...attributes }: JSX.IntrinsicElements['textarea'] & { readonly value: string }) {
  return (
    <div class="jsoneditor mono">
      <div aria-hidden="true">
        {value.split('\n').map((line) => (
          <div>{line.split(token).map(colored)}</div>
        ))}
      </div>
      <textarea {...attributes} value={value} />
    </div>
  )
}

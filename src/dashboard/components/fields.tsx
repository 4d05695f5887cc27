import type { ComponentChildren } from 'preact'

interface FieldProps {
  readonly label: ComponentChildren
  /** Additional classes, such as `grow`. */
  readonly look?: string
}

interface TextFieldProps extends FieldProps {
  readonly name?: string
  readonly type?: 'date' | 'datetime-local' | 'url'
  readonly isCode?: boolean
  readonly dir?: 'auto'
  /** The id of suggestions. */
  readonly list?: string
  readonly placeholder?: string
  readonly required?: boolean
  readonly readOnly?: boolean
  readonly pattern?: string
  readonly maxLength?: number
  readonly step?: string
  readonly value?: string
  readonly 'aria-invalid'?: boolean
  readonly 'aria-describedby'?: string
  /** Receives the text with each key press. */
  readonly onText?: (text: string) => void
  readonly children?: ComponentChildren
}

/** A labeled text field. Pass hints and errors as children. */
export function TextField({ label, look = '', isCode, onText, children, ...attributes }: TextFieldProps) {
  return (
    <label class={look ? `field ${look}` : 'field'}>
      <span>{label}</span>
      <input
        class={isCode ? 'input mono' : 'input'}
        {...attributes}
        onInput={onText && ((event) => onText(event.currentTarget.value))}
      />
      {children}
    </label>
  )
}

interface SelectFieldProps extends FieldProps {
  readonly name?: string
  readonly value?: string | number
  readonly disabled?: boolean
  readonly 'aria-label'?: string
  /** The values, or their labels by value. Other options are children, and come first. */
  readonly options?: readonly string[] | Readonly<Record<string, string>>
  readonly onChoose?: (value: string) => void
  readonly children?: ComponentChildren
}

/** A labeled dropdown. */
export function SelectField({ label, look = '', options = [], onChoose, children, ...attributes }: SelectFieldProps) {
  const entries = Array.isArray(options) ? options.map((name) => [name, name]) : Object.entries(options)
  return (
    <label class={look ? `field ${look}` : 'field'}>
      <span>{label}</span>
      <select class="input" {...attributes} onChange={onChoose && ((event) => onChoose(event.currentTarget.value))}>
        {children}
        {entries.map(([value, text]) => (
          <option value={value}>{text}</option>
        ))}
      </select>
    </label>
  )
}

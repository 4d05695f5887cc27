import type { JSX } from 'preact'
import { Icon, type IconName } from './icon.tsx'

interface ButtonProps extends Omit<JSX.IntrinsicElements['button'], 'icon'> {
  /** `primary`, `danger`, `ghost` and other classes. */
  readonly look?: string
  readonly icon?: IconName
}

export function Button({ look = '', icon, children, ...attributes }: ButtonProps) {
  return (
    <button type="button" class={look ? `btn ${look}` : 'btn'} {...attributes}>
      {icon && <Icon name={icon} size={14} />}
      {children}
    </button>
  )
}

/** Removes an item of a list. */
export function RemoveButton({ label, ...attributes }: { readonly label: string } & JSX.IntrinsicElements['button']) {
  return (
    <button type="button" class="iconbtn" aria-label={label} title={label} {...attributes}>
      <Icon name="remove" size={14} />
    </button>
  )
}

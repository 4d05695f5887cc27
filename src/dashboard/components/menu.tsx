import type { ComponentChildren } from 'preact'
import { useId } from 'preact/hooks'
import { texts } from '../texts.ts'
import { Icon } from './icon.tsx'

interface MenuProps {
  /** Default: three dots for further actions. */
  readonly label?: ComponentChildren
  /** The classes of the button. */
  readonly look?: string
  /** True if only phones need the button, and other windows show the content. */
  readonly isForPhones?: boolean
  readonly children: ComponentChildren
}

/** A button that opens a menu below it. */
export function Menu({ label, look = 'btn', isForPhones, children }: MenuProps) {
  const id = useId()
  return (
    <>
      <button
        type="button"
        class={isForPhones ? `${look} phone-only` : look}
        popovertarget={id}
        aria-label={label ? undefined : texts.moreActions}
      >
        {label ?? <Icon name="more" />}
      </button>
      <div id={id} popover="auto" class={isForPhones ? 'menu inline' : 'menu'}>
        {children}
      </div>
    </>
  )
}

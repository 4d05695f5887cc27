import type { ComponentChildren } from 'preact'
import { useId, useLayoutEffect, useRef } from 'preact/hooks'
import { markDialogOpen } from '../api/client.ts'

interface DialogProps {
  readonly heading: string
  readonly isProduction?: boolean
  readonly isWide?: boolean
  /** Hides the heading visually, but not from screen readers. */
  readonly isPalette?: boolean
  readonly onClose: () => void
  readonly children: ComponentChildren
}

/**
 * A native dialog that traps focus and closes on Esc. It focuses the first field, and restores focus when it closes.
 */
export function Dialog({ heading, isProduction, isWide, isPalette, onClose, children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null)
  const id = useId()
  useLayoutEffect(markDialogOpen, [])
  // Other effects end after Preact has removed the dialog, which would lose the focus.
  useLayoutEffect(() => {
    const element = dialog.current as HTMLDialogElement
    element.showModal()
    element.querySelector<HTMLElement>('input, textarea, select, nav a')?.focus()
    return () => {
      element.onclose = null
      element.close()
    }
  }, [])
  // Other effects run after the dialog is painted, which would miss a quick Esc.
  useLayoutEffect(() => {
    if (dialog.current) dialog.current.onclose = onClose
  }, [onClose])
  const look = `dialog${isProduction ? ' prod' : ''}${isWide ? ' wide' : ''}${isPalette ? ' palette' : ''}`
  return (
    <dialog ref={dialog} class={look} aria-labelledby={id}>
      <h2 id={id} class={isPalette ? 'sr' : ''}>
        {heading}
      </h2>
      {children}
    </dialog>
  )
}

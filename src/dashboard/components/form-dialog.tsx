import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { texts } from '../texts.ts'
import { Button } from './button.tsx'
import { Dialog } from './dialog.tsx'
import { ErrorMessage } from './states.tsx'

interface FormDialogProps {
  readonly heading: string
  /** The label of the button that submits. Default: the heading. */
  readonly action?: string
  /** True while the fields are invalid. The user then cannot submit the form. */
  readonly isInvalid?: boolean
  /** Receives the fields of the form without spaces at their ends. The dialog shows the error of a rejected request. */
  readonly onSubmit: (text: (name: string) => string, form: FormData) => Promise<void>
  readonly onClose: () => void
  readonly children: ComponentChildren
}

/** A dialog with a form that creates something. */
export function FormDialog({ heading, action = heading, isInvalid, onSubmit, onClose, children }: FormDialogProps) {
  const [problem, setProblem] = useState<Error>()
  const [isSending, setSending] = useState(false)
  function submit(event: SubmitEvent): void {
    event.preventDefault()
    // A double click would create two.
    if (isSending) return
    setSending(true)
    const form = new FormData(event.currentTarget as HTMLFormElement)
    onSubmit((name) => String(form.get(name) ?? '').trim(), form)
      .catch(setProblem)
      .finally(() => setSending(false))
  }
  return (
    <Dialog heading={heading} onClose={onClose}>
      <form class="form" onSubmit={submit}>
        {children}
        {problem && <ErrorMessage problem={problem} />}
        <footer>
          <Button onClick={onClose}>
            {texts.cancel} <kbd>Esc</kbd>
          </Button>
          <button type="submit" class="btn primary" disabled={isInvalid} aria-disabled={isSending}>
            {action}
          </button>
        </footer>
      </form>
    </Dialog>
  )
}

import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { isProduction, namespace } from '../state/scope.ts'
import { texts } from '../texts.ts'
import { Button } from './button.tsx'
import { Dialog } from './dialog.tsx'
import { TextField } from './fields.tsx'

interface ReasonDialogProps {
  readonly heading: string
  /** Absent if the action does not belong to an environment. */
  readonly environment?: string
  /** Default: whether `environment` is production. */
  readonly isInProduction?: boolean
  readonly text?: string
  /** The label of the button. */
  readonly action: string
  readonly isWide?: boolean
  /** True if the change requires approval. The button is then `Propose change`. */
  readonly isProposed?: boolean
  /** True for destructive or irreversible actions. */
  readonly isDestructive?: boolean
  /** The reason that the user has already entered. */
  readonly given?: string
  readonly needsReason?: boolean
  /** True while the fields of the children are invalid. The user then cannot confirm. */
  readonly isInvalid?: boolean
  /** True if the reason would not be stored. */
  readonly hasNoReason?: boolean
  /** A preview of the changes. */
  readonly children?: ComponentChildren
  readonly onClose: () => void
  readonly onGo: (reason: string) => void
}

/** Asks for the reason of a change. Focuses the field, so that Enter confirms. */
export function ReasonDialog(props: ReasonDialogProps) {
  const { heading, environment = '', isInProduction = isProduction(environment), text, action, isInvalid } = props
  const { isWide, isProposed, isDestructive, given = '', needsReason, hasNoReason, children, onClose, onGo } = props
  const [reason, setReason] = useState(given)
  return (
    <Dialog heading={heading} isProduction={isInProduction} isWide={isWide} onClose={onClose}>
      <form
        class="form"
        onSubmit={(event) => {
          event.preventDefault()
          onClose()
          onGo(reason)
        }}
      >
        {environment !== '' && (
          <p>
            {texts.switchOff.inEnvironment} <EnvironmentBadge name={environment} />
            {namespace.value !== 'default' && (
              <>
                {' '}
                {texts.header.namespace} <span class="badge">{namespace.value}</span>
              </>
            )}
          </p>
        )}
        {text && <p>{text}</p>}
        {children}
        {isProposed && <p class="quiet">{texts.proposals.text}</p>}
        {!hasNoReason && (
          <TextField
            label={texts.switchOff.reason}
            dir="auto"
            value={reason}
            required={needsReason}
            maxLength={1_000}
            onText={setReason}
          />
        )}
        <footer>
          <Button onClick={onClose}>
            {texts.cancel} <kbd>Esc</kbd>
          </Button>
          <button
            type="submit"
            disabled={isInvalid}
            class={`btn ${isDestructive ? 'bad' : isInProduction ? 'prod' : 'primary'}`}
          >
            {isProposed ? texts.proposals.propose : action}
          </button>
        </footer>
      </form>
    </Dialog>
  )
}

export function EnvironmentBadge({ name }: { readonly name: string }) {
  return <span class={isProduction(name) ? 'badge prod quiet-fill' : 'badge'}>{name}</span>
}

import { useState } from 'preact/hooks'
import { capitalize } from '../../authoring/description/words.ts'
import type { Issue } from '../api/client.ts'
import { texts } from '../texts.ts'
import { Button } from './button.tsx'
import { CopyButton } from './copy.tsx'
import { Dialog } from './dialog.tsx'

const t = texts.secret

interface SecretDialogProps {
  readonly heading: string
  readonly secret: string
  readonly warnings?: readonly Issue[]
  readonly onClose: () => void
}

/** Shows a secret that nodes store only as a hash. Asks before it closes if the user has not copied the secret. */
export function SecretDialog({ heading, secret, warnings = [], onClose }: SecretDialogProps) {
  const [isCopied, setCopied] = useState(false)
  const [isLeaving, setLeaving] = useState(false)
  if (isLeaving) {
    const back = () => setLeaving(false)
    return (
      <Dialog key="leaving" heading={t.leaveHeading} onClose={back}>
        <p>{t.leaveText}</p>
        <div class="actions">
          <Button onClick={back}>{t.back}</Button>
          <Button look="bad" onClick={onClose}>
            {t.leave}
          </Button>
        </div>
      </Dialog>
    )
  }
  return (
    <Dialog key="secret" heading={heading} onClose={() => (isCopied ? onClose() : setLeaving(true))}>
      {warnings.map(({ message }) => (
        <p class="note">{capitalize(message)}</p>
      ))}
      <p>{t.text}</p>
      <textarea
        class="input mono"
        readOnly
        rows={3}
        aria-label={heading}
        value={secret}
        onFocus={(event) => event.currentTarget.select()}
        onCopy={() => setCopied(true)}
      />
      <div class="actions">
        <Button onClick={onClose}>{t.kept}</Button>
        <CopyButton text={secret} look="btn primary" onCopied={() => setCopied(true)} />
      </div>
    </Dialog>
  )
}

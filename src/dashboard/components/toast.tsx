import type { TargetedEvent } from 'preact'
import { writeWarnings } from '../api/client.ts'
import { withWarnings } from '../changes/describe-issue.ts'
import { members } from '../state/mesh.ts'
import { arrivalText, type Propagation } from '../state/propagation.ts'
import { hideToast, holdToast, releaseToast, toast } from '../state/toast.ts'
import { texts } from '../texts.ts'
import { Dots } from './dots.tsx'

/** Shows the result of the last write with an Undo button. Stays open while it has the focus or the pointer. */
export function ToastPlace() {
  const shown = toast.value
  const leave = ({ currentTarget }: TargetedEvent<HTMLElement>) => {
    if (!currentTarget.matches(':hover, :focus-within')) releaseToast()
  }
  return (
    <div
      class="toasts"
      role="status"
      onMouseEnter={holdToast}
      onMouseLeave={leave}
      onFocusIn={holdToast}
      onFocusOut={leave}
    >
      <Warnings />
      {shown && (
        <div class={shown.isBad ? 'toast bad' : 'toast'}>
          {shown.travel && <Arrived travel={shown.travel} />}
          <span>{[shown.text, shown.travel && arrivalText(shown.travel)].filter(Boolean).join('. ')}</span>
          {shown.undo && (
            <button
              type="button"
              class="u"
              onClick={() => {
                hideToast()
                shown.undo?.()
              }}
            >
              {texts.undo}
            </button>
          )}
          {shown.link && (
            <a class="u" href={shown.link[0]} onClick={hideToast}>
              {shown.link[1]}
            </a>
          )}
          {shown.explain && <ReasonField key={shown.travel?.version} onGiven={shown.explain} />}
          <button type="button" class="u" onClick={hideToast}>
            {texts.close}
          </button>
        </div>
      )}
    </div>
  )
}

/** Shows the warnings of the last write. They stay longer than its message, because the user may have to act. */
function Warnings() {
  if (writeWarnings.value.length === 0) return null
  const close = () => {
    writeWarnings.value = []
  }
  return (
    <div class="toast warn">
      <span>{withWarnings(texts.savedWithWarnings, writeWarnings.value)}</span>
      <button type="button" class="u" onClick={close}>
        {texts.close}
      </button>
    </div>
  )
}

function ReasonField({ onGiven }: { readonly onGiven: (reason: string) => void }) {
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault()
        onGiven(String(new FormData(event.currentTarget).get('reason')))
        hideToast()
      }}
    >
      <input
        class="input"
        name="reason"
        dir="auto"
        required
        maxLength={1_000}
        aria-label={texts.switchOff.reason}
        placeholder={texts.switchOff.reasonShort}
      />
    </form>
  )
}

function Arrived({ travel }: { readonly travel: Propagation }) {
  const has = members.value.filter(({ state }) => state !== 'dead').map(({ address }) => address in travel.tookMs)
  // The connected node is named `here`.
  const there = has.filter(Boolean).length + 1
  const standings = has.map((_, index) => (index < there ? 'agrees' : 'waits') as 'agrees' | 'waits')
  return <Dots standings={standings} />
}

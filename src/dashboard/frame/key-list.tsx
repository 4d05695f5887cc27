import { signal } from '@preact/signals'
import { Dialog } from '../components/dialog.tsx'
import { areLettersOn } from '../state/shortcuts.ts'
import { texts } from '../texts.ts'

export const isShowingKeys = signal(false)

/**
 * Lists the keyboard shortcuts. Users can disable single letters, because speech input can trigger them by accident.
 */
export function KeyList() {
  if (!isShowingKeys.value) return null
  return (
    <Dialog
      heading={texts.keys.heading}
      onClose={() => {
        isShowingKeys.value = false
      }}
    >
      <dl class="keylist">
        {texts.keys.list.map(([keys, what]) => (
          <div>
            <dt>
              <kbd>{keys}</kbd>
            </dt>
            <dd>{what}</dd>
          </div>
        ))}
      </dl>
      <label class="check">
        <input
          type="checkbox"
          checked={areLettersOn.value === 'yes'}
          onChange={(event) => {
            areLettersOn.value = event.currentTarget.checked ? 'yes' : 'no'
          }}
        />
        {texts.keys.letters}
      </label>
    </Dialog>
  )
}

import { useState } from 'preact/hooks'
import { resolveDefaultResult } from '../../../evaluation/model/served.ts'
import type { Flag } from '../../api/types.ts'
import { describeState } from '../../changes/describe-served.ts'
import { now } from '../../components/format.ts'
import { Switch } from '../../flags/switch.tsx'
import { findDraft, readDraftState, switchDraft } from '../../state/drafts.ts'
import { chooseEnvironment, environment, environments, isProduction, mainEnvironments } from '../../state/scope.ts'
import { texts } from '../../texts.ts'

const t = texts.flag
const tilesMax = 5

/** Shows who gets the flag in each environment. A click selects the environment, and only its tile has a switch. */
export function EnvironmentTiles({ flag }: { readonly flag: Flag }) {
  const all = environments.value
  const [areAllShown, setAllShown] = useState(false)
  const shown = areAllShown ? all : mainEnvironments(tilesMax)
  return (
    <div class="tiles">
      {shown.map((name) => (
        <Tile key={name} flag={flag} name={name} />
      ))}
      {all.length > shown.length && (
        <button type="button" class="link" onClick={() => setAllShown(true)}>
          {t.moreEnvironments(all.length - shown.length)}
        </button>
      )}
    </div>
  )
}

function Tile({ flag, name }: { readonly flag: Flag; readonly name: string }) {
  const { enabled } = resolveDefaultResult(flag, name, now.value)
  const isSelected = name === environment.value
  const draft = isSelected ? findDraft(flag, name) : undefined
  const isOn = draft ? readDraftState(draft.mine, name).enabled : enabled
  const words = (
    <>
      <b>{name}</b>
      <span>
        {describeState(flag, name, now.value)}
        {isOn !== enabled && t.isUnsaved(isOn)}
      </span>
    </>
  )
  const look = `tile${isProduction(name) ? ' p' : ''}`
  if (!isSelected)
    return (
      <button type="button" class={look} onClick={() => chooseEnvironment(name)}>
        <i class={enabled ? 'on' : ''} />
        {words}
      </button>
    )
  return (
    <div class={`${look} selected`}>
      <Switch
        flag={flag}
        environment={name}
        enabled={isOn}
        // One save releases the switch, the percentage and the rules.
        onToggle={draft && (() => switchDraft(draft, !isOn))}
      />
      {words}
    </div>
  )
}

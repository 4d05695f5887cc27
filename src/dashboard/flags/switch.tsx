import { signal } from '@preact/signals'
import { clusterNow } from '../../base/cluster-clock.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import { resolveDefaultResult } from '../../evaluation/model/served.ts'
import type { Flag } from '../api/types.ts'
import { Button } from '../components/button.tsx'
import { now } from '../components/format.ts'
import { ReasonDialog } from '../components/reason-dialog.tsx'
import { protections } from '../state/approvals.ts'
import { findDraft } from '../state/drafts.ts'
import { findSwitchEnvironments, flip, flipping } from '../state/flip.ts'
import { declared, environments, hasPermission, isProduction } from '../state/scope.ts'
import { texts } from '../texts.ts'
import { PatchPreview } from './impact.tsx'
import { TurnOnDialog } from './turn-on-dialog.tsx'

interface SwitchProps {
  readonly flag: Flag
  readonly environment: string
  readonly enabled: boolean
  readonly isLarge?: boolean
  /** Default: turns the flag on or off immediately. */
  readonly onToggle?: () => void
}

interface Switching {
  readonly flag: Flag
  readonly environment: string
}

/** The flag that the kill switch dialog is open for. */
export const switchingOff = signal<Switching | undefined>(undefined)
/** The flag that is about to be turned on, and the environments in which that has an effect. */
const switchingOn = signal<(Switching & { readonly affected: readonly string[] }) | undefined>(undefined)

/**
 * Turns a flag on or off. Asks for a confirmation if that turns it on for users in production, requires approval, or
 * leaves out unsaved changes.
 */
export function toggle(flag: Flag, environment: string): void {
  if (!hasPermission('write', environment) || flipping.peek().has(`${flag.key}|${environment}`)) return
  const enabled = !resolveDefaultResult(flag, environment, clusterNow()).enabled
  const affected = enabled ? findSwitchEnvironments(flag, environment, true) : []
  const isAsked = affected.some((name) => isProduction(name) || protections.peek().has(name) || findDraft(flag, name))
  if (isAsked) switchingOn.value = { flag, environment, affected }
  else void flip(flag, environment, enabled)
}

export function Switch({ flag, environment, enabled, isLarge, onToggle }: SwitchProps) {
  const target = flipping.value.get(`${flag.key}|${environment}`)
  const isOn = target ?? enabled
  const isAllowed = hasPermission('write', environment)
  return (
    <button
      type="button"
      role="switch"
      class={isLarge ? 'sw lg' : 'sw'}
      aria-checked={isOn}
      aria-busy={target !== undefined}
      aria-disabled={!isAllowed}
      aria-label={texts.flags.switchLabel(flag.key, environment)}
      title={isAllowed ? undefined : texts.flags.mayNot}
      onClick={() => (onToggle && isAllowed ? onToggle() : toggle(flag, environment))}
    />
  )
}

/** Returns where the user can turn the flag off: the selected environment first, and then production. */
function listKillable({ flag, environment }: Switching): readonly string[] {
  const names = new Set([environment, ...environments.value.filter(isProduction)])
  return [...names].filter(
    (name) => hasPermission('write', name) && resolveDefaultResult(flag, name, now.value).enabled,
  )
}

/** Turns a flag off after a confirmation. Shown while it is on in the selected environment or in production. */
export function KillSwitch({ flag, environment: selected }: Switching) {
  const [environment] = listKillable({ flag, environment: selected })
  if (environment === undefined) return null
  return (
    <Button
      look="danger"
      onClick={() => {
        switchingOff.value = { flag, environment }
      }}
    >
      {texts.switchOff.killSwitch(environment)} <kbd>Shift K</kbd>
    </Button>
  )
}

/** Asks for the reason of the kill switch, or before a flag is turned on in production. */
export function SwitchOffDialog() {
  if (switchingOn.value) return <TurnOnDialog {...switchingOn.value} onClose={() => (switchingOn.value = undefined)} />
  if (!switchingOff.value) return null
  const { flag } = switchingOff.value
  const [environment = switchingOff.value.environment, ...others] = listKillable(switchingOff.value)
  const switched = findSwitchEnvironments(flag, environment, false)
  const close = () => {
    switchingOff.value = undefined
  }
  const effect =
    environment === 'default' && declared.value.length > 0
      ? texts.switchOff.onlyDefault(declared.value)
      : texts.switchOff.text(environment, getEffectiveSettings(flag, environment).targeting.offVariation)
  return (
    <ReasonDialog
      heading={texts.switchOff.heading(flag.key, environment)}
      environment={environment}
      text={`${effect} ${texts.switchOff.holds}`}
      action={texts.switchOff.go(environment)}
      isDestructive
      onClose={close}
      onGo={(reason) => flip(flag, environment, false, { reason, hold: true })}
    >
      {others
        .filter((name) => !switched.includes(name))
        .map((name) => (
          <p class="note offer">
            {texts.switchOff.staysOn(name)}
            <Button
              onClick={({ currentTarget }) => {
                currentTarget.form?.querySelector('input')?.focus()
                switchingOff.value = { flag, environment: name }
              }}
            >
              {texts.switchOff.instead(name)}
            </Button>
          </p>
        ))}
      <PatchPreview patches={{ [flag.key]: { enabled: false } }} query={{ environment, hold: 'true' }} isBrief />
    </ReasonDialog>
  )
}

import type { Flag } from '../api/types.ts'
import { ReasonDialog } from '../components/reason-dialog.tsx'
import { protections } from '../state/approvals.ts'
import { flip } from '../state/flip.ts'
import { isProduction } from '../state/scope.ts'
import { texts } from '../texts.ts'
import { Evaluations } from './evaluations.tsx'
import { PatchPreview } from './impact.tsx'
import { Stops } from './stops.tsx'
import { Unsaved } from './unsaved.tsx'

const t = texts.switchOn

/** Warns that production inherits the settings of an environment. Returns undefined for production itself. */
export function inheritedText(environment: string, production: readonly string[]): string | undefined {
  if (production.length === 0 || production.includes(environment)) return undefined
  return t.inherited(environment, production.join(', '))
}

interface TurnOnDialogProps {
  readonly flag: Flag
  readonly environment: string
  /** The environments in which the flag turns on. */
  readonly affected: readonly string[]
  readonly onClose: () => void
}

/** Asks before a flag is turned on, and shows who gets what. */
export function TurnOnDialog({ flag, environment, affected, onClose }: TurnOnDialogProps) {
  const production = affected.filter(isProduction)
  return (
    <ReasonDialog
      heading={t.heading(flag.key)}
      isInProduction={production.length > 0}
      text={inheritedText(environment, production)}
      action={t.go}
      isProposed={affected.some((name) => protections.value.has(name))}
      onClose={onClose}
      onGo={(reason) => void flip(flag, environment, true, { reason })}
    >
      <Stops flag={flag} environment={environment} />
      <PatchPreview patches={{ [flag.key]: { enabled: true } }} query={{ environment }} />
      <Evaluations keys={[flag.key]} environment={production[0] ?? environment} />
      <Unsaved flags={[flag]} environments={affected} onOpen={onClose} />
    </ReasonDialog>
  )
}

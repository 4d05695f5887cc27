import { describeSettings } from '../../../authoring/description/settings-text.ts'
import { uncapitalized } from '../../../authoring/description/words.ts'
import { withSettingsIn } from '../../../authoring/edits/with-settings.ts'
import { printable } from '../../../base/text/printable.ts'
import { defaultEnvironment, settingsIn } from '../../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../../../evaluation/model/model.ts'
import { readHeldStops, stopSentence } from '../../connection/read-stops.ts'
import { type Session, scopeOptions } from '../../connection/session.ts'

/**
 * Returns sentences for a flag that is off, and that no schedule turns on: what it should serve has no effect. They say
 * who would get the feature, and do not recommend to end an emergency.
 */
export async function offText(session: Session, key: string, flag: FlagDefinition): Promise<string> {
  const environment = session.environment ?? defaultEnvironment
  const { enabled, switchSchedule } = settingsIn(flag, environment)
  if (enabled || switchSchedule.some((step) => step.enabled)) return ''
  const [stop] = await readHeldStops({ ...session, environment }, key)
  if (stop) return ` ${stopSentence(stop)}`
  return ` The flag is off. After flags-mesh on ${key}${scopeOptions(session)}, it is ${turnedOnText(flag, environment)}.`
}

/** Describes what users get after `on`: `on for 25%`. */
export function turnedOnText(flag: FlagDefinition, environment: string): string {
  const turnedOn = withSettingsIn(flag, environment, { enabled: true, switchSchedule: undefined })
  return printable(uncapitalized(describeSettings(turnedOn, environment, Date.now())))
}

import { type Command, InvalidArgumentError, Option } from 'commander'
import { CommandError } from '../../../cli/command-error.ts'
import { readEnvironmentNames, unknownEnvironmentText } from '../../../cli/connection/read-environments.ts'
import { readOptional } from '../../../cli/connection/read-optional.ts'
import type { Session } from '../../../cli/connection/session.ts'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import type { Guard } from '../../../evaluation/model/model.ts'
import { parsePercentage, toBasisPoints } from '../../../evaluation/model/values/percentage.ts'
import { unreportedEventText } from '../model/guard-findings.ts'
import type { GuardRequest } from '../model/plan-release.ts'
import type { EventsResponse } from '../schemas.ts'

export interface GuardOptions {
  readonly worseBy?: number
  readonly better?: 'up' | 'down'
  readonly then?: Guard['then']
}

/** Adds the options that say when a guard acts, and how. */
export function withGuardOptions(command: Command): Command {
  return command
    .option(
      '--worse-by <percent>',
      'how much worse the event rate may get, such as 20% (default: no worse at all)',
      parseTolerance,
    )
    .addOption(
      new Option(
        '--better <direction>',
        'up for events that you want more of, such as purchases (default: down)',
      ).choices(['down', 'up']),
    )
    .addOption(
      new Option('--then <action>', 'turn the flag off, or pause its steps (default: off)').choices(['off', 'pause']),
    )
}

function parseTolerance(text: string): number {
  const percentage = parsePercentage(text)
  if (percentage === undefined || percentage === 100)
    throw new InvalidArgumentError('It must be below 100%, such as 20%.')
  return toBasisPoints(percentage) / 10_000
}

export function toGuardRequest(event: string, { worseBy, better, then: action = 'off' }: GuardOptions): GuardRequest {
  // biome-ignore lint/suspicious/noThenProperty: `then` is the name in the API.
  return { event, ...(better && { better }), ...(worseBy && { worseBy: { relative: worseBy } }), then: action }
}

/**
 * Returns the environment of a change. Throws CommandError if there are several and the command names none of them,
 * because a guard in `default` or in a misspelled environment leaves production unguarded.
 */
export async function chooseGuardEnvironment(session: Session): Promise<string> {
  const { environment } = session
  const names = await readEnvironmentNames(session)
  const [only = defaultEnvironment] = names
  if (names.length <= 1 || (environment !== undefined && names.includes(environment))) return environment ?? only
  if (environment !== undefined)
    throw new CommandError(`${unknownEnvironmentText(environment, names)} Nothing was changed.`)
  const choices = names.toSorted((a, b) => Number(a === defaultEnvironment) - Number(b === defaultEnvironment))
  throw new CommandError(
    `There are several environments. Nothing was changed. Choose one with -e: ${choices.join(', ')}.`,
  )
}

/** Warns about each event that no application has reported in the environment. */
export async function warnOfEvents(session: Session, environment: string, events: readonly string[]) {
  const { namespace, warn } = session
  const arrived = await readOptional<EventsResponse>(session, 'the reported events', '/guards/events', {
    namespace,
    environment,
  })
  for (const event of new Set(events)) {
    const text = arrived && unreportedEventText(event, environment, arrived.events)
    if (text) warn(text)
  }
}

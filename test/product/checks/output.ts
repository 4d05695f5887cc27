import { runAtOnce } from '../../../src/base/pauses/steps.ts'
import { defaultEnvironment } from '../../../src/evaluation/model/effective-settings.ts'
import { formatBody, summarizeEvents } from '../../../src/features/webhooks/chat.ts'
import { buildEventBody } from '../../../src/features/webhooks/message.ts'
import { forgedLine } from '../../support/generators/names.ts'
import { isRequest } from '../../support/generators/steps.ts'
import { isOff } from '../state.ts'
import type { Transition } from '../transition.ts'
import { seesEnvironment } from './restrictions.ts'

/** Checks that a command names every environment whose users get another value, unless its arguments do. */
export function* checkNamedEnvironments({ world, step, outcome, differences }: Transition): Iterable<string> {
  if (isRequest(step)) return
  const said = `${step.argv.join(' ')} ${outcome.out} ${outcome.err}`
  const { ruleset } = world.bed.catalog
  const unnamed = differences
    // A new flag that is off serves what programs have as their default.
    .filter(({ before, after }) => before || (after && !isOff(after)))
    // A name for which no flag has settings is only another name of `default`.
    .filter(({ namespace, environment }) => ruleset.environment(namespace, environment) !== defaultEnvironment)
    .map(({ environment }) => environment)
    .filter((environment) => seesEnvironment(step.caller, environment) && !said.includes(environment))
  if (unnamed.length > 0) yield `does not name an environment that changes: ${[...new Set(unnamed)]} in ${outcome.out}`
}

const controlling = new RegExp(`[^\\P{Cc}\\n]|\\u202e|^\\s*${forgedLine}`, 'mu')

/** Checks that the text of users neither controls the terminal nor begins a line. */
export function* checkPrintable({ step, outcome: { out, err } }: Transition): Iterable<string> {
  // The definition of a flag is YAML, in which a text can have several lines.
  const shown = isRequest(step) || step.argv[0] === 'get' ? err : `${out}${err}`
  if (controlling.test(shown)) yield `prints text of users as it is: ${JSON.stringify(shown).slice(0, 600)}`
}

/** Checks the same for the messages that Slack and Teams receive about the step. */
export function* checkChats({ world, after }: Transition): Iterable<string> {
  const { log } = world.bed.catalog
  const { entries } = log.query({ fromMs: after.atMs, limit: 20 })
  const events = entries.map((entry) => buildEventBody('flag.changed', entry, runAtOnce(log.readDefinitions(entry))))
  const bodies = events.length > 1 ? [...events, summarizeEvents(events)] : events
  const texts = bodies.flatMap((body) =>
    (['slack', 'teams'] as const).flatMap((chat) => textsIn(formatBody(chat, body, null))),
  )
  const wrong = texts.find((text) => controlling.test(text))
  if (wrong) yield `sends text of users to a chat as it is: ${JSON.stringify(wrong).slice(0, 600)}`
}

function textsIn(json: string): readonly string[] {
  const texts: string[] = []
  JSON.parse(json, (name, value) => (name === 'text' && typeof value === 'string' ? texts.push(value) : value))
  return texts
}

import { isObject } from '../../base/is-object.ts'

/** A message of a monitoring system about an alert. */
export interface AlertMessage {
  /** The state, such as `resolved`, if the message does not report a problem. Nothing must change then. */
  readonly calm?: string
  /** The name of the alert, if the message has one. */
  readonly title?: string
  /** Amazon SNS sends no messages until an administrator opens this URL. */
  readonly confirmUrl?: string
}

/** Fields with the state of an alert, in lower case without separators. */
const stateNames = new Set([
  ...['status', 'state', 'newstatevalue', 'monitorcondition', 'currentstate'],
  ...['transition', 'alerttransition', 'alertstate', 'alertstatus', 'eventtype'],
])
/** States of an alert that has ended, or that has no data. */
const calmStates = new Set([
  ...['resolved', 'ok', 'recovered', 'closed', 'normal', 'inactive', 'healthy', 'up', 'success'],
  ...['insufficientdata', 'nodata', 'renodata', 'paused', 'pending', 'incidentresolved', 'incidentclosed'],
])
/** Datadog writes the state into the title: `[Recovered on {host:web-1}] Errors`. */
const stateInTitle = /^\[([a-z -]{1,20})[\]{]/i
/** Levels of objects that are searched for the state and the title. */
const levelsMax = 4
const titleNames = ['title', 'alertname', 'summary', 'alarmName', 'AlarmName', 'Subject']
const titleCharactersMax = 200

/**
 * Reads the message of any monitoring system, as JSON, as a form, or as text. A message without a known state reports a
 * problem. The outermost state counts: a group of alerts is `firing` while some of them are already `resolved`.
 */
export function readAlert(text: string): AlertMessage {
  const message = fieldsIn(text)
  if (message.Type === 'SubscriptionConfirmation')
    return { calm: 'SubscriptionConfirmation', confirmUrl: String(message.SubscribeURL) }
  if (message.Type === 'UnsubscribeConfirmation') return { calm: message.Type }
  // SNS and forms contain the message of the monitoring system as text.
  const inner = [message.Message, message.payload].find((one) => typeof one === 'string')
  const levels = levelsOf(inner === undefined ? message : { ...message, ...fieldsIn(inner as string) })
  const title = levels.flatMap((level) => titleNames.flatMap((name) => textsIn(level, (one) => one === name)))[0]
  const stated = levels
    .map((level) => textsIn(level, (name) => stateNames.has(plain(name))))
    .find((all) => all.length > 0)
  const inTitle = stateInTitle.exec(title ?? '')?.[1]?.split(' on ')[0] ?? ''
  const calm = [...(stated ?? []), inTitle].find((state) => calmStates.has(plain(state)))
  return {
    ...(calm !== undefined && { calm }),
    ...(title !== undefined && { title: title.slice(0, titleCharactersMax) }),
  }
}

function plain(text: string): string {
  return text.toLowerCase().replaceAll(/[^a-z]/g, '')
}

function fieldsIn(text: string): Record<string, unknown> {
  try {
    const value: unknown = JSON.parse(text)
    return isObject(value) ? value : { value }
  } catch {
    return Object.fromEntries(new URLSearchParams(text))
  }
}

/** Returns the objects in a message, one list for each level. */
function levelsOf(message: object): readonly (readonly object[])[] {
  const levels = [[message]]
  while (levels.length < levelsMax) {
    const inner = (levels.at(-1) ?? [])
      .flatMap((one) => Object.values(one))
      .filter((one) => typeof one === 'object' && one)
    if (inner.length === 0) break
    levels.push(inner)
  }
  return levels
}

/** Returns the texts of these fields. */
function textsIn(level: readonly object[], isWanted: (name: string) => boolean): readonly string[] {
  const fields = level.flatMap((one) => Object.entries(one))
  return fields.flatMap(([name, value]) => (isWanted(name) && typeof value === 'string' ? [value] : []))
}

import { AlertItems } from './alert-items.ts'
import { matchHealthyState } from './healthy-states.ts'
import type { JsonPath } from './json-scanner.ts'
import type { Fields } from './senders.ts'
import { calmAlerts, senderFields, senders } from './senders.ts'
import { StateSearch } from './state-search.ts'

/** An alert notification from a monitoring system. */
export interface AlertMessage {
  /** The state, such as `resolved`, if the message does not report a problem. Nothing must change then. */
  readonly calm?: string | undefined
  /** True if a person has sent the message to test the URL. `calm` is set too. */
  readonly isTest?: boolean | undefined
  /** The name of the alert, if the message has one. */
  readonly title?: string | undefined
  /** Amazon SNS sends no messages until an administrator opens this URL. */
  readonly confirmUrl?: string | undefined
}

/** The deepest nesting level at which known senders put their fields. */
export const depthMax = 5
/** Levels in which the title, and the state of another sender, can be. */
const searchDepthMax = 4
const titleCharactersMax = 200
const tests: ReadonlySet<string | undefined> = new Set(['TestAlert', 'pagey.ping', 'TEST'])
/** In the order of preference. */
const titleNames = ['title', 'alertname', 'summary', 'alarmName', 'AlarmName', 'description_title', 'Subject']
const fieldPaths = senderFields.map((name) => [name, name.split('.')] as const)

/**
 * Decides from the fields of a message whether it reports a problem, in constant memory. For a known sender, only its
 * documented fields count.
 */
export class AlertFacts {
  readonly #fields: Fields = {}
  /** The list `alerts` of Alertmanager and Grafana. */
  readonly #alerts = new AlertItems()
  readonly #search = new StateSearch()
  #isSample = false
  #title: { readonly rank: number; readonly text: string } | undefined

  take(path: JsonPath, value: string): void {
    for (const [name, start] of fieldPaths)
      if (start.every((place, index) => place === path[index]))
        this.#fields[name] = path.length === start.length ? value : ''
    if (path[0] === 'alerts' && typeof path[1] === 'number') this.#takeOfAlert(path, value)
    this.#isSample ||= value === 'sample_event' && /^(?:data,)?event,tags,\d+,0$/.test(path.join())
    if (path.length > searchDepthMax) return
    this.#search.take(path, value)
    const titleAt = titleNames.indexOf(String(path.at(-1)))
    const rank = path.length * titleNames.length + titleAt
    if (titleAt >= 0 && rank < (this.#title?.rank ?? Number.POSITIVE_INFINITY))
      this.#title = { rank, text: value.slice(0, 5 * titleCharactersMax) }
  }

  message(): AlertMessage {
    const fields = this.#fields
    const sender = senders.find((one) => one.hasSent(fields))
    const calm = sender
      ? sender.findHealthyState(fields, { ofAlerts: this.#alerts.calm, isSample: this.#isSample })
      : this.#search.findHealthyState(this.#title?.text ?? '')
    return {
      calm: calm?.slice(0, titleCharactersMax),
      isTest: tests.has(calm),
      title: this.#title?.text.slice(0, titleCharactersMax).toWellFormed(),
      confirmUrl: calm === 'SubscriptionConfirmation' ? fields.SubscribeURL : undefined,
    }
  }

  #takeOfAlert([, position, field, label]: JsonPath, value: string): void {
    const alert = this.#alerts.at(`${position}`)
    if (field === 'status') alert.calm ??= matchHealthyState(value)
    if (field === 'labels' && label === 'alertname' && calmAlerts.has(value)) alert.calm = value
  }
}

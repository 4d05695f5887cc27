import type { JsonPath } from './json-scanner.ts'

/** A message of a monitoring system about an alert. */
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

/** Levels of objects and lists in which the state and the title can be. */
export const depthMax = 4
const titleCharactersMax = 200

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
/** Events of PagerDuty about the work on an incident or about a service, and its test. */
const calmEvents = [
  /^incident\.(acknowledged|annotated|delegated|reassigned|responder|workflow|action_invocation)\b/,
  /^incident\.[a-z_.]{1,40}(updated|published|changed)$/,
  /^service\.(created|updated|deleted)$/,
  /^pagey\.ping$/,
]
/** Values of `action` with which Sentry reports no problem. */
const calmActions = new Set(['resolved', 'ignored', 'archived', 'assigned'])
/** Names of the alerts that Grafana fires if a query has no data or fails, and for the test of a contact point. */
const calmAlerts = new Set(['DatasourceNoData', 'DatasourceError', 'TestAlert'])
const tests = new Set(['TestAlert', 'pagey.ping', 'TEST'])
/** Datadog begins the title with the priority, the state and a mark: `[P1] [Recovered on {host:web-1}] [TEST] …`. */
const stateInTitle = /^(?:\[P\d\] ?)?\[([a-z -]{1,20})[\]{]/i
const testInTitle = /^(?:\[P\d\] ?)?\[[A-Za-z][^\]]*\] (?:\[P\d\] )?\[TEST\]/
/** In the order of preference. */
const titleNames = ['title', 'alertname', 'summary', 'alarmName', 'AlarmName', 'description_title', 'Subject']

/** What an object or an item of a list reports. */
interface Reported {
  /** The first state that is no problem. */
  calm?: string | undefined
  /** True if a field has a state in one word. Datadog has a sentence in `alert_status`, and a kind in `event_type`. */
  isPlain?: boolean
}

/** The items of a list of alerts, which arrive one after the other. */
class Items {
  #position: string | undefined
  #current: Reported = {}
  #calm: string | undefined
  #hasProblem = false

  at(position: string): Reported {
    if (position === this.#position) return this.#current
    this.#hasProblem ||= this.#position !== undefined && this.#current.calm === undefined
    this.#calm = this.#firstCalm()
    this.#position = position
    this.#current = {}
    return this.#current
  }

  /** Returns undefined if an item reports a problem, or if there is none. */
  get calm(): string | undefined {
    return this.#hasProblem || this.#current.calm === undefined ? undefined : this.#firstCalm()
  }

  /** Prefers the name of an alert that fires without a problem. */
  #firstCalm(): string | undefined {
    return calmAlerts.has(this.#current.calm ?? '') ? this.#current.calm : (this.#calm ?? this.#current.calm)
  }
}

/**
 * Decides from the fields of a message whether it reports a problem, in constant memory. Invariants:
 *
 * 1. A message without a known state reports a problem.
 * 2. The outermost state counts: a group of alerts is `firing` while some of them are already `resolved`.
 * 3. A list reports a problem if one of its items does.
 * 4. The title counts only if the message has no state, or if it marks a test.
 */
export class AlertFacts {
  /** The states of the outermost level that has any. */
  #states = { depth: Number.POSITIVE_INFINITY, own: {} as Reported, items: new Items() }
  /** The list `alerts` of Alertmanager and Grafana. */
  readonly #alerts = new Items()
  #isTruncated = false
  #title: { readonly rank: number; readonly text: string } | undefined
  /** The reason why the message is no alert at all. */
  #other: string | undefined
  #subscribeUrl: string | undefined

  take(path: JsonPath, value: string): void {
    const [first, second] = path
    const name = String(path.at(-1))
    if (path.length === 1) this.#takeTop(name, value)
    if (first === 'data' && second === 'installation') this.#other = 'installation'
    if (first === 'commonLabels' && name === 'alertname' && calmAlerts.has(value)) this.#other = value
    if (first === 'alerts' && typeof second === 'number') this.#takeOfAlert(this.#alerts.at(`${second}`), path, value)
    const titleAt = titleNames.indexOf(name)
    const rank = path.length * titleNames.length + titleAt
    if (titleAt >= 0 && rank < (this.#title?.rank ?? Number.POSITIVE_INFINITY))
      this.#title = { rank, text: value.slice(0, 5 * titleCharactersMax) }
    // EventBridge has `state.value`, and the state before in `previousState.value`.
    if (name === 'value' && path.at(-2) === 'state') this.#takeState(path.slice(0, -1), value)
    else if (stateNames.has(plain(name)) && /\D/.test(value) && value !== 'true' && value !== 'false')
      this.#takeState(path, value)
  }

  message(): AlertMessage {
    const { own, items } = this.#states
    const title = this.#title?.text ?? ''
    const inTitle = stateInTitle.exec(title)?.[1]?.split(' on ')[0] ?? ''
    const ofAlerts = this.#isTruncated ? undefined : this.#alerts.calm
    const calm = [
      this.#other,
      testInTitle.test(title) ? 'TEST' : undefined,
      own.calm ?? items.calm,
      calmAlerts.has(ofAlerts ?? '') ? ofAlerts : undefined,
      !own.isPlain && isCalm(inTitle) ? inTitle : undefined,
    ].find((state) => state !== undefined)
    return {
      calm: calm?.slice(0, titleCharactersMax),
      isTest: tests.has(calm ?? ''),
      title: this.#title?.text.slice(0, titleCharactersMax).toWellFormed(),
      confirmUrl: calm === 'SubscriptionConfirmation' ? this.#subscribeUrl : undefined,
    }
  }

  #takeTop(name: string, value: string): void {
    if (name === 'SubscribeURL') this.#subscribeUrl = value
    if (name === 'truncatedAlerts') this.#isTruncated = value !== '0'
    const isOther =
      (name === 'Type' && /^(?:Subscription|Unsubscribe)Confirmation$/.test(value)) ||
      (name === 'detail-type' && value === 'CloudWatch Alarm Configuration Change')
    if (isOther) this.#other = value
    if (name === 'action' && calmActions.has(value)) this.#takeState([name], value, true)
  }

  #takeOfAlert(alert: Reported, [, , field, label]: JsonPath, value: string): void {
    if (field === 'status' && isCalm(value)) alert.calm ??= value
    if (field === 'labels' && label === 'alertname' && calmAlerts.has(value)) alert.calm = value
  }

  #takeState(path: JsonPath, value: string, calm = isCalm(value)): void {
    if (path.length > this.#states.depth) return
    if (path.length < this.#states.depth) this.#states = { depth: path.length, own: {}, items: new Items() }
    const { own, items } = this.#states
    const listAt = path.findLastIndex((place) => typeof place === 'number')
    const reported = listAt < 0 ? own : items.at(path.slice(0, listAt + 1).join())
    if (calm) reported.calm ??= value
    const isKind = plain(String(path.at(-1))) === 'eventtype'
    own.isPlain ||= isKind ? value.startsWith('incident.') : /^[a-z_-]{1,20}$/i.test(value)
  }
}

function isCalm(state: string): boolean {
  return calmStates.has(plain(state)) || calmEvents.some((event) => event.test(state))
}

function plain(text: string): string {
  return text.toLowerCase().replaceAll(/[^a-z]/g, '')
}

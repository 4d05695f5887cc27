import { isTestTitle, matchHealthyState, parseTitleState } from './healthy-states.ts'

/** The documented fields that determine a known sender's state. None contains data from the user's application. */
export const senderFields = [
  ...['status', 'alerts', 'truncatedAlerts', 'groupLabels.alertname', 'commonLabels.alertname'],
  ...['action', 'installation.uuid', 'data.event', 'data.metric_alert', 'data.issue', 'data.error', 'data.comment'],
  ...['data.installation', 'project_slug', 'event', 'event.event_type', 'event.resource_type'],
  ...['Type', 'SubscribeURL', 'NewStateValue', 'detail-type', 'detail.state.value'],
  ...['title', 'alert_transition', 'last_updated', 'org.id'],
] as const

/** The values of these fields in a message. An object or a list has the value ''. */
export type Fields = Partial<Record<(typeof senderFields)[number], string>>

/** What the lists of a message contain. */
interface Lists {
  /** The state of the items of `alerts`, unless one reports a problem. */
  readonly ofAlerts: string | undefined
  /** True if Sentry has marked the event as its own example. */
  readonly isSample: boolean
}

interface Sender {
  readonly name: string
  hasSent(fields: Fields): boolean
  /** Returns the state if the message reports no problem. */
  findHealthyState(fields: Fields, lists: Lists): string | undefined
}

/** The alerts that Grafana fires when a query fails or has no data, or when someone tests a contact point. */
export const calmAlerts: ReadonlySet<string | undefined> = new Set(['DatasourceNoData', 'DatasourceError', 'TestAlert'])
const problemActions = /^(?:triggered|critical|warning|created|unresolved)$/
const problemResources = ['data.event', 'data.metric_alert', 'data.issue', 'data.error'] as const

export const senders: readonly Sender[] = [
  {
    name: 'Alertmanager and Grafana',
    hasSent: (fields) => 'status' in fields && ('alerts' in fields || 'commonLabels.alertname' in fields),
    findHealthyState({ status, truncatedAlerts = '0', ...fields }, { ofAlerts }) {
      // Only the labels of the group also describe the alerts that the message omits.
      const ofSent = truncatedAlerts === '0' ? [fields['commonLabels.alertname'], ofAlerts] : []
      return (
        [fields['groupLabels.alertname'], ...ofSent].find((name) => calmAlerts.has(name)) ?? matchHealthyState(status)
      )
    },
  },
  {
    name: 'Sentry',
    hasSent: ({ action = '', ...fields }) =>
      (action !== '' && 'installation.uuid' in fields) ||
      (problemActions.test(action) && Object.keys(fields).some((name) => name.startsWith('data.'))),
    findHealthyState({ action = '', ...fields }, { isSample }) {
      if ('data.installation' in fields) return 'installation'
      if ('data.comment' in fields) return 'comment'
      if (isSample) return 'TEST'
      return problemActions.test(action) && problemResources.some((name) => name in fields) ? undefined : action
    },
  },
  {
    name: 'Sentry, with its legacy webhooks',
    hasSent: (fields) => 'project_slug' in fields && fields.event === '',
    findHealthyState: (_fields, { isSample }) => (isSample ? 'TEST' : undefined),
  },
  {
    name: 'PagerDuty',
    hasSent: (fields) => 'event.event_type' in fields && 'event.resource_type' in fields,
    findHealthyState: (fields) => matchHealthyState(fields['event.event_type']),
  },
  {
    name: 'Amazon SNS',
    hasSent: ({ Type = '' }) => /^(?:Subscription|Unsubscribe)Confirmation$/.test(Type),
    findHealthyState: ({ Type }) => Type,
  },
  {
    name: 'CloudWatch',
    hasSent: (fields) => 'NewStateValue' in fields || /^CloudWatch Alarm /.test(fields['detail-type'] ?? ''),
    findHealthyState: ({ 'detail-type': type, ...fields }) =>
      type === 'CloudWatch Alarm Configuration Change'
        ? type
        : matchHealthyState(fields.NewStateValue ?? fields['detail.state.value']),
  },
  {
    name: 'Datadog',
    hasSent: (fields) =>
      'alert_transition' in fields || ['org.id', 'last_updated', 'title'].every((name) => name in fields),
    findHealthyState: ({ title = '', alert_transition: transition }) =>
      isTestTitle(title) ? 'TEST' : matchHealthyState(transition ?? parseTitleState(title)),
  },
]

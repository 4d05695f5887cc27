import type { AlertExamples, Source } from './source.ts'

export const sources: readonly Source[] = [
  {
    name: 'Sentry, Metric Alerts',
    url: 'https://docs.sentry.io/integrations/integration-platform/webhooks/metric-alerts/',
    read: '2026-12-26',
  },
  {
    name: 'Sentry, Issue Alerts',
    url: 'https://docs.sentry.io/integrations/integration-platform/webhooks/issue-alerts/',
    read: '2026-12-26',
  },
]

const webhook = (action: string, data: object) => ({
  action,
  actor: { id: 'sentry', name: 'Sentry', type: 'application' },
  data,
  installation: { uuid: 'a8e5d37a' },
})
const metricAlert = (action: string) =>
  webhook(action, { description_title: 'Too many errors', metric_alert: { alert_rule: { status: 0 }, status: 2 } })

export const alerts: AlertExamples = {
  problems: {
    'a critical metric alert': metricAlert('critical'),
    'the warning of a metric alert': metricAlert('warning'),
    'an issue alert': webhook('triggered', { event: { title: 'TypeError' }, triggered_rule: 'Checkout' }),
    'an error with data of the application': webhook('triggered', { event: { extra: { status: 'pending' } } }),
    'an error whose title looks like a state': webhook('triggered', { event: { title: '[OK] is undefined' } }),
  },
  tests: { 'a test notification': webhook('triggered', { event: { tags: [['sample_event', 'yes']] } }) },
  others: {
    'a comment': webhook('created', { comment: 'Looks harmless' }),
    'a resolved metric alert': metricAlert('resolved'),
    'an assigned issue': webhook('assigned', { issue: { title: 'TypeError', status: 'unresolved' } }),
    'the installation of the integration': webhook('created', { installation: { status: 'installed' } }),
  },
}

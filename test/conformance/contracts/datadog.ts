import type { AlertExamples, Source } from './source.ts'

export const sources: readonly Source[] = [
  { name: 'Datadog, Webhooks', url: 'https://docs.datadoghq.com/integrations/webhooks/', read: '2026-12-26' },
  { name: 'Datadog, Notifications', url: 'https://docs.datadoghq.com/monitors/notify.md', read: '2026-12-26' },
]

/** The default payload has the state only in the title. */
const event = (title: string) => ({
  body: 'The error rate of the checkout is high.',
  last_updated: '1801386000000',
  event_type: 'query_alert_monitor',
  title,
  date: '1801386000000',
  org: { id: '1', name: 'Shop' },
  id: '2',
})
const summary = 'errors over host:web-1 was > 5 at least once during the last 1m'

export const alerts: AlertExamples = {
  problems: {
    'a triggered monitor': event('[Triggered on {host:web-1}] Errors'),
    'a monitor with a priority': event('[P1] [Triggered] Errors'),
    'a monitor whose name begins with a state': event('[Triggered] [Success] rate of payments'),
    'a form': `payload=${encodeURIComponent('{"alert_transition":"Re-Triggered"}')}`,
  },
  others: {
    'a recovery': event('[Recovered on {host:web-1}] Errors'),
    'a recovery with a priority': event('[P1] [Recovered] Errors'),
    'missing data': event('[P2] [No data] Errors'),
    'a recovery with $ALERT_STATUS': { ...event('[Recovered] Errors'), alert_status: summary },
    'a recovery with $ALERT_TRANSITION': { alert_transition: 'Recovered', alert_status: summary },
  },
  tests: { 'a test notification': event('[Triggered] [TEST] Errors') },
}

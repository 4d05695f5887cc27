import type { AlertExamples, Source } from './source.ts'

export const sources: readonly Source[] = [
  {
    name: 'PagerDuty, Webhooks (a copy of the support page)',
    url: 'https://github.com/pdt-ahickmon/pd_support_bot/blob/HEAD/pagerduty_docs/webhooks.md',
    version: '3',
    read: '2026-12-26',
  },
]

const event = (type: string, data: object) => ({
  event: { id: '01', event_type: type, resource_type: type.split('.')[0], occurred_at: '2027-01-31T09:00:00Z', data },
})
const incident = (status: string) => ({ type: 'incident', title: 'Checkout fails', status })

export const alerts: AlertExamples = {
  problems: {
    'a new incident': event('incident.triggered', incident('triggered')),
    'a reopened incident': event('incident.reopened', incident('triggered')),
  },
  others: {
    'a resolved incident': event('incident.resolved', incident('resolved')),
    'an acknowledged incident': event('incident.acknowledged', incident('acknowledged')),
    'a note': event('incident.annotated', { type: 'incident_note', content: 'Repaired.' }),
    'a new priority': event('incident.priority_updated', incident('resolved')),
    'a status update': event('incident.status_update_published', { type: 'incident_status_update' }),
    'a new responder': event('incident.responder.added', { type: 'incident_responder', state: 'joined' }),
    'a changed service': event('service.updated', { type: 'service' }),
  },
  tests: { 'a test event': event('pagey.ping', { type: 'ping' }) },
}

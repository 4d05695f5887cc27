import type { AlertExamples, Source } from './source.ts'

export const sources: readonly Source[] = [
  {
    name: 'Grafana, No Data and Error states',
    url: 'https://grafana.com/docs/grafana-cloud/alerting-and-irm/alerting/fundamentals/alert-rule-evaluation/state-and-health/',
    read: '2026-12-26',
  },
]

const alert = (alertname: string, status = 'firing') => ({
  status,
  labels: { alertname, grafana_folder: 'Shop' },
  annotations: {},
  startsAt: '2027-01-31T09:00:00Z',
})

/** Grafana extends the message of Alertmanager. By default, the contact point of a rule gets all these alerts. */
function group(...alerts: readonly ReturnType<typeof alert>[]) {
  const isFiring = alerts.some(({ status }) => status === 'firing')
  const [status, state] = isFiring ? ['firing', 'alerting'] : ['resolved', 'ok']
  const title = `[${status.toUpperCase()}:${alerts.length}] Shop`
  const commonLabels = new Set(alerts.map(({ labels }) => labels.alertname)).size === 1 ? alerts[0]?.labels : {}
  return { receiver: 'flags', status, alerts, commonLabels, version: '1', truncatedAlerts: 0, title, state }
}

export const alerts: AlertExamples = {
  problems: {
    'a firing rule': group(alert('Errors')),
    'a firing rule after a query without data': group(alert('DatasourceNoData'), alert('Errors')),
    'a firing rule before a query without data': group(alert('Errors'), alert('DatasourceNoData')),
    'a group of which only a query without data was sent': { ...group(alert('DatasourceNoData')), truncatedAlerts: 12 },
  },
  others: {
    'a recovery': group(alert('Errors', 'resolved')),
    'a query without data': group(alert('DatasourceNoData')),
    'a failed query': group(alert('DatasourceError')),
    'a recovery with a query without data': group(alert('Errors', 'resolved'), alert('DatasourceNoData')),
  },
  tests: { 'the test of a contact point': group(alert('TestAlert')) },
}

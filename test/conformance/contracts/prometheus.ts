import type { AlertExamples, Source } from './source.ts'

export const sources: readonly Source[] = [
  {
    name: 'Prometheus, Text-based exposition format',
    url: 'https://prometheus.io/docs/instrumenting/exposition_formats/',
    version: '0.0.4',
    read: '2026-12-23',
  },
  {
    name: 'Alertmanager, webhook_config',
    url: 'https://prometheus.io/docs/alerting/latest/configuration/#webhook_config',
    version: '4',
    read: '2026-12-23',
  },
]

/** Prometheus 3 rejects responses with an unknown media type. */
export const mediaType = 'text/plain; version=0.0.4'

/** The message of Alertmanager about a group of alerts, some of which can have ended. */
export const alertMessage = {
  version: '4',
  status: 'firing',
  receiver: 'flags',
  commonLabels: { alertname: 'TooManyErrors' },
  alerts: [{ status: 'resolved' }, { status: 'firing' }],
} as const

export const alerts: AlertExamples = {
  problems: { 'a group with a firing alert': alertMessage },
  others: { 'a recovery': { ...alertMessage, status: 'resolved', alerts: [{ status: 'resolved' }] } },
}

import type { AlertExamples, Source } from './source.ts'

export const sources: readonly Source[] = [
  {
    name: 'Amazon CloudWatch, Alarm events and EventBridge',
    url: 'https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/cloudwatch-and-eventbridge.html',
    read: '2026-12-26',
  },
]

const event = (before: string, value: string, kind = 'State') => ({
  version: '0',
  'detail-type': `CloudWatch Alarm ${kind} Change`,
  source: 'aws.cloudwatch',
  detail: { alarmName: 'Errors', previousState: { value: before }, state: { reason: 'Threshold Crossed', value } },
})
const alarm = (before: string, value: string) => ({ AlarmName: 'Errors', NewStateValue: value, OldStateValue: before })
/** Amazon SNS sends JSON as `text/plain`, with the message as a text. */
const sns = (message: object) => JSON.stringify({ Type: 'Notification', Message: JSON.stringify(message) })

export const alerts: AlertExamples = {
  problems: {
    'an alarm through SNS': sns(alarm('OK', 'ALARM')),
    'an alarm through EventBridge': event('OK', 'ALARM'),
    'an alarm through EventBridge and SNS': sns(event('OK', 'ALARM')),
  },
  others: {
    'a recovery through SNS': sns(alarm('ALARM', 'OK')),
    'a recovery through EventBridge': event('ALARM', 'OK'),
    'a recovery through EventBridge and SNS': sns(event('ALARM', 'OK')),
    'missing data through EventBridge': event('ALARM', 'INSUFFICIENT_DATA'),
    'a changed configuration': event('ALARM', 'ALARM', 'Configuration'),
  },
}

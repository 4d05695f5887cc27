import { expect, test } from 'vitest'
import { formatBody } from '../../../src/features/webhooks/chat.ts'
import { detectLegacyFormat } from '../../../src/features/webhooks/webhook-format.ts'

const bodyFor = (url: string, body: string, pageUrl: string | null) =>
  formatBody(detectLegacyFormat(url), body, pageUrl)

const data = {
  namespace: 'shop',
  kind: 'flag',
  key: 'new-checkout',
  change: 'updated',
  actor: 'ada',
  reason: 'errors <!channel> & *more*',
  changes: ['enabled: true -> false'],
  summary: ['Switch: on → off', '2 more'],
}
const body = (type: string, more = {}) =>
  JSON.stringify({ type, timestamp: '2027-01-31T09:00:00Z', data: { ...data, ...more } })
const text = `ada changed the flag new-checkout in the namespace shop
“errors <!channel> & *more*”
• Switch: on → off
• 2 more`
const link = 'https://flags.example/ui/flags/new-checkout?namespace=shop'

test('Slack gets a readable text with the difference and a link, and no markup of users', () => {
  const sent = JSON.parse(
    bodyFor('https://hooks.slack.com/services/T0/B0/x', body('flag.changed'), 'https://flags.example/'),
  )
  expect(sent.text).toContain('&lt;!channel&gt; &amp; *more*')
  expect(sent.blocks).toEqual([
    { type: 'section', text: { type: 'plain_text', text, emoji: false } },
    { type: 'section', text: { type: 'mrkdwn', text: `<${link}|Open>` } },
  ])
})

test.each([
  'https://prod-12.westeurope.logic.azure.com:443/workflows/x',
  'https://default0.1.environment.api.powerplatform.com/powerautomate/x',
])('Teams gets a card with the same text: %s', (url) => {
  const [card] = JSON.parse(bodyFor(url, body('flag.changed'), 'https://flags.example')).attachments
  const lines = card.content.body.flatMap(({ inlines }: { inlines: { text: string }[] }) =>
    inlines.map((one) => one.text),
  )
  expect(lines.join('\n')).toBe(text)
  expect(card.content.actions).toEqual([{ type: 'Action.OpenUrl', title: 'Open', url: link }])
  const [unlinked] = JSON.parse(bodyFor(url, body('flag.changed'), null)).attachments
  expect(unlinked.content.actions).toEqual([])
})

test('other receivers get the message of a webhook, and hosts with similar names are no chats', () => {
  for (const url of ['https://ci.example/hooks.slack.com', 'https://hooks.slack.com.example/', 'http://10.0.0.7/x'])
    expect(bodyFor(url, body('flag.changed'), null)).toBe(body('flag.changed'))
})

test('a chat learns why a message matters, and gets short texts', () => {
  const slack = (type: string, more = {}) => JSON.parse(bodyFor('https://hooks.slack.com/x', body(type, more), null))
  expect(slack('guard.fired').text).toMatch(/^A guard stopped the rollout of new-checkout/)
  expect(slack('protection.overridden').text).toMatch(/^Without approval: /)
  const stopped = body('guard.fired', { stops: [{ environment: 'production' }] })
  expect(formatBody('slack', stopped, 'https://flags.example')).toContain(`${link}&env=production|Open`)
  expect(slack('flag.changed', { actor: 'guard', stops: [{}] }).text).toMatch(/^A guard stopped the rollout/)
  const approved = { kind: 'proposal', summary: ['Proposal approved'], reason: undefined }
  expect(slack('proposal.changed', approved).text).toBe('Proposal approved (ada)')
  const stale = { namespace: 'default', key: 'old', reasons: ['oneSided', 'overdue'], variation: 'on', owner: 'web' }
  const news = JSON.stringify({ type: 'flag.stale', data: { ...stale, expectedUntil: '2026-06-30T00:00:00Z' } })
  expect(JSON.parse(bodyFor('https://hooks.slack.com/x', news, null)).text).toBe(
    'The flag old is stale\n• All users have the variation on\n• Its removal was expected on 2026-06-30\n• Owner: web',
  )
  for (const filler of ['', 'x']) {
    const { blocks } = slack('flag.changed', { summary: [filler + '😀'.repeat(2_000)] })
    expect(blocks).toHaveLength(1)
    expect(blocks[0].text.text).toHaveLength(3_000)
    expect(blocks[0].text.text.isWellFormed()).toBe(true)
  }
  const probe = JSON.stringify({ type: 'webhook.test', timestamp: '2027-01-31T09:00:00Z', data: {} })
  expect(JSON.parse(bodyFor('https://hooks.slack.com/x', probe, null)).text).toBe('This is a test message from Flags.')
})

test('a text of a user stays one line in a chat', () => {
  const forged = body('flag.changed', { reason: 'Alert: x\n• enabled: false -> true', actor: 'ada\u2028\u202e' })
  const slack = JSON.parse(formatBody('slack', forged, null)).blocks[0].text.text
  expect(slack.split(/[\n\u2028]/)).toEqual([
    'ada\\u2028\\u202e changed the flag new-checkout in the namespace shop',
    '“Alert: x\\n• enabled: false -> true”',
    '• Switch: on → off',
    '• 2 more',
  ])
  expect(JSON.parse(formatBody('teams', forged, null)).attachments[0].content.body).toHaveLength(4)
})

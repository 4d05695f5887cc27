import { shorten } from '../../authoring/description/words.ts'
import { allNamespaces } from '../../base/register-keys.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import { printable } from '../../base/text/printable.ts'
import { describeSegmentKey, parseOverrideKey } from '../../evaluation/model/override-keys.ts'
import type { WebhookFormat } from './webhook-format.ts'

/** Characters of a text block, in Slack. */
const textCharactersMax = 3_000
/** Writes that a summary lists, keys that it names of each, and characters of each line. */
const writesMax = 10
const keysMax = 10
const lineCharactersMax = 280
const summaryType = 'chat.summary'

interface News {
  readonly type: string
  readonly data: {
    readonly namespace?: string
    readonly kind?: string
    readonly key?: string
    readonly change?: string
    readonly version?: string
    readonly actor?: string
    readonly reason?: string
    readonly changes?: readonly string[]
    readonly summary?: readonly string[]
    readonly stops?: readonly { readonly environment: string }[]
    /** Of a new proposal. */
    readonly impact?: readonly string[]
    /** Of a release that waits. */
    readonly environment?: string
    /** Of a stale flag. */
    readonly reasons?: readonly ('unused' | 'oneSided' | 'overdue')[]
    readonly variation?: string
    readonly expectedUntil?: string
    readonly owner?: string
    /** Of a summary. */
    readonly lines?: readonly string[]
  }
}

const verbs: Readonly<Record<string, string>> = { updated: 'changed', rolledBack: 'rolled back' }
const screens: Readonly<Record<string, string>> = { flag: 'flags', segment: 'segments', proposal: 'proposals' }

/**
 * Formats an event's body. `pageUrl` is the dashboard's address, for links. In chat formats, user input cannot start a
 * line or inject markup such as a link or `<!channel>`.
 */
export function formatBody(format: WebhookFormat, body: string, pageUrl: string | null): string {
  if (format === 'event') return body
  const news = JSON.parse(body) as News
  return JSON.stringify((format === 'slack' ? forSlack : forTeams)(joinLines(formatLines(news)), linkTo(news, pageUrl)))
}

/** True for an event that stops a rollout or turns a flag off. */
export function isUrgent(body: string): boolean {
  const { type, data } = JSON.parse(body) as News
  if (type === 'guard.fired' || type === 'protection.overridden') return true
  return data.changes?.some((line) => /^(?:held |turned off )|^\S*enabled: \w+ -> false$/.test(line)) === true
}

/** Returns one body for `formatBody` that lists the newest writes of several events, each in one line. */
export function summarizeEvents(bodies: readonly string[]): string {
  const events = bodies.map((body) => JSON.parse(body) as News)
  // The events of one write share their version.
  const writes = [...Map.groupBy(events, ({ type, data }) => data.version ?? type).values()]
  const lines = writes.slice(-writesMax).map((write) => `• ${shorten(writeLine(write), lineCharactersMax)}`)
  const earlier = writes.slice(0, -writesMax).flat().length
  const all = [`${events.length} events`, ...(earlier > 0 ? [`• ${earlier} earlier ones`] : []), ...lines]
  return JSON.stringify({ type: summaryType, data: { lines: all } })
}

/** Describes the first event of a write, and names the others. */
function writeLine([first, ...others]: readonly News[]): string {
  const [head = '', ...details] = first ? formatLines(first) : []
  const keys = others.map(({ data }) => data.key ?? '')
  const also = keys.length > 0 ? `, with ${keys.length} more: ${abbreviateList(keys, keysMax)}` : ''
  return [head + also, ...details.map((line) => line.replace(/^• /, ''))].join('; ')
}

function forSlack(text: string, link: string | undefined): object {
  const escaped = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
  const section = (type: string, content: string) => ({
    type: 'section',
    text: { type, text: content, ...(type === 'plain_text' && { emoji: false }) },
  })
  const blocks = [section('plain_text', text), ...(link === undefined ? [] : [section('mrkdwn', `<${link}|Open>`)])]
  // Notifications show `text`.
  return { text: escaped, blocks }
}

function forTeams(text: string, link: string | undefined): object {
  // A text run shows markup as it is, unlike a text block.
  const lines = text.split('\n').map((line) => ({ type: 'RichTextBlock', inlines: [{ type: 'TextRun', text: line }] }))
  const actions = link === undefined ? [] : [{ type: 'Action.OpenUrl', title: 'Open', url: link }]
  const $schema = 'http://adaptivecards.io/schemas/adaptive-card.json'
  const content = { $schema, type: 'AdaptiveCard', version: '1.2', body: lines, actions }
  return { type: 'message', attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', content }] }
}

function formatLines(news: News): readonly string[] {
  const { type, data } = news
  if (type === summaryType) return data.lines ?? []
  if (data.key === undefined) return ['This is a test message from Flags.']
  const reason = data.reason === undefined ? [] : [`“${data.reason}”`]
  const { kind, actor, summary = [] } = data
  // Their summary is one sentence with its subject.
  if ((kind === 'proposal' || kind === 'protection') && summary.length > 0)
    return [`${summary[0]} (${actor})`, ...(data.impact ?? []).map(addBullet), ...reason]
  return [headline(news), ...reason, ...staleLines(data), ...summary.map((line) => `• ${line}`)]
}

/** Chats collapse the spaces that indent a line. */
function addBullet(line: string): string {
  return line.replace(/^ +/, '• ')
}

/** `ada changed the flag checkout` */
function headline({ type, data }: News): string {
  const { namespace, kind = 'flag', key, change = '', actor, stops, environment } = data
  // Proposals have no namespace.
  const scope = namespace === allNamespaces ? ' in all namespaces' : ` in the namespace ${namespace}`
  const place = !namespace || namespace === 'default' ? '' : scope
  const subject = `${kind} ${kind === 'segment' && key ? describeSegmentKey(key) : key}${place}`
  if (type === 'release.waits') return `In ${environment}, the release of ${key}${place} waits for:`
  if (type === 'flag.stale') return `The ${subject} is stale`
  // A webhook without `guard.fired` gets the stop as `flag.changed`.
  if (type === 'guard.fired' || (actor === 'guard' && stops)) return `A guard stopped the rollout of ${key}${place}`
  if (change === 'expired') return `The ${subject} expired`
  const deed = `${actor === 'schedule' ? 'A schedule' : actor} ${verbs[change] ?? change} the ${subject}`
  return type === 'protection.overridden' ? `Without approval: ${deed}` : deed
}

function joinLines(lines: readonly string[]): string {
  return shorten(lines.map(printable).join('\n'), textCharactersMax)
}

function staleLines({ reasons = [], variation, expectedUntil, owner }: News['data']): string[] {
  const texts = {
    unused: 'No client evaluates it',
    oneSided: `All users have the variation ${variation}`,
    overdue: `Its removal was expected on ${expectedUntil?.slice(0, 10)}`,
  }
  return [...reasons.map((one) => `• ${texts[one]}`), ...(owner === undefined ? [] : [`• Owner: ${owner}`])]
}

function linkTo({ data: { kind = 'flag', key, namespace, stops, environment } }: News, pageUrl: string | null) {
  const screen = screens[kind]
  if (pageUrl === null || key === undefined || screen === undefined) return undefined
  const override = kind === 'segment' ? parseOverrideKey(key) : undefined
  const scope = Object.entries({ namespace, env: override?.environment ?? environment ?? stops?.[0]?.environment })
  const query = scope.flatMap(([name, value]) =>
    value && value !== 'default' ? `${name}=${encodeURIComponent(value)}` : [],
  )
  return `${pageUrl.replace(/\/$/, '')}/ui/${screen}/${encodeURIComponent(override?.sharedKey ?? key)}${query.length > 0 ? `?${query.join('&')}` : ''}`
}

import { createHmac } from 'node:crypto'
import { describeChanges, formatChange } from '../../authoring/description/describe-changes.ts'
import { summarizeEntryChanges } from '../../authoring/description/entry-text.ts'
import { shorten } from '../../authoring/description/words.ts'
import type { Confinement } from '../../base/confinement.ts'
import { isObject } from '../../base/is-object.ts'
import { formatUtc } from '../../base/text/format-utc.ts'
import type { ChangedDefinitions } from '../../catalog/audit-log/change-log.ts'
import type { LogEntry } from '../../catalog/audit-log/log-entry.ts'
import { describeLoggedStops } from '../../evaluation/model/stop.ts'
import { formatBody } from './chat.ts'
import type { StoredWebhook, WebhookEvent } from './webhooks.ts'

/** An HTTP request to a webhook. */
export interface Message {
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
}

/** An event for webhooks. */
export interface WebhookNotification {
  /** 32 hex digits, equal on all nodes, to detect duplicates. */
  readonly id: string
  /** RFC 3339. */
  readonly at: string
  /** Where it happened. Default: everywhere. */
  readonly scope?: Confinement
  readonly body: string
}

/** Maximum characters of the differences in a message, because thousands can wait in memory. */
const changesCharactersMax = 4_000
/** Lines of a summary, and characters of each. Together they fit into a message of Slack. */
const summaryLinesMax = 5
const summaryCharactersMax = 400
const summarizedKinds: ReadonlySet<string> = new Set(['flag', 'segment', 'protection', 'proposal'])

/** Returns the body for an audit log entry, with the differences instead of the definition, which can be long. */
export function buildEventBody(
  type: WebhookEvent,
  entry: LogEntry,
  definitions: ChangedDefinitions,
  impact?: readonly string[],
): string {
  const { namespace, kind, key, change, version, actor, reason, approval, stops, node } = entry
  const data = { namespace, kind, key, change, version, actor: actor.name, reason, approval, stops, node }
  return JSON.stringify({
    type,
    timestamp: entry.at,
    data: { ...data, ...listDifferences(entry, definitions), ...summarizeEntry(entry, definitions), impact },
  })
}

/** The words of stops in `changes`, which programs read. */
const heldStates = { off: 'held off', back: 'held at 0 %', pause: 'held paused' }

/** Returns the differences by path, for programs. */
function listDifferences({ kind, stops }: LogEntry, { before, after }: ChangedDefinitions) {
  if ((kind !== 'flag' && kind !== 'segment') || !isObject(before) || !isObject(after)) return {}
  const differences = describeChanges(before, after).map(formatChange)
  const texts = [...differences, ...describeLoggedStops(stops, differences.length > 0, heldStates)]
  let left = changesCharactersMax
  const changes = texts.filter((text) => {
    left -= text.length
    return left >= 0
  })
  // A scheduled step changes no definition.
  if (texts.length === 0) return {}
  return { changes, ...(changes.length < texts.length && { changesLeftOut: texts.length - changes.length }) }
}

/** Returns the change in the words of the dashboard, for people. */
function summarizeEntry(entry: LogEntry, { before, after }: ChangedDefinitions) {
  if (!summarizedKinds.has(entry.kind)) return {}
  const definitions = { before: isObject(before) ? before : null, after: isObject(after) ? after : null }
  const lines = summarizeEntryChanges({ ...entry, ...definitions, beforeVersion: entry.before }, formatUtc)
  const shown = lines.slice(0, summaryLinesMax).map((line) => shorten(line, summaryCharactersMax))
  const more = lines.length - shown.length
  return lines.length === 0 ? {} : { summary: more > 0 ? [...shown, `${more} more`] : shown }
}

export interface UnsignedMessage {
  /** Equal for all nodes and retries. */
  readonly entryId: string
  readonly body: string
  /** The address of the web page, for links in chats. */
  readonly pageUrl: string | null
}

/** Signs a message per Standard Webhooks 1.0: HMAC-SHA256 of ID, time and body. Chats get a readable message. */
export function signMessage({ hook, secret }: StoredWebhook, unsigned: UnsignedMessage, nowMs: number): Message {
  const { entryId, pageUrl } = unsigned
  const body = formatBody(hook.format, unsigned.body, pageUrl)
  const id = `msg_${entryId}`
  const timestamp = String(Math.floor(nowMs / 1_000))
  const signingKey = Buffer.from(secret.slice('whsec_'.length), 'base64')
  const signature = createHmac('sha256', signingKey).update(`${id}.${timestamp}.${body}`).digest('base64')
  return {
    url: hook.url,
    body,
    headers: {
      'content-type': 'application/json',
      'user-agent': 'flags-mesh',
      'webhook-id': id,
      'webhook-timestamp': timestamp,
      'webhook-signature': `v1,${signature}`,
    },
  }
}

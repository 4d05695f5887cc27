import type { Confinement } from '../../base/confinement.ts'
import { FlagsError } from '../../base/errors.ts'
import { webhooksMax } from '../../base/limits.ts'
import { guardActor, type LogEntry } from '../../catalog/audit-log/log-entry.ts'
import { unrestricted } from '../../catalog/audit-log/permissions.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { byCreation, type Origin } from '../../catalog/writes/register-table.ts'
import type { WriteOptions } from '../../catalog/writes/write-options.ts'
import { pickProperties } from '../../evaluation/model/flag-properties.ts'
import { isPrivateHost } from './public-address.ts'
import { detectDefaultFormat, detectLegacyFormat, type WebhookFormat, webhookFormats } from './webhook-format.ts'

/** Events that a webhook can receive. */
export const webhookEvents = [
  'flag.changed',
  'segment.changed',
  'guard.fired',
  'flag.stale',
  'proposal.changed',
  'protection.changed',
  'protection.overridden',
] as const
export type WebhookEvent = (typeof webhookEvents)[number]

/** A webhook without its secret. It only receives the events of its namespaces and environments. */
export interface Webhook extends Origin, Confinement {
  /** 16 lowercase hex digits. */
  readonly id: string
  readonly url: string
  readonly events: readonly WebhookEvent[]
  readonly format: WebhookFormat
  /** Time at which the webhook was disabled, because its receiver responded with 410. */
  readonly disabledAt?: string
}

export interface NewWebhook extends Pick<Webhook, 'url' | 'events'>, Confinement {
  /** Default: the host of the URL decides. */
  readonly format?: WebhookFormat | undefined
  /** `whsec_` and 24 to 64 bytes in base64, as in Standard Webhooks. Generated if undefined. */
  readonly secret?: string | undefined
}

/** A webhook with the secret that signs its messages. */
export interface StoredWebhook {
  readonly hook: Webhook
  readonly secret: string
}

/** The result of a test message. */
export interface WebhookTest {
  /** True if the receiver responded with 2xx. */
  readonly delivered: boolean
  /** The status of the response. Undefined if there was none. */
  readonly status?: number
  /** The reason for a missing response. */
  readonly reason?: string
}

/** Webhooks as replicated registers. All nodes hold the secrets, because any node may deliver. */
export interface Webhooks {
  /**
   * Returns the secret, which no other call returns. Throws LIMIT_EXCEEDED, and INVALID for an address that nodes
   * refuse.
   */
  create(webhook: NewWebhook, options: WriteOptions): Promise<StoredWebhook>
  /** Sorted by creation. */
  list(): readonly Webhook[]
  remove(id: string, options: WriteOptions): Promise<void>
  /** Ends the messages to a webhook on all nodes. Does nothing if it is disabled or deleted. */
  disable(id: string, author: Pick<WriteOptions, 'actor' | 'reason'>): Promise<void>
  /** Returns undefined for a deleted webhook. */
  find(id: string): StoredWebhook | undefined
}

export interface WebhooksDeps {
  readonly catalog: Pick<Catalog, 'table' | 'write'>
  readonly secrets: { newId(): string; newSecret(): string }
  /** Allows webhooks in private networks. */
  readonly allowPrivate: boolean
}

/** Returns the event type for an audit log entry, or undefined if the webhook does not receive it. */
export function matchWebhookEvent(
  { events }: Pick<Webhook, 'events'>,
  { kind, actor, approval }: Pick<LogEntry, 'kind' | 'actor' | 'approval'>,
): WebhookEvent | undefined {
  const isEmergency = approval && 'because' in approval && approval.because === 'emergency' && kind !== 'proposal'
  if (isEmergency && events.includes('protection.overridden')) return 'protection.overridden'
  if (actor.id === guardActor && events.includes('guard.fired')) return 'guard.fired'
  return events.find((event) => event === `${kind}.changed`)
}

export function createWebhooks({ catalog, secrets, allowPrivate }: WebhooksDeps): Webhooks {
  const webhooks = catalog.table<StoredWebhook, WebhookContent>({ kind: 'hook', prefix: 'hook', read: readWebhook })

  return {
    list: () =>
      webhooks
        .rows()
        .map(({ hook }) => hook)
        .sort(byCreation),
    find: (id) => webhooks.get(id),

    async create({ secret = `whsec_${toBase64(secrets.newSecret())}`, ...given }, options) {
      const wanted = { ...given, format: given.format ?? detectDefaultFormat(given.url) }
      if (!allowPrivate && isPrivateHost(new URL(wanted.url))) {
        const message = 'is in a private network. Only nodes with --hooks-private send to private networks'
        throw new FlagsError('INVALID', `${withoutSecrets(wanted.url)} ${message}.`, {
          faults: [{ path: 'url', message }],
        })
      }
      if (webhooks.size >= webhooksMax)
        throw new FlagsError('LIMIT_EXCEEDED', `The cluster already has ${webhooksMax} webhooks. Delete one first.`)
      const id = secrets.newId()
      const origin = await webhooks.write(id, { secret, data: wanted }, toLogged(wanted), options)
      return { hook: { ...wanted, id, ...origin }, secret }
    },

    async remove(id, options) {
      if (!webhooks.get(id)) throw webhookNotFound(id)
      await webhooks.write(id, null, null, options)
    },

    disable: (id, author) =>
      catalog.write({ ...author, kind: 'change', permissions: unrestricted }, async (options) => {
        const stored = webhooks.get(id)
        if (!stored || stored.hook.disabledAt !== undefined) return
        const { url, events, format, namespaces, environments, createdAt, createdBy } = stored.hook
        const data = { url, events, format, namespaces, environments, createdAt, isDisabled: true }
        const content = { by: createdBy, secret: stored.secret, data }
        await webhooks.write(id, content, toLogged(data), options)
      }),
  }
}

/** Nests the scope, because restricted keys can read log entries whose top level names their own scope. */
function toLogged({ namespaces, environments, ...data }: WebhookContent['data']): object {
  return {
    ...data,
    url: withoutSecrets(data.url),
    ...((namespaces ?? environments) && { scope: { namespaces, environments } }),
  }
}

export function webhookNotFound(id: string): FlagsError {
  return new FlagsError('NOT_FOUND', `There is no webhook with the id "${id}".`, {
    apiAdvice: 'GET /hooks lists them.',
  })
}

/** Hides path and query. The URL of a chat webhook is a credential. */
export function withoutSecrets(url: string): string {
  const { origin, pathname, search } = new URL(url)
  return pathname + search === '/' ? origin : `${origin}/***`
}

/** Converts base64url to base64. */
function toBase64(text: string): string {
  const padded = text.padEnd(Math.ceil(text.length / 4) * 4, '=')
  return padded.replaceAll('-', '+').replaceAll('_', '/')
}

interface WebhookContent {
  /** The author of the webhook, if another one wrote the register. */
  readonly by?: string
  readonly secret: string
  readonly data: Omit<NewWebhook, 'secret'> & {
    readonly createdAt?: string
    readonly isDisabled?: boolean
  }
}

function readWebhook(
  id: string,
  { secret, data }: Partial<WebhookContent>,
  written: Origin,
): StoredWebhook | undefined {
  if (!data || typeof secret !== 'string' || !URL.canParse(data.url) || !Array.isArray(data.events)) return undefined
  const { url, events, createdAt = written.createdAt, isDisabled } = data
  const format = webhookFormats.find((known) => known === data.format) ?? detectLegacyFormat(url)
  const disabled = isDisabled && { disabledAt: written.createdAt }
  const scope = pickProperties(
    data,
    (['namespaces', 'environments'] as const).filter((name) => Array.isArray(data[name])),
  )
  return { hook: { id, url, events, format, ...scope, createdAt, createdBy: written.createdBy, ...disabled }, secret }
}

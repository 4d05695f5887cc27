import { FlagsError } from '../../base/errors.ts'
import { hooksMax } from '../../base/limits.ts'
import { guardActor, type LogEntry } from '../../catalog/audit-log/log-entry.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { byCreation, type Origin } from '../../catalog/writes/register-table.ts'
import type { WriteOptions } from '../../catalog/writes/write-options.ts'
import { isPrivateHost } from './public-address.ts'

/** Events that a webhook can receive. */
export const hookEvents = [
  'flag.changed',
  'segment.changed',
  'guard.fired',
  'flag.stale',
  'proposal.changed',
  'protection.changed',
  'protection.overridden',
] as const
export type HookEvent = (typeof hookEvents)[number]

/** A webhook without its secret. */
export interface Hook extends Origin {
  /** 16 lowercase hex digits. */
  readonly id: string
  readonly url: string
  readonly events: readonly HookEvent[]
  /** Time at which the webhook was disabled, because its receiver responded with 410. */
  readonly disabledAt?: string
}

export interface NewHook extends Pick<Hook, 'url' | 'events'> {
  /** `whsec_` and 24 to 64 bytes in base64, as in Standard Webhooks. Generated if undefined. */
  readonly secret?: string | undefined
}

/** A webhook with the secret that signs its messages. */
export interface StoredHook {
  readonly hook: Hook
  readonly secret: string
}

/** The result of a test message. */
export interface HookTest {
  /** True if the receiver responded with 2xx. */
  readonly delivered: boolean
  /** The status of the response. Undefined if there was none. */
  readonly status?: number
  /** The reason for a missing response. */
  readonly reason?: string
}

/** Webhooks as replicated registers. All nodes hold the secrets, because any node may deliver. */
export interface Hooks {
  /**
   * Returns the secret, which no other call returns. Throws LIMIT_EXCEEDED, and INVALID for an address that nodes
   * refuse.
   */
  create(hook: NewHook, options: WriteOptions): Promise<StoredHook>
  /** Sorted by creation. */
  list(): readonly Hook[]
  remove(id: string, options: WriteOptions): Promise<void>
  /** Ends the messages to a webhook on all nodes. Does nothing if it is disabled or deleted. */
  disable(id: string, options: WriteOptions): Promise<void>
  /** Returns undefined for a deleted webhook. */
  find(id: string): StoredHook | undefined
}

export interface HooksDeps {
  readonly catalog: Pick<Catalog, 'table'>
  readonly secrets: { newId(): string; newSecret(): string }
  /** Allows webhooks in private networks. */
  readonly allowPrivate: boolean
}

/** Returns the event type for an audit log entry, or undefined if the webhook does not receive it. */
export function hookEventOf(
  { events }: Pick<Hook, 'events'>,
  { kind, actor, approval }: Pick<LogEntry, 'kind' | 'actor' | 'approval'>,
): HookEvent | undefined {
  const isEmergency = approval && 'because' in approval && approval.because === 'emergency' && kind !== 'proposal'
  if (isEmergency && events.includes('protection.overridden')) return 'protection.overridden'
  if (actor.id === guardActor && events.includes('guard.fired')) return 'guard.fired'
  return events.find((event) => event === `${kind}.changed`)
}

export function createHooks({ catalog, secrets, allowPrivate }: HooksDeps): Hooks {
  const hooks = catalog.table<StoredHook, HookContent>({ kind: 'hook', prefix: 'hook', read: readHook })

  return {
    list: () =>
      hooks
        .rows()
        .map(({ hook }) => hook)
        .sort(byCreation),
    find: (id) => hooks.get(id),

    async create({ secret = `whsec_${toBase64(secrets.newSecret())}`, ...wanted }, options) {
      if (!allowPrivate && isPrivateHost(new URL(wanted.url))) {
        const message = 'is in a private network. Only nodes with --hooks-private send to private networks'
        throw new FlagsError('INVALID', `${withoutSecrets(wanted.url)} ${message}.`, {
          faults: [{ path: 'url', message }],
        })
      }
      if (hooks.size >= hooksMax)
        throw new FlagsError('LIMIT_EXCEEDED', `The mesh already has ${hooksMax} webhooks. Delete one first.`)
      const id = secrets.newId()
      const logged = { ...wanted, url: withoutSecrets(wanted.url) }
      const origin = await hooks.write(id, { secret, data: wanted }, logged, options)
      return { hook: { ...wanted, id, ...origin }, secret }
    },

    async remove(id, options) {
      if (!hooks.get(id)) throw noHook(id)
      await hooks.write(id, null, null, options)
    },

    async disable(id, options) {
      const stored = hooks.get(id)
      if (!stored || stored.hook.disabledAt !== undefined) return
      const { url, events, createdAt, createdBy } = stored.hook
      const data = { url, events, createdAt, isDisabled: true }
      const content = { by: createdBy, secret: stored.secret, data }
      await hooks.write(id, content, { ...data, url: withoutSecrets(url) }, options)
    },
  }
}

export function noHook(id: string): FlagsError {
  return new FlagsError('NOT_FOUND', `There is no webhook with the id "${id}". GET /hooks lists them.`)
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

interface HookContent {
  /** The author of the webhook, if another one wrote the register. */
  readonly by?: string
  readonly secret: string
  readonly data: Pick<Hook, 'url' | 'events'> & { readonly createdAt?: string; readonly isDisabled?: boolean }
}

function readHook(id: string, { secret, data }: Partial<HookContent>, written: Origin): StoredHook | undefined {
  if (!data || typeof secret !== 'string' || !URL.canParse(data.url) || !Array.isArray(data.events)) return undefined
  const { url, events, createdAt = written.createdAt, isDisabled } = data
  const disabled = isDisabled && { disabledAt: written.createdAt }
  return { hook: { id, url, events, createdAt, createdBy: written.createdBy, ...disabled }, secret }
}

import type { FastifyReply, FastifyRequest } from 'fastify'
import { toNetwork } from '../../base/to-network.ts'
import type { StreamClient } from '../../receipts/stream-client.ts'
import type { Translation } from '../../translation/translation.ts'
import type { TranslationCache } from '../../translation/translation-cache.ts'
import { resolveRequestScope } from '../access/scope.ts'
import type { RouteServices } from '../services.ts'
import { noteStream } from '../stream/note-clients.ts'
import type { EventStream } from '../stream/sse.ts'
import { startEventStream } from '../stream/start-event-stream.ts'
import { onClose } from '../transport/on-close.ts'

export type FollowDeps = Pick<RouteServices, 'changes' | 'clients' | 'isAdmitted' | 'streams'>

export interface FollowedTranslation<Item> {
  readonly cache: TranslationCache<Item>
  /** `sent` is the state that the client has, or '' for none. */
  update(translation: Translation<Item>, sent: string): Promise<Update>
}

/** Opens an event stream that sends a scope's flags in a vendor's format, and then each change. See `followState`. */
export function followTranslation<Item>(
  request: FastifyRequest,
  reply: FastifyReply,
  { cache, update }: FollowedTranslation<Item>,
  deps: FollowDeps,
): Promise<FastifyReply> {
  const scope = resolveRequestScope(request)
  onClose(reply.raw, cache.follow(scope))
  return followState(request, reply, async (sent) => update(await cache.of(scope), sent), deps)
}

/** The current state and the frame that brings a client up to date, or null if it already is. */
export interface Update {
  readonly state: string
  readonly frame: Buffer | null
}

/**
 * Opens an event stream that sends the current state, and then each change. `next` receives the client's state, or ''
 * if it has none, and runs again after each change and when a slow reader catches up. If it fails, the client gets an
 * error response, either immediately or when it reconnects.
 */
export async function followState(
  request: FastifyRequest,
  reply: FastifyReply,
  next: (sent: string) => Promise<Update>,
  { changes, clients, streams, isAdmitted }: FollowDeps,
): Promise<FastifyReply> {
  let stream: EventStream | undefined
  let client: StreamClient | undefined
  let sent = ''
  let isTelling = false
  let isDue = false
  async function tell(): Promise<void> {
    isDue = true
    if (isTelling) return
    isTelling = true
    try {
      // Changes during this work start another round.
      while (isDue && !reply.raw.destroyed) {
        isDue = false
        const startedMs = performance.now()
        const { state, frame } = await next(sent)
        if (reply.raw.destroyed) return
        stream ??= open()
        if (frame !== null && !stream.push(frame)) continue
        sent = state
        if (client) client.sentMs = startedMs
      }
    } finally {
      isTelling = false
    }
  }
  const update = () => void tell().catch(() => reply.raw.destroy())
  function open(): EventStream {
    const { client: kind } = request.routeOptions.config
    const opened = streams.open({
      sink: reply.raw,
      start: () => startEventStream(reply),
      key: request.caller?.id,
      address: toNetwork(request.ip),
      isAdmitted: () => isAdmitted(request),
      endsMs: request.accessEndsMs,
      catchUp: update,
    })
    client = kind && noteStream(clients, reply, { kind, canAnswer: false })
    return opened
  }
  onClose(reply.raw, changes.join(update))
  await tell()
  return reply
}

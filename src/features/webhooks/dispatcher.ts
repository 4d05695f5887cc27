import type { Logger } from 'pino'
import type { Now } from '../../base/clock.ts'
import { deliveriesMax } from '../../base/limits.ts'
import { runAtOnce, type Steps } from '../../base/pauses/steps.ts'
import { forEachYielding, yieldEvery } from '../../base/pauses/yield-every.ts'
import type { LogEntry } from '../../catalog/audit-log/log-entry.ts'
import { scheduledBefore, scheduledEntry } from '../../catalog/audit-log/scheduled-entries.ts'
import type { DueChange } from '../../catalog/model/schedule.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { NodeServices } from '../../node/feature.ts'
import type { ReplicaEvent } from '../../replica/ports.ts'
import { readRestoreMarker } from '../../replica/restore-marker.ts'
import { Deliveries } from './deliveries.ts'
import { DeliveryMarks } from './delivery-marks.ts'
import { describeProposal } from './describe-proposal.ts'
import type { WebhookNotification } from './message.ts'
import {
  createExpiryNotification,
  createStaleNotification,
  listWaitingNotifications,
  type NotificationSources,
} from './notifications.ts'
import { sendTest } from './send-test.ts'
import { findProposalScope, isInScope } from './webhook-scope.ts'
import type { StoredWebhook, WebhookEvent, Webhooks } from './webhooks.ts'

/** Webhooks skip older changes. This is longer than all retries of a delivery take. */
const newsMs = 2 * 86_400_000
/** Interval of the search for expired proposals and stale flags. */
const newsEveryMs = 3_600_000
/** Interval of the search for releases that wait. */
const releasesEveryMs = 15_000
/** Log entries per turn of the event loop. */
const entriesAtOnceMax = 100
/** Registers of a change that chats get ahead of an earlier import. */
const smallChangeMax = 50
/** Milliseconds until the marks of earlier deliveries have arrived from the disk and from peers. */
const settleMs = 180_000

export interface WebhookDeps
  extends Pick<NodeServices, 'catalog' | 'counters' | 'counting' | 'nodeId' | 'rank' | 'rules'> {
  readonly hooks: Webhooks
  readonly sources: NotificationSources
  readonly allowPrivate: boolean
  /** The setting --public-url. */
  readonly pageUrl: string | null
  readonly now: () => Now
  readonly logger: Logger
}

/** Connects webhooks with the audit log and with the counters, in which nodes share what they have delivered. */
export function deliverWebhooks(deps: WebhookDeps) {
  const { catalog, counting, counters, nodeId, rank, allowPrivate, pageUrl, now, logger } = deps
  const { hooks } = deps
  const { log } = catalog
  const marks = shareMarks({ counting, counters, now })
  const backupWallMs = () => readRestoreMarker(deps.rules)?.backupWallMs ?? 0
  const deliveries = new Deliveries({
    describeImpact,
    isInScope: (webhook, entry) => isInScope(catalog, webhook, entry),
    hooks,
    log,
    marks,
    backupWallMs,
    rank,
    allowPrivate,
    pageUrl,
    logger,
  })
  const startedMs = now().wallMs

  function* offer(entry: LogEntry, webhooks = hooks.list()): Steps {
    const atMs = Date.parse(entry.at)
    if (atMs > now().wallMs - newsMs) yield* deliveries.offer(entry, atMs < startedMs ? settleMs : 0, webhooks)
  }

  function* describeImpact({ kind, change, key }: LogEntry): Steps<readonly string[] | undefined> {
    const changes = kind === 'proposal' && change === 'created' ? deps.sources.proposedChanges?.(key) : undefined
    if (!changes) return undefined
    try {
      const warnings = deps.sources.warnOfDeletions ? yield* deps.sources.warnOfDeletions(changes) : []
      return yield* describeProposal({ stored: deps.catalog.ruleset, changes, nowMs: now().wallMs }, warnings)
    } catch (error) {
      logger.warn({ err: error }, 'failed to compute the impact of a change')
      return undefined
    }
  }

  /** Registers whose changes are not offered yet: thousands after an import, and each takes up to a millisecond. */
  const changed = new Set<string>()
  let isOffering = false
  function* offerChanged(): Steps {
    isOffering = true
    try {
      for (const registerKey of changed) {
        changed.delete(registerKey)
        const entry = log.entry(registerKey)
        // Only segments and proposals can take long. A pause would let a flag's next change reach chats first.
        if (entry?.kind === 'segment' || entry?.kind === 'proposal') yield* offer(entry)
        else if (entry) runAtOnce(offer(entry))
        yield
      }
    } finally {
      isOffering = false
    }
  }

  /** Offers changes to chats only. Other receivers get them in their turn. */
  function offerToChats(registerKeys: readonly string[]): void {
    const chats = hooks.list().filter(({ format }) => format !== 'event')
    if (chats.length === 0) return
    for (const entry of registerKeys.flatMap((registerKey) => log.entry(registerKey) ?? []))
      if (entry.kind !== 'proposal') runAtOnce(offer(entry, chats))
  }

  function offerScheduled({ kind, resource, ...instant }: DueChange): void {
    const { namespace, key, version } = resource
    // Gradual changes name no register.
    if (instant.registers.length > 0 && instant.atMs > now().wallMs - newsMs)
      runAtOnce(offer(scheduledEntry({ namespace, kind, key, version, node: nodeId, after: resource }, instant)))
  }
  const logFailure = (error: unknown) => logger.error({ err: error }, 'failed to notify webhooks of a change')
  const stopListening = catalog.onScheduled((changes) => {
    if (hooks.list().length > 0) forEachYielding(changes, offerScheduled).catch(logFailure)
  })

  let settling: NodeJS.Timeout | undefined

  const timer = setInterval(() => {
    offerNews(deps, deliveries).catch((error) =>
      logger.error({ err: error }, 'failed to notify webhooks of stale flags'),
    )
  }, newsEveryMs).unref()
  const releaseTimer = setInterval(() => offerReleases(deps, deliveries, startedMs), releasesEveryMs).unref()

  return {
    counters: deliveries.counters,
    waiting: () => deliveries.waiting,
    testHook: (webhook: StoredWebhook) => sendTest(webhook, { allowPrivate, pageUrl }),
    lastDelivery: (webhook: string) => marks.lastAttempt(webhook),
    listDeliveries: (webhook: string) => marks.recent(webhook),
    sendAgain: (webhook: StoredWebhook, id: string) => deliveries.sendAgain(webhook, id),

    /** Takes every event of the ruleset's collection. */
    onEvent(event: ReplicaEvent): void {
      if (event.type !== 'changed' || hooks.list().length === 0) return
      for (const registerKey of event.keys) changed.add(registerKey)
      if (!isOffering) yieldEvery(offerChanged()).catch(logFailure)
      else if (event.keys.length <= smallChangeMax) forEachYielding([event.keys], offerToChats).catch(logFailure)
    },

    /** Call it when the counters are loaded. */
    start(): void {
      settling = setTimeout(() => {
        offerUndelivered({ hooks, log, deliveries }, startedMs).catch((error) =>
          logger.error({ err: error }, 'failed to resume webhook deliveries'),
        )
      }, settleMs).unref()
      deliveries.start()
    },

    stop(): void {
      stopListening()
      clearInterval(timer)
      clearInterval(releaseTimer)
      clearTimeout(settling)
      deliveries.stop()
    },
  }
}

/** Offers what happened without a write. */
async function offerNews({ catalog, hooks, sources, now }: WebhookDeps, deliveries: Deliveries): Promise<void> {
  const offer = (type: WebhookEvent, found: readonly WebhookNotification[] = []) => {
    for (const webhook of hooks.list())
      if (webhook.events.includes(type)) for (const news of found) deliveries.tell(webhook, news)
  }
  offer(
    'proposal.changed',
    sources
      .expiredProposals?.()
      .map((proposal) => ({ ...createExpiryNotification(proposal), scope: findProposalScope(catalog, proposal.id) })),
  )
  if (!hooks.list().some(({ events }) => events.includes('flag.stale'))) return
  const { wallMs } = now()
  offer(
    'flag.stale',
    (await sources.staleFlags?.())?.map((flag) => createStaleNotification(flag, wallMs)),
  )
}

/** Sends a message about each waiting release to the chats that subscribe to flags or guards. */
function offerReleases({ hooks, sources, now }: WebhookDeps, deliveries: Deliveries, startedMs: number): void {
  const follows = (event: WebhookEvent) => event === 'flag.changed' || event === 'guard.fired'
  const chats = hooks.list().filter(({ format, events }) => format !== 'event' && events.some(follows))
  if (chats.length === 0) return
  const { wallMs } = now()
  for (const news of listWaitingNotifications(sources.waitingReleases?.(wallMs) ?? [], wallMs)) {
    const atMs = Date.parse(news.at)
    const hasMarks = atMs > startedMs || wallMs > startedMs + settleMs
    if (hasMarks && atMs > wallMs - newsMs) for (const chat of chats) deliveries.tell(chat, news)
  }
}

/** Connects the marks of finished messages with the counters. They are published immediately, not with each flush. */
function shareMarks({ counting, counters, now }: Pick<WebhookDeps, 'counting' | 'counters' | 'now'>): DeliveryMarks {
  const marks = new DeliveryMarks({
    run: counting.newRun(),
    publish: (changes) => counters.publish(now(), changes),
    monotonicMs: () => now().monotonicMs,
  })
  counting.add({ flush: () => [], changeRun: (run) => marks.changeRun(run) })
  counting.listen(({ key, value }) => marks.take(key, value))
  return marks
}

interface Undelivered {
  readonly hooks: Pick<Webhooks, 'list'>
  readonly log: Pick<Catalog['log'], 'search' | 'findRegister' | 'entry' | 'definitionBefore'>
  readonly deliveries: Deliveries
}

/**
 * Queues all changes that no node has delivered, since the whole cluster may have been down before this process
 * started.
 */
export async function offerUndelivered({ hooks, log, deliveries }: Undelivered, startedMs: number): Promise<void> {
  if (hooks.list().length === 0) return
  // Not the entries, because those of 1,000 imported flags take 19 MB of memory.
  const waiting: string[] = []
  const scheduled: LogEntry[] = []
  let cursor: string | undefined
  do {
    const query = { fromMs: startedMs - newsMs, toMs: startedMs, limit: entriesAtOnceMax }
    const page = await log.search({ ...query, ...(cursor !== undefined && { cursor }) })
    await forEachYielding(page.entries, (entry) => {
      if (deliveries.isUndelivered(entry)) waiting.push(log.findRegister(entry) ?? '')
      for (const one of scheduledBefore(entry, log.definitionBefore(entry)))
        if (Date.parse(one.at) > query.fromMs && deliveries.isUndelivered(one)) scheduled.push(one)
    })
    cursor = page.nextCursor
  } while (cursor !== undefined && waiting.length < deliveriesMax)
  for (const entry of scheduled.reverse()) await yieldEvery(deliveries.offer(entry))
  for (const registerKey of waiting.reverse()) {
    const entry = log.entry(registerKey)
    if (entry) await yieldEvery(deliveries.offer(entry))
  }
}

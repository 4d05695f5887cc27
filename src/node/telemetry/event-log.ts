import type { Logger } from 'pino'
import type { Catalog } from '../../catalog/ports.ts'
import type { OutdatedResource } from '../../catalog/visibility/outdated-resources.ts'
import type { ExceededLimit } from '../../evaluation/ruleset/exceeded-limits.ts'
import type { MemberEvent, ReplicaEvent } from '../../replica/ports.ts'

/** Logs joined and departed members, and warns of those that fail without leaving. */
export function logMember(logger: Logger, { type, id, address }: MemberEvent): void {
  const fields = { member: id, address }
  if (type === 'up') logger.info(fields, 'member up')
  else if (type === 'left') logger.info(fields, 'member left')
  else logger.warn(fields, 'member down')
}

/** Maximum number of flags and segments per log line. */
const namesMax = 100

const behindStoredTime =
  'the clock is behind the last stop or change of this node. If the clock is correct, set it back by a second.'

/** Logs events of the replica, each with a level that matches the required action. */
export function logReplicaEvent(logger: Logger, event: ReplicaEvent): void {
  switch (event.type) {
    case 'conflict':
      logger.warn(
        { register: event.winner.key, winner: event.winner.stamp, loser: event.loser.stamp },
        'concurrent write overwritten',
      )
      break
    case 'clock':
      if (!event.trusted)
        logger.error({ offsetMs: Math.round(event.offsetMs) }, 'clock differs from peers, rejecting writes')
      else if (event.correction !== null)
        logger.warn(
          // Only a time that continues from the stored one advances more slowly.
          { offsetMs: Math.round(event.offsetMs), ...(event.correction.rate < 1 && { reason: behindStoredTime }) },
          'system clock is wrong, using a better time',
        )
      else logger.info({ offsetMs: Math.round(event.offsetMs) }, 'clock agrees with peers')
      break
    case 'astray':
      logger.warn(
        { register: event.key, daysAhead: Math.round(event.leadMs / 86_400_000), count: event.count },
        'merged a write from the future',
      )
      break
    case 'synced':
      logger.debug({ with: event.with, received: event.received, sent: event.sent }, 'synced')
      break
    case 'forged':
      logger.error(
        { registers: event.keys.slice(0, 10), count: event.keys.length },
        'rejected forged audit log entries',
      )
      break
    case 'incomplete':
      logger.warn(
        {
          member: event.peer,
          write: event.stamp,
          resources: event.resources.slice(0, namesMax),
          count: event.resources.length,
        },
        'a write waits for the rest of its changes',
      )
      break
    case 'refused':
      logger.error({ code: 'STORAGE_UNAVAILABLE', reason: event.reason }, 'failed to store a write')
      break
  }
}

/** Warns of flags and segments whose newest version this node cannot read. */
export function logOutdated(logger: Logger, outdated: readonly OutdatedResource[]): void {
  for (const served of ['earlier', 'none'] as const) {
    const names = outdated
      .filter((resource) => resource.served === served)
      .map(({ kind, namespace, key }) => `${kind} ${namespace}/${key}`)
    if (names.length === 0) continue
    const fields = { resources: names.slice(0, namesMax), count: names.length, served }
    logger.warn(fields, 'flags require a newer release')
  }
}

/** Warns of stored flags and segments that exceed a limit for new ones. */
export function logExceeding(logger: Logger, exceeding: readonly ExceededLimit[]): void {
  if (exceeding.length === 0) return
  const resources = exceeding.slice(0, namesMax).map(({ kind, namespace, key, message }) => {
    return `${kind} ${namespace}/${key} ${message}`
  })
  logger.warn({ resources, count: exceeding.length }, 'stored flags exceed a limit')
}

/** Logs changes of other nodes with the ids of their requests, at level `debug`. */
export function logPeerChanges(logger: Logger, { log }: Pick<Catalog, 'log'>, registerKeys: readonly string[]): void {
  if (!logger.isLevelEnabled('debug')) return
  for (const registerKey of registerKeys) {
    const entry = log.entry(registerKey)
    if (!entry) continue
    const { requestId: reqId, node: from, namespace, kind, key, change, version } = entry
    logger.debug({ reqId, from, namespace, kind, key, change, version }, 'change arrived')
  }
}

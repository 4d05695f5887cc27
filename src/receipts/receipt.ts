import { z } from 'zod'
import { clientsNamedMax } from '../base/limits.ts'
import { nodeTime } from '../base/node-time.ts'
import type { Catalog } from '../catalog/ports.ts'
import { hasVersion } from '../catalog/visibility/known-version.ts'
import { isInitialized } from '../catalog/writes/declared-environments.ts'
import type { ClientCensus, ClientScope } from '../counters/client-census.ts'
import { isOnAt } from '../evaluation/compile/time/schedule.ts'
import { defaultEnvironment, getEffectiveSettings } from '../evaluation/model/effective-settings.ts'
import type { NodeReceipt } from '../schemas/receipt.ts'
import type { Client } from './client.ts'
import { contentBytesMax, peerQuestion } from './client-peers.ts'
import type { ConnectedClients } from './connected-clients.ts'
import type { FlagTimes } from './flag-times.ts'
import type { PollingClient } from './polling-clients.ts'

/** A version of a flag, and the clients that need it. */
export interface ReceiptQuestion extends ClientScope {
  readonly key: string
  readonly version: string
}

const receiptQuestion = z.object({
  key: z.string(),
  namespace: z.string(),
  version: z.string(),
  environment: z.string().optional(),
})

const anyQuestion = z.union([peerQuestion, receiptQuestion])

interface ReceiptDeps {
  readonly catalog: Catalog
  readonly census: Pick<ClientCensus, 'beforeStart' | 'listCrashed'> | undefined
  readonly clients: ConnectedClients
  readonly flagTimes: FlagTimes
}

/**
 * Checks whether this node and its clients are using at least a given version, and whether the flag is on. Waits
 * briefly for clients to confirm.
 */
export async function buildLocalReceipt(
  { key, version, ...scope }: ReceiptQuestion,
  { catalog, census, clients, flagTimes }: ReceiptDeps,
): Promise<NodeReceipt> {
  const isReached = hasVersion(catalog, scope.namespace, key, version)
  const sinceMs = isReached ? flagTimes.servedSince(scope.namespace, key, version) : Number.POSITIVE_INFINITY
  if (isReached) await clients.ask(sinceMs)
  const before = census?.beforeStart(scope, nodeTime.wallMs())
  const flag = catalog.flags.get(scope.namespace, key)
  const wallMs = nodeTime.wallMs()
  const isEnabled = (environment: string) =>
    flag !== undefined && isOnAt(getEffectiveSettings(flag, environment), wallMs)
  const staysOnInDefault = isEnabled(defaultEnvironment) && !isEnabled(scope.environment ?? defaultEnvironment)
  const [listed, lost, former, stillOn] = await Promise.all([
    clients.list(scope, sinceMs),
    clients.listLost(scope, sinceMs),
    before && clients.withoutReturned(before),
    staysOnInDefault ? listWithoutEnvironment({ catalog, clients }, scope.namespace) : [],
  ])
  const counts = countClients(listed, sinceMs, isEnabled)
  const crashed = census?.listCrashed(scope, wallMs) ?? []
  const namedLost = nameFirst(lost.map(({ client }) => client))
  return {
    hasVersion: isReached,
    ...(isReached && sinceMs > 0 && { servedForMs: Math.round(performance.now() - sinceMs) }),
    ...(flag && { enabled: isEnabled(scope.environment ?? defaultEnvironment) }),
    ...counts,
    // A node that has not read its census cannot rule out clients.
    unknown: counts.unknown + Number(clients.hasUnlisted) + (former?.count ?? (census ? 1 : 0)),
    ...(former && former.count > 0 && { former }),
    ...(crashed.length > 0 && { crashed }),
    ...(lost.length > 0 && {
      lost: { count: lost.length, clients: namedLost, lastCutOffMs: clients.sinceLastCutOff(lost) },
    }),
    ...(stillOn.length > 0 && { withoutEnvironment: { count: stillOn.length, clients: nameFirst(stillOn) } }),
  }
}

/** Returns the clients that get the settings of `default`. Before `init`, that is the usual way to connect. */
async function listWithoutEnvironment(
  { catalog: { ruleset }, clients }: Pick<ReceiptDeps, 'catalog' | 'clients'>,
  namespace: string,
): Promise<readonly Client[]> {
  if (!isInitialized(ruleset)) return []
  const all = await clients.list({ namespace }, Number.NEGATIVE_INFINITY)
  return all.filter(({ description }) => ruleset.environment(namespace, description.environment) === defaultEnvironment)
}

function nameFirst(clients: readonly Client[]): NodeReceipt['missing'] {
  return clients.slice(0, clientsNamedMax).map((client) => describeMissing(client, performance.now()))
}

/** Counts the clients by whether they have the flags of `sinceMs`. `isEnabled` returns the switch of the flag. */
function countClients(
  clients: readonly (Client | PollingClient)[],
  sinceMs: number,
  isEnabled: (environment: string) => boolean,
): Omit<NodeReceipt, 'hasVersion'> {
  const nowMs = performance.now()
  const confirmed = clients.filter(({ currentMs }) => currentMs >= sinceMs)
  const missing = clients.filter(({ currentMs }) => currentMs < sinceMs)
  const pollsInMs = missing.flatMap((client) => ('everyMs' in client ? client.seenMs + client.everyMs - nowMs : []))
  const expected = pollsInMs.filter((ms) => ms >= 0).length
  return {
    confirmed: confirmed.length,
    expected,
    expectedInMs: Math.ceil(Math.max(0, ...pollsInMs)),
    unknown: missing.length - expected,
    confirmedOn: confirmed.filter(({ description }) => isEnabled(description.environment)).length,
    missing: nameFirst(missing),
  }
}

function describeMissing(client: Client | PollingClient, nowMs: number): NodeReceipt['missing'][number] {
  const { name, instance, address, kind } = client.description
  const polls = 'everyMs' in client && { pollsEveryMs: Math.round(client.everyMs) }
  return { name, instance, address, kind, lastSeenMs: Math.round(nowMs - client.seenMs), ...polls }
}

/** Answers another node, or returns undefined for an unknown question. */
export async function answerNode(
  question: unknown,
  clients: ConnectedClients,
  here: (question: ReceiptQuestion) => Promise<NodeReceipt>,
): Promise<unknown> {
  const { data } = anyQuestion.safeParse(question)
  if (!data) return undefined
  if ('key' in data) return shortened(await here(data))
  if ('inquiries' in data) return data.inquiries.map((inquiry) => clients.respond(inquiry))
  for (const text of data.confirmations) clients.answer(text)
  return true
}

/** Removes the last names of a response that does not fit a datagram. */
function shortened(receipt: NodeReceipt): NodeReceipt {
  const short = structuredClone(receipt)
  for (const names of [
    short.lost?.clients ?? [],
    short.missing,
    short.withoutEnvironment?.clients ?? [],
    short.crashed ?? [],
  ])
    while (names.length > 0 && Buffer.byteLength(JSON.stringify(short)) > contentBytesMax) names.pop()
  return short
}

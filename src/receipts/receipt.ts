import { z } from 'zod'
import { packetBytesMax } from '../base/limits.ts'
import { nodeTime } from '../base/node-time.ts'
import type { Catalog } from '../catalog/ports.ts'
import { hasVersion } from '../catalog/visibility/known-version.ts'
import type { ClientCensus, ClientScope } from '../counters/client-census.ts'
import { isOnAt } from '../evaluation/compile/time/schedule.ts'
import { defaultEnvironment, settingsIn } from '../evaluation/model/effective-settings.ts'
import type { NodeReceipt } from '../schemas/receipt.ts'
import type { ConnectedClients } from './connected-clients.ts'
import type { FlagTimes } from './flag-times.ts'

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

/** Bytes of a response to another node, which must fit a datagram. */
const responseBytesMax = packetBytesMax - 100

interface ReceiptDeps {
  readonly catalog: Catalog
  readonly census: Pick<ClientCensus, 'beforeStart'> | undefined
  readonly clients: ConnectedClients
  readonly flagTimes: FlagTimes
}

/**
 * Determines whether this node and its clients evaluate with a version or a later one, and whether the flag is on.
 * Clients have a moment to answer.
 */
export async function receiptHere(
  { key, version, ...scope }: ReceiptQuestion,
  { catalog, census, clients, flagTimes }: ReceiptDeps,
): Promise<NodeReceipt> {
  const isReached = hasVersion(catalog, scope.namespace, key, version)
  const sinceMs = isReached ? flagTimes.servedSince(scope.namespace, key, version) : Number.POSITIVE_INFINITY
  if (isReached) await clients.ask(sinceMs)
  const flag = catalog.flags.get(scope.namespace, key)
  const wallMs = nodeTime.wallMs()
  const isOnIn = (environment: string) => flag !== undefined && isOnAt(settingsIn(flag, environment), wallMs)
  const counts = clients.count(scope, sinceMs, isOnIn)
  const former = census?.beforeStart(scope, wallMs)
  return {
    hasVersion: isReached,
    ...(isReached && sinceMs > 0 && { servedForMs: Math.round(performance.now() - sinceMs) }),
    ...(flag && { enabled: isOnIn(scope.environment ?? defaultEnvironment) }),
    ...counts,
    // A node that has not read its census cannot rule out clients.
    unknown: counts.unknown + (former?.count ?? (census ? 1 : 0)),
    ...(former && former.count > 0 && { former }),
  }
}

/** Answers another node, or returns undefined for an unknown question. */
export async function answerNode(
  question: unknown,
  here: (question: ReceiptQuestion) => Promise<NodeReceipt>,
): Promise<NodeReceipt | undefined> {
  const { data } = receiptQuestion.safeParse(question)
  return data && shortened(await here(data))
}

/** Removes the last names of a response that does not fit a datagram. */
function shortened(receipt: NodeReceipt): NodeReceipt {
  let missing = receipt.missing
  while (missing.length > 0 && Buffer.byteLength(JSON.stringify({ ...receipt, missing })) > responseBytesMax)
    missing = missing.slice(0, -1)
  return { ...receipt, missing }
}

import { z } from 'zod'
import { packetBytesMax } from '../../base/limits.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { hasVersion } from '../../catalog/visibility/known-version.ts'
import type { NodeReceipt } from '../../schemas/receipt.ts'
import type { App } from '../types.ts'
import type { ClientScope, ConnectedClients } from './clients.ts'
import type { FlagTimes } from './flag-times.ts'

declare module 'fastify' {
  interface FastifyInstance {
    /** Answers another node, or returns undefined for an unknown question. */
    answerNode(question: unknown): Promise<NodeReceipt | undefined>
  }
}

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

/**
 * Determines whether this node and its clients evaluate with a version or a later one. Clients have a moment to answer.
 */
export async function receiptHere(
  { key, version, ...scope }: ReceiptQuestion,
  {
    catalog,
    clients,
    flagTimes,
  }: { readonly catalog: Catalog; readonly clients: ConnectedClients; readonly flagTimes: FlagTimes },
): Promise<NodeReceipt> {
  if (!hasVersion(catalog, scope.namespace, key, version))
    return { hasVersion: false, ...clients.count(scope, Number.POSITIVE_INFINITY) }
  const sinceMs = flagTimes.servedSince(scope.namespace, key, version)
  await clients.ask(sinceMs)
  const servedForMs = Math.round(performance.now() - sinceMs)
  return { hasVersion: true, ...(sinceMs > 0 && { servedForMs }), ...clients.count(scope, sinceMs) }
}

/** Lets other nodes ask what `GET /flags/:key/reach` returns about this one. */
export function respondToNodes(app: App, here: (question: ReceiptQuestion) => Promise<NodeReceipt>): void {
  app.decorate('answerNode', async (question) => {
    const { data } = receiptQuestion.safeParse(question)
    return data && shortened(await here(data))
  })
}

/** Removes the last names of a response that does not fit a datagram. */
function shortened(receipt: NodeReceipt): NodeReceipt {
  let missing = receipt.missing
  while (missing.length > 0 && Buffer.byteLength(JSON.stringify({ ...receipt, missing })) > responseBytesMax)
    missing = missing.slice(0, -1)
  return { ...receipt, missing }
}

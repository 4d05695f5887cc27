import type { FastifyReply, FastifyRequest } from 'fastify'
import type { ClientKind } from '../../receipts/client.ts'
import type { RouteServices } from '../services.ts'
import { onClose } from '../transport/on-close.ts'
import type { Reader } from './frames.ts'
import { noteStream } from './note-clients.ts'
import { openClientStream } from './open-client-stream.ts'
import { ReloadEvents } from './reload-events.ts'

export type AnnounceDeps = Pick<
  RouteServices,
  'catalog' | 'changes' | 'clients' | 'frames' | 'isAdmitted' | 'node' | 'nodes' | 'peerProgress' | 'streams'
>

const noFrame = Buffer.alloc(0)
/** Makes clients look for another node. Those of earlier releases ignore it. */
const isolatedFrame = Buffer.from('event: isolated\ndata: {}\n\n')

/** Opens a stream that only announces changes, for clients that fetch their flags separately. */
export async function announceChanges(reply: FastifyReply, asked: Reader, deps: AnnounceDeps): Promise<FastifyReply> {
  const { changes, clients, frames, node, peerProgress } = deps
  const { request } = reply
  const reader = frames.shared(asked)
  const lastSeen = request.headers['last-event-id']
  // A client without a position loads its flags when the stream opens.
  const isNew = typeof lastSeen !== 'string'
  if (isNew && !peerProgress.checkServed()) await peerProgress.nextRelease()
  /** The root of the last change that the client has received or does not need. */
  let sent = isNew ? frames.newest() : lastSeen
  const stream = openClientStream(reply, { catchUp: tell }, deps)
  const kind = classifyClient(request, reader)
  const client = kind && noteStream(clients, reply, { kind, canAnswer: true })
  const reloads = new ReloadEvents(peerProgress)
  let knowsIsolation = kind !== 'FlagsClient' || reply.hasHeader('flags-stale')

  /** Readers that do not evaluate need only the versions. */
  function causesLoad(frame: Buffer): boolean {
    return client ? frames.classifyFrame(frame) !== 'definitions' : frames.classifyFrame(frame) === 'nothing'
  }

  function tell(): void {
    if (!knowsIsolation && node.isStale()) knowsIsolation = stream.push(isolatedFrame)
    const newest = frames.newest()
    let frame = frames.missed(reader, sent)
    if (frame && causesLoad(frame)) {
      if (reloads.hold()) return
      reloads.onSent()
      client?.expectLoad()
    } else if (reloads.isRepeatDue()) {
      if (!stream.push(Buffer.concat([frame ?? noFrame, frames.resync(reader.dialect)]))) return
      frame = undefined
      reloads.onRepeated()
      client?.expectLoad()
    }
    const question = client?.takeQuestion(node.id, reloads.coveredMs)
    const questionFrame = question && frames.question(reader.dialect, question)
    // One write for both, because writing takes longer than everything else.
    if (!(frame || questionFrame) || stream.push(frame ?? noFrame, questionFrame)) sent = newest
  }

  if (isNew) {
    const greeting = frames.greeting(reader.dialect)
    if (greeting) stream.push(greeting)
    reloads.onSent()
  } else tell()
  onClose(reply.raw, changes.join(tell))
  return reply
}

/** Returns undefined for `flags-mesh watch` and programs like curl, which do not evaluate. */
function classifyClient({ headers }: FastifyRequest, { dialect }: Reader): ClientKind | undefined {
  if (dialect === 'ofrep') return 'OpenFeature'
  return headers.accept?.startsWith('text/event-stream') ? 'FlagsClient' : undefined
}

import { parentPort, workerData } from 'node:worker_threads'
import { connectionsMax } from '../../base/limits.ts'
import { createEvaluationServer } from '../../http/fast-path/evaluation-server.ts'
import { createEnrollment } from '../../http/metering/enrollment.ts'
import { pageHeaders } from '../../http/server/allow-browsers.ts'
import { closeAfterResponses, sweepUntilClosed } from '../../http/transport/closing.ts'
import { createNodeLog } from '../telemetry/log.ts'
import { KnownKeys } from './known-keys.ts'
import { ObservationRelay } from './observation-relay.ts'
import {
  backlog,
  backlogMax,
  type FromWorker,
  isolated,
  newest,
  type ToWorker,
  type WorkerTask,
  wrongClock,
} from './protocol.ts'
import { RulesetCopy } from './ruleset-copy.ts'
import { ServedCounts } from './served-counts.ts'

/*
 * Entry point of a worker thread. It evaluates with its own copy of the ruleset and proxies everything else to the main
 * thread.
 */

/** Milliseconds between reports to the main thread. */
const tellEveryMs = 500

if (!parentPort) throw new Error('This runs as a thread of a node.')
const main = parentPort
const tell = (message: FromWorker) => main.postMessage(message)
const { host, port, tls, corsOrigins, logLevel, name, idleMs, workers, keyed, shared } = workerData as WorkerTask
const { trustedProxies } = workerData as WorkerTask
let { socketPath } = workerData as WorkerTask
let isClosing = false
let peerHeaders: Readonly<Record<string, string>> = {}
const confirmed: string[] = []

const copy = new RulesetCopy()
const relay = new ObservationRelay((json) => {
  Atomics.add(shared, backlog, json.length)
  tell({ type: 'observed', json })
})
const counts = new ServedCounts(createEnrollment(relay.expose, undefined))
const keys = new KnownKeys((secret) => tell({ type: 'whoHolds', secret }))
const { server, endStreams } = createEvaluationServer({
  catalog: { ruleset: copy.ruleset, root: () => copy.root },
  meter: counts,
  cuts: counts.cuts,
  countRequest: counts.request,
  clients: { answer: confirm, polled: relay.polled },
  peerHeaders: () => peerHeaders,
  trustedProxies,
  headersForPages: pageHeaders(corsOrigins),
  keys: keyed ? keys : undefined,
  isPaused: () =>
    Atomics.load(shared, newest) !== copy.heard ||
    Atomics.load(shared, wrongClock) === 1 ||
    Atomics.load(shared, backlog) > backlogMax,
  isolated: () => Atomics.load(shared, isolated) === 1,
  socketPath: () => socketPath,
  tls,
  logger: createNodeLog({ level: logLevel, name }).logger,
})

server.maxConnections = Math.ceil(connectionsMax / workers)
server.keepAliveTimeout = idleMs

main.on('message', (message: ToWorker) => {
  if (message.type === 'coming') copy.prepare(message.registers)
  else if (message.type === 'changed') {
    copy.take(message).then(() => {
      if (!server.listening && !isClosing) listen()
    })
  } else if (message.type === 'keysChanged') {
    keys.forget()
    copy.hear(message.number)
  } else if (message.type === 'holder') keys.take(message.secret, message.holder)
  else if (message.type === 'peers') peerHeaders = message.headers
  else if (message.type === 'socketMoved') socketPath = message.socketPath
  else if (message.type === 'drain') closeAfterResponses(server)
  else close()
})

const telling = setInterval(reportServed, tellEveryMs)

/** Called after the first change, which contains the whole ruleset. */
function listen(): void {
  server.listen({ host, port, reusePort: true }, () => tell({ type: 'listening' }))
}

/** Sends the confirmations of one turn of the event loop in one message. */
function confirm(text: string): boolean {
  if (confirmed.push(text) === 1) setImmediate(() => tell({ type: 'confirmed', texts: confirmed.splice(0) }))
  return true
}

function reportServed(): void {
  const answered = counts.drain()
  if (answered) tell({ type: 'answered', answered: { ...answered, keys: keys.drainUses() } })
}

function close(): void {
  isClosing = true
  clearInterval(telling)
  closeAfterResponses(server)
  sweepUntilClosed(server)
  endStreams()
  server.close(() => {
    relay.flush()
    reportServed()
    main.close()
  })
}

import { parseArgs } from 'node:util'
import { pickUser } from './support/company.ts'
import { startCompanyNode } from './support/company-node.ts'
import { statsOf } from './support/process-stats.ts'
import { publish } from './support/report.ts'
import { encodeRequest, RequestSender } from './support/send-requests.ts'
import { createHeaders } from './support/traffic.ts'

/**
 * Measures a node's memory while browsers fetch 350 flags as fast as it answers. Five flags have an experiment, and
 * every request comes from a new user at a new address. One in four sends an outdated ETag, which makes the node track
 * it as a polling client. `node bench/visitors.ts [--minutes 10]`
 */

const { values } = parseArgs({ options: { minutes: { type: 'string', default: '10' } } })
const requestsPerSample = 5_000

const node = await startCompanyNode()
const key = await node.makeKey('tested', { browser: true })
const sender = new RequestSender({ origin: node.url, next: createVisit, status: 200 })

const peakMbByMinute: number[] = []
let visitors = 0
while (peakMbByMinute.length < Number(values.minutes)) {
  let peakMb = 0
  for (const endMs = performance.now() + 60_000; performance.now() < endMs; visitors += requestsPerSample) {
    await sender.send(requestsPerSample)
    peakMb = Math.max(peakMb, Math.round(statsOf(node.pid).rssMb))
  }
  console.error(`minute ${peakMbByMinute.push(peakMb)}: ${peakMb} MB after ${visitors.toLocaleString('en')} visitors`)
}
publish('visitors', { visitors, peakMbByMinute })
process.exit()

function createVisit(index: number): Buffer {
  const etag = index % 4 === 0 && { 'if-none-match': '"outdated"' }
  return encodeRequest({
    path: '/ofrep/v1/evaluate/flags',
    headers: { ...createHeaders('browser', index), 'content-type': 'application/json', 'x-api-key': key, ...etag },
    body: { context: { ...pickUser(index), targetingKey: `visitor-${1_000_000_000 + index}` } },
  })
}

import { expect, test, vi } from 'vitest'
import { ReachabilityWatch } from '../../../src/mesh/diagnosis/reachability-watch.ts'

const peer = { to: '10.0.0.1:7946', url: 'http://10.0.0.1:8080' }
const named = { address: peer.to, url: peer.url }

function watch() {
  const logger = { info: vi.fn(), warn: vi.fn(), debug: vi.fn() }
  const reach = new ReachabilityWatch(logger as unknown as ConstructorParameters<typeof ReachabilityWatch>[0])
  const deliver = (startedMs: number, endedMs: number, failure: string | null) =>
    reach.onDelivery({ ...peer, startedMs, endedMs, failure })
  return { reach, deliver, logger }
}

test('a peer that does not accept requests for four seconds is logged once and listed until it does', () => {
  const { reach, deliver, logger } = watch()
  deliver(0, 1, 'ECONNREFUSED')
  expect(reach.list()).toEqual([])
  deliver(5_000, 5_001, 'ECONNREFUSED')
  deliver(9_000, 9_001, 'ECONNREFUSED')
  expect(reach.list()).toMatchObject([{ url: peer.url, failure: 'ECONNREFUSED' }])
  expect(logger.warn).toHaveBeenCalledExactlyOnceWith(
    { ...named, failure: 'ECONNREFUSED' },
    'cannot reach a peer over HTTP',
  )
  deliver(10_000, 10_001, null)
  expect(reach.list()).toEqual([])
  expect(logger.info).toHaveBeenCalledExactlyOnceWith(named, 'peer accepts HTTP requests again')
})

test('a request without a response is enough, and a peer that is gone is not listed', () => {
  const { reach, deliver } = watch()
  deliver(0, 5_000, 'no answer within 5 s')
  expect(reach.list()).toMatchObject([{ url: peer.url, failure: 'no answer within 5 s' }])
  reach.onGone(peer.to)
  expect(reach.list()).toEqual([])
})

import { expect, test } from 'vitest'
import { ProgramStreams } from '../../src/receipts/program-streams.ts'
import { RecentReports } from '../../src/receipts/recent-reports.ts'
import { StreamClient } from '../../src/receipts/stream-client.ts'

const description = { namespace: 'default', environment: 'default', name: 'shop', address: '10.0.0.1' }
const connections = [{}, {}, {}, {}]

/** Returns how many of three forked workers have confirmed a change at time 0, after these reports. */
function confirmedAfter(...reports: readonly (readonly [connection: number, atMs: number])[]): number {
  const streams = new ProgramStreams()
  for (let i = 0; i < 3; i++)
    streams.add(Object.assign(new StreamClient({ ...description, kind: 'LaunchDarkly SDK' }, false), { sentMs: 0 }))
  const recent = new RecentReports()
  for (const [connection, atMs] of reports) {
    recent.add('shop', connections[connection] ?? {}, atMs)
    streams.takeReports(recent.of('shop'))
  }
  return [...streams].filter(({ currentMs }) => currentMs === 0).length
}

test('forked workers with one id confirm a change when all have reported', () => {
  expect(confirmedAfter([0, 2_000], [1, 3_500], [2, 5_000])).toBe(3)
})

test('frequent reports and new connections of other workers do not confirm for a worker that hangs', () => {
  expect(confirmedAfter([0, 2_000], [1, 2_100], [0, 2_200], [1, 2_300])).toBe(0)
  expect(confirmedAfter([0, 2_000], [1, 2_100], [2, 7_000], [3, 7_100])).toBe(0)
})

test('a report from before a worker has applied the change confirms nothing', () => {
  expect(confirmedAfter([0, 500], [1, 2_000], [2, 2_100])).toBe(0)
})

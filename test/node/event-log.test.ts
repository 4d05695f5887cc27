import { pino } from 'pino'
import { expect, test } from 'vitest'
import { makeStamp, noStamp } from '../../src/crdt/stamp.ts'
import { logMember, logReplicaEvent } from '../../src/node/telemetry/event-log.ts'
import type { ReplicaEvent } from '../../src/replica/ports.ts'

const lines: { readonly level: number; readonly msg: string }[] = []
const logger = pino({ level: 'trace' }, { write: (line: string) => lines.push(JSON.parse(line)) })
const { info, warn, error } = pino.levels.values

function lineOf(log: () => void): (string | number | undefined)[] {
  lines.length = 0
  log()
  return lines.flatMap(({ level, msg }) => [level, msg])
}

test('a dead member is a warning, a new or departed one is not', () => {
  const member = { address: '10.0.0.2:7946', id: '00ff' }
  expect(lineOf(() => logMember(logger, { type: 'down', ...member }))).toEqual([warn, 'member down'])
  expect(lineOf(() => logMember(logger, { type: 'left', ...member }))).toEqual([info, 'member left'])
  expect(lineOf(() => logMember(logger, { type: 'up', ...member }))).toEqual([info, 'member up'])
})

const register = {
  key: 'flag|default|a|definition',
  stamp: makeStamp(1, 0, '00000000000000aa'),
  seen: noStamp,
  value: null,
}

test.each<[event: ReplicaEvent, level: number | undefined, message: string]>([
  [
    { type: 'clock', trusted: false, offsetMs: 900, correction: null },
    error,
    'clock differs from peers, rejecting writes',
  ],
  [{ type: 'clock', trusted: true, offsetMs: 1, correction: null }, info, 'clock agrees with peers'],
  [
    { type: 'clock', trusted: true, offsetMs: 900, correction: { monotonicMs: 0, wallMs: 900, rate: 1 } },
    warn,
    'system clock is wrong, using a better time',
  ],
  [{ type: 'refused', id: 1, reason: 'disk full' }, error, 'failed to store a write'],
  [
    { type: 'incomplete', peer: '10.0.0.2:7946', stamp: register.stamp, resources: ['flag|default|a'] },
    warn,
    'a write waits for the rest of its changes',
  ],
  [{ type: 'forged', keys: ['log|a'] }, error, 'rejected forged audit log entries'],
  [{ type: 'conflict', winner: register, loser: register }, warn, 'concurrent write overwritten'],
  [{ type: 'astray', key: 'a', leadMs: 9e7, count: 1 }, warn, 'merged a write from the future'],
])('%j is logged at the level of the required action', (event, level, message) => {
  expect(lineOf(() => logReplicaEvent(logger, event))).toEqual([level, message])
})

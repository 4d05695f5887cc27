import { expect, test } from 'vitest'
import { parseFlag, parseSegment } from '../../../../src/evaluation/compile/check/parse.ts'
import { ScheduleQueue } from '../../../../src/evaluation/compile/time/schedule-queue.ts'
import { listScheduledInstants } from '../../../../src/evaluation/compile/time/scheduled-instants.ts'

const at = (minute: number) => new Date(Date.UTC(2026, 0, 1, 0, minute)).toISOString()
const ms = (minute: number) => Date.parse(at(minute))
const half = [
  { variation: 'on', weight: 5_000 },
  { variation: 'off', weight: 5_000 },
]
const flagWith = (more: object) => parseFlag('default', { key: 'f', enabled: true, ...more })

test('a definition names the instants of its switches, rollouts and dates in every environment', () => {
  const rollout = { weights: half, schedule: [{ at: at(3), weights: half }] }
  const flag = flagWith({
    switchSchedule: [{ at: at(2), enabled: false }],
    rules: [{ if: { attribute: 'currentTime', op: 'unleash:DATE_AFTER', values: [at(4)] }, serve: { rollout } }],
    environments: { qa: { switchSchedule: [{ at: at(2), enabled: true }], fallthrough: { rollout } } },
  })
  expect(listScheduledInstants(flag)).toEqual([
    { atMs: ms(2), registers: ['switch|default', 'switch|qa'] },
    { atMs: ms(3), registers: ['targeting|default', 'targeting|qa'] },
    { atMs: ms(4) + 1, registers: ['targeting|default'] },
  ])
})

test.each([
  ['>', 6],
  ['<=', 6],
  ['>=', 5],
  ['<', 5],
])('an expression that compares the clock by %s with second 5 changes at second %i', (operator, second) => {
  const clock = { var: '$flagd.timestamp' }
  const mirrored = operator.replace(/[<>]/, (sign) => (sign === '<' ? '>' : '<'))
  for (const jsonLogic of [{ [operator]: [clock, 5] }, { '!': [{ [mirrored]: [5, clock] }] }])
    expect(listScheduledInstants(parseSegment('default', { key: 's', if: { jsonLogic } }))).toEqual([
      { atMs: second * 1_000, registers: ['segment'] },
    ])
})

test('a linear ramp moves in a hundred parts, each 10 s at least', () => {
  const partsOf = (minutes: number) => {
    const schedule = [0, minutes].map((minute) => ({ at: at(minute), weights: half }))
    const rollout = { weights: half, schedule, curve: 'linear' }
    return listScheduledInstants(flagWith({ fallthrough: { rollout } })).filter(
      ({ registers }) => registers.length === 0,
    )
  }
  expect(partsOf(1_000).length).toBe(99)
  expect(partsOf(1).map(({ atMs }) => atMs - ms(0))).toEqual([10_000, 20_000, 30_000, 40_000, 50_000])
})

test('a schedule queue holds what is to come, and has nothing to wait for without schedules', () => {
  const queue = new ScheduleQueue()
  queue.set('plain', flagWith({}), ms(0))
  expect(queue.waitMs(ms(0))).toBeUndefined()
  queue.set('late', flagWith({ switchSchedule: [{ at: at(600), enabled: false }] }), ms(0))
  queue.set('soon', flagWith({ switchSchedule: [1, 2].map((minute) => ({ at: at(minute), enabled: false })) }), ms(0))
  expect(queue.waitMs(ms(0))).toBe(60_000)
  expect(queue.take(ms(1) - 1)).toEqual([])
  expect(queue.take(ms(2)).map(({ name, atMs }) => [name, atMs])).toEqual([
    ['soon', ms(1)],
    ['soon', ms(2)],
  ])
  // The system clock can change in the meantime.
  expect(queue.waitMs(ms(2))).toBe(60_000)
  queue.set('late', undefined, ms(2))
  expect(queue.waitMs(ms(2))).toBeUndefined()
})

test('a schedule queue keeps the later changes of a flag after the first one', () => {
  const queue = new ScheduleQueue()
  queue.set('f', flagWith({ switchSchedule: [1, 2].map((minute) => ({ at: at(minute), enabled: false })) }), ms(0))
  expect(queue.take(ms(1)).map(({ atMs }) => atMs)).toEqual([ms(1)])
  expect(queue.waitMs(ms(1))).toBe(60_000)
  expect(queue.take(ms(2)).map(({ atMs }) => atMs)).toEqual([ms(2)])
})

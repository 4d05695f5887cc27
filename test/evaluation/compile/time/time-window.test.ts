import { expect, test, vi } from 'vitest'
import { parseFlag } from '../../../../src/evaluation/compile/check/parse.ts'
import { explainEvaluation } from '../../../../src/evaluation/compile/explain/explanation.ts'
import { ScheduleQueue } from '../../../../src/evaluation/compile/time/schedule-queue.ts'
import { compileWindow, listWindowChanges } from '../../../../src/evaluation/compile/time/time-window.ts'
import type { TimeWindow } from '../../../../src/evaluation/model/model.ts'
import { rulesetOf } from '../../testbed.ts'

const office: TimeWindow = {
  days: ['mon', 'tue', 'wed', 'thu', 'fri'],
  from: '09:00',
  to: '17:00',
  timeZone: 'Europe/Berlin',
}
const isWithin = (window: TimeWindow, at: string) => compileWindow(window)(Date.parse(at))

test.each([
  ['Friday before daylight saving time', '2027-03-26T07:59:59Z', false],
  ['Friday before daylight saving time', '2027-03-26T08:00:00Z', true],
  ['Sunday', '2027-03-28T10:00:00Z', false],
  ['Monday in daylight saving time', '2027-03-29T06:59:59.999Z', false],
  ['Monday in daylight saving time', '2027-03-29T07:00:00Z', true],
  ['Monday in daylight saving time', '2027-03-29T15:00:00Z', false],
  ['Monday after daylight saving time', '2027-11-01T15:59:59Z', true],
])('office hours in Berlin on a %s at %s: %s', (_day, at, expected) => {
  expect(isWithin(office, at)).toBe(expected)
})

test('a window past midnight belongs to the day on which it begins', () => {
  const night: TimeWindow = { days: ['sat'], from: '22:00', to: '06:00' }
  // 2 January 2027 is a Saturday.
  const hours = ['02T05:00', '02T22:00', '03T05:59', '03T06:00', '03T23:00'].map((at) =>
    isWithin(night, `2027-01-${at}:00Z`),
  )
  expect(hours).toEqual([false, true, true, false, false])
  expect(isWithin({}, '2027-01-01T00:00:00Z')).toBe(true)
  expect(isWithin({ to: '12:00', timeZone: 'Asia/Kolkata' }, '2027-01-01T06:29:00Z')).toBe(true)
  expect(isWithin({ to: '12:00', timeZone: 'Asia/Kolkata' }, '2027-01-01T06:30:00Z')).toBe(false)
})

test('the next changes follow the clocks', () => {
  const changes = listWindowChanges(office, Date.parse('2027-03-26T12:00:00Z')).slice(0, 3)
  expect(changes.map((ms) => new Date(ms).toISOString())).toEqual([
    '2027-03-26T16:00:00.000Z',
    '2027-03-29T07:00:00.000Z',
    '2027-03-29T15:00:00.000Z',
  ])
  expect(listWindowChanges({}, 0)).toEqual([])
})

test.each([
  ['skip', { from: '02:30', to: '04:00' }, '2027-03-27T12:00:00Z', ['28T01:00', '28T02:00']],
  ['repeat', { from: '01:00', to: '02:30' }, '2027-10-30T12:00:00Z', ['30T23:00', '31T00:30', '31T01:00', '31T01:30']],
])('a window changes within an hour that the clocks %s', (_verb, hours, from, expected) => {
  const changes = listWindowChanges({ ...hours, timeZone: 'Europe/Berlin' }, Date.parse(from))
  const found = changes.slice(0, expected.length).map((ms) => new Date(ms).toISOString().slice(8, 16))
  expect(found).toEqual(expected)
})

const flag = {
  key: 'f',
  enabled: true,
  rules: [{ if: { during: office }, serve: { variation: 'on' } }],
  fallthrough: { variation: 'off' },
}

test('a condition matches during its window, and an explanation names it', () => {
  const compiled = rulesetOf([flag]).find('default', 'default', 'f')
  const monday = Date.parse('2027-03-29T07:00:00Z')
  expect([monday - 1, monday].map((ms) => compiled?.evaluate({}, ms).value)).toEqual([false, true])
  expect(compiled).toMatchObject({ changesOnSchedule: true, changesAnytime: true })
  const steps = explainEvaluation(compiled!, {}, monday).steps
  expect(steps).toContainEqual(expect.objectContaining({ op: 'during', expected: office, outcome: true }))
})

test.each([
  [{ timeZone: 'Europe/Atlantis' }, 'rules[0].if.during.timeZone'],
  [{ from: '9:00' }, 'rules[0].if.during.from'],
  [{ days: ['monday'] }, 'rules[0].if.during.days[0]'],
])('the window %j is rejected with the path of the issue', (during, path) => {
  const rejected = () => parseFlag('default', { key: 'f', rules: [{ if: { during }, serve: { variation: 'on' } }] })
  expect(rejected).toThrow(expect.objectContaining({ faults: [expect.objectContaining({ path })] }))
})

test.each([
  ['alone', {}],
  ['with a date after the next weeks', { switchSchedule: [{ at: '2028-01-01T00:00:00Z', enabled: false }] }],
])('the schedule queue reports each change of a window, without end: %s', (_name, more) => {
  const queue = new ScheduleQueue()
  let nowMs = Date.parse('2027-03-26T12:00:00Z')
  queue.set('f', parseFlag('default', { ...flag, ...more }), nowMs)
  const found: string[] = []
  while (found.length < 25) {
    nowMs += queue.waitMs(nowMs) ?? Number.NaN
    found.push(...queue.take(nowMs).map(({ atMs }) => new Date(atMs).toISOString()))
  }
  expect(found.slice(0, 2)).toEqual(['2027-03-26T16:00:00.000Z', '2027-03-29T07:00:00.000Z'])
  expect(found[24]).toBe('2027-04-13T15:00:00.000Z')
})

test('the schedule queue keeps a weekly window whose hour the clocks skip once', () => {
  const during: TimeWindow = { days: ['sun'], from: '02:00', to: '03:00', timeZone: 'Europe/Berlin' }
  const queue = new ScheduleQueue()
  const endMs = Date.parse('2027-03-21T02:00:00Z')
  queue.set('f', parseFlag('default', { ...flag, rules: [{ if: { during }, serve: { variation: 'on' } }] }), endMs - 1)
  expect(queue.take(endMs)).toHaveLength(1)
  const nextMs = Date.parse('2027-04-04T00:00:00Z')
  expect([queue.take(nextMs - 1), queue.take(nextMs)]).toMatchObject([[], [{ atMs: nextMs }]])
})

test('flags with the same window find its changes once', () => {
  const format = vi.spyOn(Intl.DateTimeFormat.prototype, 'formatToParts')
  const window: TimeWindow = { ...office, from: '09:01' }
  const startMs = Date.parse('2027-03-26T12:00:00Z')
  const first = listWindowChanges(window, startMs)
  const calls = format.mock.calls.length
  expect(calls).toBeGreaterThan(0)
  expect(listWindowChanges({ ...window }, startMs + 1)).toEqual(first)
  expect(format).toHaveBeenCalledTimes(calls)
  expect(listWindowChanges(window, first[0] as number)[0]).toBe(first[1])
  expect(listWindowChanges(window, startMs)).toEqual(first)
  format.mockRestore()
})

import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { isObject } from '../../../src/base/is-object.ts'
import { readAlert } from '../../../src/features/alerts/alert-message.ts'
import { type JsonPath, JsonScanner } from '../../../src/features/alerts/json-scanner.ts'
import * as cloudwatch from '../../conformance/contracts/cloudwatch.ts'
import * as datadog from '../../conformance/contracts/datadog.ts'
import * as grafana from '../../conformance/contracts/grafana.ts'
import * as pagerduty from '../../conformance/contracts/pagerduty.ts'
import * as prometheus from '../../conformance/contracts/prometheus.ts'
import * as sentry from '../../conformance/contracts/sentry.ts'
import { inputCount } from '../../support/input-count.ts'

const read = (message: object | string) =>
  readAlert([Buffer.from(typeof message === 'string' ? message : JSON.stringify(message))])

describe.each(Object.entries({ cloudwatch, datadog, grafana, pagerduty, prometheus, sentry }))('%s', (_, contract) => {
  const { problems, others, tests = {} } = contract.alerts
  test.each(Object.entries(problems))('%s is a problem', async (_, message) => {
    expect(await read(message)).toMatchObject({ calm: undefined })
  })
  test.each(Object.entries(others))('%s is no problem', async (_, message) => {
    expect(await read(message)).toMatchObject({ calm: expect.any(String), isTest: false })
  })
  test('further data at any level does not change the decision', async () => {
    const states = fc.constantFrom('ok', 'pending', 'firing', '[Recovered] [TEST] a')
    const extra = fc.dictionary(fc.constantFrom('status', 'state', 'title', 'event_type', 'action'), states)
    const messages = Object.values({ ...problems, ...others, ...tests }).filter((one) => typeof one === 'object')
    await fc.assert(
      fc.asyncProperty(fc.constantFrom(...messages), extra, async (message, custom) => {
        const extended = JSON.parse(JSON.stringify(message), (_, value) =>
          isObject(value) ? { custom, ...value } : value,
        )
        expect((await read(extended)).calm).toBe((await read(message)).calm)
      }),
    )
  })
  test.each(Object.entries(tests))('%s is a test', async (_, message) => {
    expect(await read(message)).toMatchObject({ calm: expect.any(String), isTest: true })
  })
})

test.each([
  { incident: { state: 'open', summary: '[Success] rate of payments is low' } },
  { status: 'firing', title: '[UP] Errors' },
  { alerts: [{ status: 'resolved' }, { status: 'firing' }] },
  { event_type: 'deploy.failed', service: { status: 'ok' } },
  { action: 'created', data: { issue: { status: 'unresolved' } } },
  '[Recovered] in a plain text',
  '{"status": "fir',
  '',
])('%j is a problem', async (message) => {
  expect((await read(message)).calm).toBeUndefined()
})

test.each([
  { incident: { state: 'closed' }, policy: { status: 'enabled' } },
  { status: 503, check: { state: 'resolved' } },
  [{ status: 'resolved' }, { status: 'ok' }],
  'state=ok&title=Errors',
])('%j is no problem', async (message) => {
  expect((await read(message)).calm).toBeDefined()
})

test('a message of PowerShell is read as UTF-16', async () => {
  for (const mark of ['', '\ufeff'])
    expect((await readAlert([Buffer.from(`${mark}{"status":"resolved"}`, 'utf16le')])).calm).toBe('resolved')
})

test('the scanner reports the values of any document, wherever its parts end', () => {
  const depthMax = 3
  function valuesOf(value: unknown, path: JsonPath): unknown[] {
    if (value === null || path.length > depthMax) return []
    if (typeof value !== 'object') return [[path, String(value)]]
    const isList = Array.isArray(value)
    return Object.entries(value).flatMap(([name, item]) => valuesOf(item, [...path, isList ? Number(name) : name]))
  }
  const documents = fc.array(fc.jsonValue({ stringUnit: fc.constantFrom(...'a"\\\n{}[],: é\u0001') }))
  fc.assert(
    fc.property(documents, fc.integer({ min: 1, max: 9 }), fc.nat(2), (document, size, indent) => {
      const text = JSON.stringify(document, undefined, indent)
      const found: unknown[] = []
      const scanner = new JsonScanner({ depthMax, charactersMax: 1_000 }, (path, value) =>
        found.push([[...path], value]),
      )
      for (let at = 0; at < text.length; at += size) scanner.feed(text.slice(at, at + size))
      expect(found).toEqual(valuesOf(JSON.parse(text), []))
    }),
    { numRuns: inputCount(300) },
  )
})

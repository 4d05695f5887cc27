import { expect, test } from 'vitest'
import {
  isLogKey,
  loggedResource,
  logRegisterKey,
  parseLogKey,
  parseRegisterKey,
  partName,
  resourceKey,
  toRegisterKey,
} from '../../src/base/register-keys.ts'

test('each key is parsed to its original parts, and only by its own parser', () => {
  const flag = { kind: 'flag', namespace: 'ns', key: 'a/b', part: 'switch', environment: 'qa' } as const
  const flagKey = toRegisterKey(resourceKey('flag', 'ns', 'a/b'), 'switch|qa')
  const segmentKey = resourceKey('segment', 'ns', 's')
  const apiKey = 'apikey|00ff'
  const logKey = logRegisterKey(loggedResource('ns', 'flag', 'a/b'), '1f')
  expect(parseRegisterKey(flagKey)).toEqual(flag)
  expect(parseRegisterKey('flag|ns|a/b|definition')).toMatchObject({ part: 'definition' })
  expect([flagKey, segmentKey, toRegisterKey(segmentKey, '')].map(partName)).toEqual(['switch|qa', '', ''])
  expect(parseRegisterKey(segmentKey)).toEqual({ kind: 'segment', namespace: 'ns', key: 's' })
  expect([logKey, apiKey, flagKey, segmentKey].map(isLogKey)).toEqual([true, false, false, false])
  expect(parseLogKey(logKey)).toEqual({
    resource: 'ns|flag|a/b',
    namespace: 'ns',
    kind: 'flag',
    key: 'a/b',
    id: '1f',
  })
})

test.each([
  '',
  'flag|a|b',
  'flag|a|b|other',
  'flag|a|b|switch',
  'flag|a|b|definition|x',
  'flag||b|definition',
  'segment|a|b|c',
  'log|a|flag|b|c',
  'flag|a|b|switch|e|x',
])('%j is the key of no flag or segment', (key) => {
  expect(parseRegisterKey(key)).toBeUndefined()
})

import { expect, test } from 'vitest'
import type { Confinement } from '../../../src/base/confinement.ts'
import type { LogEntry } from '../../../src/catalog/audit-log/log-entry.ts'
import { type KeyHolder, type Level, Permissions } from '../../../src/catalog/audit-log/permissions.ts'

const viewOf = (holder: Partial<KeyHolder> = {}) => new Permissions({ role: 'read', ...holder })

test.each<[name: string, holder: Partial<KeyHolder>, highest: Level, userIds: boolean]>([
  ['a server key', { role: 'evaluate' }, 'definitions', true],
  ['a browser key', { role: 'evaluate', browser: true }, 'rules', false],
  ['a stream token', { role: 'admin', byToken: true }, 'changes', false],
  ['the stream token of a browser key', { role: 'evaluate', browser: true, byToken: true }, 'changes', false],
])('%s sees what its level includes', (_name, holder, highest, userIds) => {
  const levels: Level[] = ['nothing', 'changes', 'values', 'rules', 'definitions']
  const permissions = viewOf(holder)
  expect(levels.filter((level) => permissions.sees(level)).at(-1)).toBe(highest)
  expect(permissions.userIds).toBe(userIds)
})

test('a flag has no settings of environments that the key does not see, and does not name their last author', () => {
  const flag = { key: 'f', updatedBy: 'carol', environments: { qa: 1, prod: 2 } }
  expect(viewOf({ environments: ['qa'] }).flag(flag)).toEqual({ key: 'f', environments: { qa: 1 } })
  // Otherwise, the author would show that there is no other environment.
  expect(viewOf({ environments: ['qa', 'prod'] }).flag(flag)).toEqual({ key: 'f', environments: { qa: 1, prod: 2 } })
  expect(viewOf().flag(flag)).toBe(flag)
  const plain = { key: 'g' }
  expect(viewOf({ environments: ['qa'] }).flag(plain)).toEqual(plain)
})

test('a list covers the namespace of the request, or all that the key sees', () => {
  const permissions = viewOf({ namespaces: ['a', 'b'] })
  expect([permissions.namespacesAsked('a'), permissions.namespacesAsked(undefined)]).toEqual([['a'], ['a', 'b']])
  expect(viewOf().namespacesAsked(undefined)).toBeUndefined()
})

test('a request for a hidden environment is rejected', () => {
  viewOf().checkEnvironments(['prod'])
  const permissions = viewOf({ environments: ['qa', 'dev'] })
  permissions.checkEnvironments(['dev', 'qa'])
  expect(() => permissions.checkEnvironments(['qa', 'prod'])).toThrow(
    'The key is restricted to the environment qa, dev, but the request is for prod.',
  )
})

test.each<[inner: Confinement, outer: Confinement, covered: boolean]>([
  [{}, {}, true],
  [{ namespaces: ['a'] }, {}, true],
  [{}, { namespaces: ['a'] }, false],
  [{}, { environments: ['a'] }, false],
  [{ namespaces: ['a'] }, { namespaces: ['a', 'b'] }, true],
  [{ namespaces: ['a', 'b'] }, { namespaces: ['a'] }, false],
  [{ environments: ['a', 'b'] }, { environments: ['b'] }, false],
  [{ namespaces: ['a'] }, { namespaces: ['a'], environments: ['b'] }, false],
])('whether %j is covered by %j: %s', (inner, outer, covered) => {
  expect(viewOf(outer).covers(inner)).toBe(covered)
})

test.each<[about: string, entry: Partial<LogEntry>, definition: object | null, seen: boolean]>([
  ['its environment', { registers: ['switch|qa'] }, null, true],
  ['another environment', { registers: ['switch|prod', 'targeting|prod'] }, null, false],
  ['its environment and another one', { registers: ['switch|prod', 'switch|qa'] }, null, true],
  ['settings of all environments', { registers: ['definition'] }, null, true],
  ['the top level, which its environment inherits', { registers: ['targeting|default'] }, null, true],
  ['a segment', { kind: 'segment', registers: ['segment'] }, null, true],
  ['a key for its environment', { kind: 'key', namespace: '' }, { environments: ['qa'] }, true],
  ['a key for all environments', { kind: 'key', namespace: '' }, {}, false],
  ['a key that nobody remembers', { kind: 'key', namespace: '' }, null, false],
  ['a webhook', { kind: 'hook', namespace: '' }, { url: 'https://chat.example/SECRET' }, false],
])('a key for one environment sees changes of %s: %#', (_about, entry, definition, seen) => {
  const whole = { namespace: 'default', kind: 'flag', registers: [], ...entry } as Partial<LogEntry> as LogEntry
  expect(viewOf({ environments: ['qa'] }).seesEntry(whole, () => definition)).toBe(seen)
  expect(viewOf().seesEntry(whole, () => definition)).toBe(true)
})

test('only a key that can list webhooks reads their URLs', () => {
  const hook = { url: 'https://user:password@chat.example:8443/services/SECRET?token=x', events: [] }
  expect(viewOf({ role: 'admin' }).hook(hook)).toBe(hook)
  for (const holder of [{}, { role: 'write' }, { role: 'admin', namespaces: ['a'] }] as const)
    expect(viewOf(holder).hook(hook)).toEqual({ url: 'https://chat.example:8443', events: [] })
})

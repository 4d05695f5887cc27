// @module-tag heavy

import { expect, test } from 'vitest'
import { createTestMesh, type TestNode } from '../../catalog/testbed.ts'
import { createTestbed } from '../../http/testbed.ts'
import { rulesetOf } from '../testbed.ts'

const ns = 'default'
const inSegment = [{ if: { segment: 's' }, serve: { variation: 'on' } }]

test('the search for errors compiles no environment', () => {
  const environments = { production: { enabled: true, rules: [] }, qa: { enabled: true } }
  const ruleset = rulesetOf(
    Array.from({ length: 401 }, (_, i) => ({ key: `f${i}`, environments })),
    [],
  )
  expect([...ruleset.findInvalid()]).toHaveLength(401)
  expect(ruleset.size().faults).toBe(0)
  for (const environment of Object.keys(environments)) {
    expect([...(ruleset.compileEnvironment(ns, environment) ?? [])]).toHaveLength(401)
    expect(ruleset.compileEnvironment(ns, environment)).toBeUndefined()
  }
})

test('the search for errors checks only what a change affects, and finds errors of single environments', async () => {
  const mesh = createTestMesh(2)
  const [a, b] = mesh.nodes as [TestNode, TestNode]
  const { ruleset } = a.catalog
  await a.catalog.segments.create(ns, { key: 's' }, a)
  for (const key of ['user', 'other', 'third']) await a.catalog.flags.create(ns, { key }, a)
  await mesh.converged()
  expect(ruleset.size().faults).toBe(0)
  mesh.cut()
  await a.catalog.segments.remove(ns, 's', a)
  await b.catalog.flags.patch(ns, 'user', { environments: { qa: { rules: inSegment } } }, b)
  mesh.heal()
  await mesh.converged()
  expect([...ruleset.invalidFlags(ns)]).toEqual(['user'])
  await a.catalog.segments.create(ns, { key: 's' }, a)
  // One step for the segment, and one for its flag.
  expect([...ruleset.findInvalid()]).toHaveLength(2)
  expect(ruleset.size().faults).toBe(0)
})

test('environments with equal settings share their compiled rules, and all follow a change of a segment', async () => {
  const { send, catalog } = await createTestbed()
  const environments = { qa: { enabled: true }, demo: { enabled: true }, off: { enabled: false } }
  await send('POST', '/import', {
    segments: [{ key: 's', included: ['ann'] }],
    flags: [{ key: 'f', rules: inSegment, fallthrough: { variation: 'off' }, environments }],
  })
  const flags = () => ['qa', 'demo', 'off'].map((environment) => catalog.ruleset.find(ns, environment, 'f')!)
  const values = () => flags().map((flag) => flag.evaluate({ targetingKey: 'ann' }, 0).value)
  expect(flags().map(({ environment }) => environment)).toEqual(['qa', 'demo', 'off'])
  expect(flags()[0]?.decisionTable?.rules[0]).toBe(flags()[1]?.decisionTable?.rules[0] ?? 'a rule')
  expect(values()).toEqual([true, true, false])
  await send('PATCH', '/segments/s', { included: ['bob'] })
  expect(values()).toEqual([false, false, false])
})

test('an event compiles only the flags that can have an experiment', async () => {
  const { send, catalog } = await createTestbed()
  const flags = Array.from({ length: 450 }, (_, i) => ({ key: `f-${i}`, environments: { qa: { enabled: true } } }))
  await send('POST', '/import', { flags })
  const events = [{ event: 'order', context: { targetingKey: 'ann' } }]
  expect((await send('POST', '/track?environment=qa', { events })).json).toMatchObject({ unknownEvent: 1 })
  expect(catalog.ruleset.compileEnvironment(ns, 'qa')).toBeDefined()
})

test('clients of OFREP download all flags again only after a change of their environment', async () => {
  const { send } = await createTestbed()
  await send('POST', '/import', { segments: [{ key: 's' }], flags: [{ key: 'f', rules: inSegment }] })
  const path = '/ofrep/v1/evaluate/flags?environment=production'
  let etag = ''
  const statusAfter = async (...change: Parameters<typeof send>) => {
    await send(...change)
    const { status, headers } = await send('POST', path, {}, { 'if-none-match': etag })
    etag = String(headers.etag)
    return status
  }
  expect(await statusAfter('PATCH', '/flags/f', { enabled: true })).toBe(200)
  expect(await statusAfter('POST', '/flags?namespace=other', { key: 'f' })).toBe(304)
  expect(await statusAfter('POST', '/keys', { name: 'shop', role: 'evaluate' })).toBe(304)
  expect(await statusAfter('PUT', '/environments/pr-1?inherit=true')).toBe(304)
  expect(await statusAfter('PUT', '/environments/staging')).toBe(304)
  expect(await statusAfter('PATCH', '/flags/f?environment=staging', { enabled: true, rules: [] })).toBe(304)
  expect(await statusAfter('PATCH', '/flags/f?environment=staging', { enabled: false })).toBe(304)
  expect(await statusAfter('DELETE', '/environments/staging')).toBe(304)
  expect(await statusAfter('PUT', '/environments/production')).toBe(200)
  expect(await statusAfter('PATCH', '/flags/f?environment=production', { enabled: true })).toBe(200)
  expect(await statusAfter('PATCH', '/flags/f', { variations: { on: true, off: false, spare: true } })).toBe(200)
  expect(await statusAfter('PATCH', '/flags/f', { fallthrough: { variation: 'off' } })).toBe(200)
  expect(await statusAfter('PATCH', '/segments/s', { included: ['ann'] })).toBe(200)
  expect(await statusAfter('DELETE', '/environments/production')).toBe(200)
  expect(await statusAfter('DELETE', '/flags/f')).toBe(200)
})

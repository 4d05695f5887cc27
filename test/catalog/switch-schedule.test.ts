import { expect, test } from 'vitest'
import { explainEvaluation } from '../../src/evaluation/compile/explain/explanation.ts'
import { createTestbed } from '../http/testbed.ts'
import { createMemoryCatalog } from '../support/in-memory/catalog.ts'
import { writeAs } from '../support/write-as.ts'

const at = (hour: number) => Date.UTC(2027, 0, 1, hour)
const step = (hour: number, enabled: boolean) => ({ at: new Date(at(hour)).toISOString(), enabled })
const options = writeAs({ id: 'anonymous', name: 'anonymous', from: '127.0.0.1' })
const sale = { key: 'sale', enabled: false, switchSchedule: [step(8, true), step(20, false)] }

test('a switch follows its schedule by the clock; nothing has to fire', async () => {
  const { catalog } = createMemoryCatalog()
  await catalog.flags.create('default', sale, options)
  const flag = catalog.ruleset.find('default', 'default', 'sale')!
  const responses = [7, 8, 19, 20].map((hour) => flag.evaluate({}, at(hour)))
  expect(responses.map(({ value }) => value)).toEqual([false, true, true, false])
  expect(responses.map(({ reason }) => reason)).toEqual(['DISABLED', 'STATIC', 'STATIC', 'DISABLED'])
  expect(flag).toMatchObject({ constant: false, changesOnSchedule: true })
  expect(explainEvaluation(flag, {}, at(9)).steps[0]).toMatchObject({ kind: 'switch', outcome: true })
})

test('an environment inherits a switch whole, or has its own', async () => {
  const { catalog } = createMemoryCatalog()
  const environments = { inherits: {}, stays: { enabled: false }, later: { switchSchedule: [step(12, true)] } }
  await catalog.flags.create('default', { ...sale, environments }, options)
  const on = (environment: string) =>
    [9, 13].map((hour) => catalog.ruleset.find('default', environment, 'sale')!.evaluate({}, at(hour)).value)
  expect({ inherits: on('inherits'), stays: on('stays'), later: on('later') }).toEqual({
    inherits: [true, true],
    stays: [false, false],
    later: [false, true],
  })
})

test('a schedule does not undo a manual switch-off, and other changes do not affect it', async () => {
  const { send } = await createTestbed()
  const past = [{ at: '2020-01-01T00:00:00Z', enabled: true }]
  const environments = { qa: { enabled: false, switchSchedule: past } }
  await send('POST', '/flags', { ...sale, switchSchedule: past, environments })
  const isOn = async (environment = 'default') =>
    (await send('GET', `/flags/sale/evaluate?environment=${environment}`)).json as { enabled: boolean }
  await send('PATCH', '/flags/sale', { description: 'Winter' })
  expect(await isOn()).toMatchObject({ enabled: true })
  await send('PATCH', '/flags/sale', { enabled: false })
  expect([await isOn(), await isOn('qa')]).toMatchObject([{ enabled: false }, { enabled: true }])
  await send('PATCH', '/flags/sale?environment=qa', { enabled: false })
  expect(await isOn('qa')).toMatchObject({ enabled: false })
  expect((await send('GET', '/flags/sale')).text).not.toContain('switchSchedule')
})

test.each([
  ['steps that go back', [step(8, true), step(7, false)], 'switchSchedule[1].at'],
  ['a day that does not exist', [{ at: '2027-02-30T00:00:00Z', enabled: true }], 'switchSchedule[0].at'],
])('%s are rejected', async (_, switchSchedule, path) => {
  const { send } = await createTestbed()
  expect((await send('POST', '/flags', { key: 'sale', switchSchedule })).json).toMatchObject({ errors: [{ path }] })
})

import { isDeepStrictEqual } from 'node:util'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { type Company, companyWithInit } from '../support/generators/companies.ts'
import { requests, rulesetRequests } from '../support/generators/requests.ts'
import { describeStep, type Request, type Step } from '../support/generators/steps.ts'
import { inputCount } from '../support/input-count.ts'
import { createRace } from './race.ts'

async function checkRace(company: Company, first: readonly Step[], second: readonly Step[]): Promise<void> {
  const race = await createRace(company, first, second)
  const { ruleset } = race.world.bed.catalog
  const { turnsOff, namespace = 'default', environment = 'default', flags = [] } = race.second.effect ?? {}
  const isOn = (key: string) =>
    ruleset.find(namespace, environment, race.world.bed.catalog.currentKey(namespace, key))?.isOn(Date.now())
  try {
    const serial = await race.serialResults()
    let pause = 0
    for await (const result of race.overlappingResults()) {
      const context = [`pause ${pause++}`, ...[...first, ...second].map(describeStep)].join('\n')
      const closest = serial.find(({ responses }) => isDeepStrictEqual(responses, result.responses)) ?? serial[0]
      if (!serial.some((expected) => isDeepStrictEqual(expected, result))) expect(result, context).toEqual(closest)
      if (turnsOff && result.responses[1]?.isDone) expect(flags.filter(isOn), context).toEqual([])
    }
  } finally {
    await race.world.close()
  }
}

/** Writes in different namespaces hardly interact. */
const inOneNamespace = (steps: readonly Step[]) => steps.every(({ effect }) => (effect?.namespace ?? 'shop') === 'shop')
/** Testing a webhook stores nothing, and waits for the network. */
const { 'POST /hooks/{id}/test': _, ...writes } = requests
const anyWrite = fc.oneof(...Object.values(writes), ...Object.values(rulesetRequests)).filter(inOneNamespace)
const switchOff = anyWrite.filter((steps) => steps.at(-1)?.effect?.turnsOff === true)

test.each([
  ['another write', anyWrite],
  ['a switch-off', switchOff],
])('%s at any pause of a write gives the result of a serial order', async (_name, second) => {
  const property = fc.asyncProperty(companyWithInit, anyWrite, second, checkRace)
  await fc.assert(property, { numRuns: inputCount(40), unbiased: true, endOnFailure: true })
})

function send(line: string, body?: object, more?: Partial<Request>): Request {
  const [method, path] = line.split(' ') as [Request['method'], string]
  return { caller: 'owner', method, path, body, ...more }
}

const pay = { key: 'pay', enabled: true, environments: { qa: { enabled: true } } }
const importPay = send('POST /import?turnOn=true', { flags: [{ ...pay, rolloutPercentage: 50 }, { key: 'other' }] })
const offIn = (environment: string, query = `environment=${environment}`) =>
  send(`PATCH /flags/pay?${query}`, { enabled: false }, { effect: { turnsOff: true, environment, flags: ['pay'] } })
const createKey = send('POST /keys', { name: 'twice', role: 'read', secret: 'given-for-this-test-7f3a9c1e5b2d8046' })

test.each([
  ['a switch-off during an import', importPay, offIn('qa')],
  [
    'a switch-off with a percentage during an import',
    importPay,
    { ...offIn('qa'), body: { enabled: false, rolloutPercentage: 0 } },
  ],
  ['a freeze during an import', importPay, send('PUT /freezes/qa', { until: '2099-01-01T00:00:00Z' })],
  [
    'a switch-off during init',
    send('POST /init', { environments: ['staging', 'production'] }),
    offIn('production', ''),
  ],
  ['a switch-off during a rename', send('POST /flags/pay/rename', { to: 'wallet' }), offIn('qa')],
  ['a switch-off during the deletion of its environment', send('DELETE /environments/qa'), offIn('qa')],
  ['a second key with the same secret', createKey, createKey],
])('%s gives the result of a serial order', (_name, first, second) =>
  checkRace([send('POST /flags', pay), send('PUT /environments/qa')], [first], [second]),
)

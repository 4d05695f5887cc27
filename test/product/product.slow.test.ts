import fc from 'fast-check'
import { expect, test } from 'vitest'
import { companyWithInit } from '../support/generators/companies.ts'
import { randomSeed } from '../support/random-seed.ts'
import { command, type Recorder } from './commands.ts'
import { createWorld } from './world.ts'

/** With a duration, the test runs until its end. Otherwise, it runs a fixed number of companies. See README.md. */
const minutes = Number(process.env.FLAGS_PRODUCT_MINUTES ?? 0)
/** Lists each kind of violation once, instead of shrinking the first one. */
const isSurvey = process.env.FLAGS_PRODUCT_SURVEY !== undefined
const companies = 12
const commandsMax = 50
/** Examples that a survey prints for each kind of violation. */
const examplesMax = 3

test('generated steps keep all promises of the product in generated companies', async () => {
  const counts = new Map<string, { done: number; rejected: number }>()
  const violations = new Map<string, number>()
  /** The steps in the current company. */
  let trail: string[] = []
  let seed = randomSeed
  const recorder: Recorder = {
    record(generator, step, isDone) {
      counts.getOrInsert(generator, { done: 0, rejected: 0 })[isDone ? 'done' : 'rejected']++
      trail.push(`${isDone ? 'done' : 'rejected'} ${step.slice(0, 500)}`)
    },
    report(violation) {
      if (!isSurvey) throw new Error(`${trail.at(-1)}\n${violation}`)
      const [kind = ''] = violation.split(': ', 1)
      const count = (violations.get(kind) ?? 0) + 1
      violations.set(kind, count)
      if (count <= examplesMax) console.log([`## ${violation.slice(0, 2_000)}`, `seed ${seed}`, ...trail].join('\n  '))
    },
  }
  const startedMs = performance.now()
  const elapsedMs = () => performance.now() - startedMs
  const commands = fc.commands([command], { maxCommands: commandsMax, size: 'max' })
  const property = fc.asyncProperty(fc.noBias(companyWithInit), commands, async (requests, generated) => {
    trail = []
    const world = await createWorld()
    try {
      const rejected = (await world.driver.setUp(requests)).filter(({ isDone }) => !isDone)
      expect(rejected.map(({ out }) => out)).toEqual([])
      world.past.push(world.observe())
      await fc.asyncModelRun(() => ({ model: recorder, real: world }), generated)
    } finally {
      await world.close()
    }
  })

  const sum = (name: 'done' | 'rejected') => [...counts.values()].reduce((total, count) => total + count[name], 0)
  do {
    await fc.assert(property, { numRuns: companies, seed, unbiased: true })
    const steps = `${sum('done') + sum('rejected')} steps, ${sum('rejected')} of them rejected`
    console.log(`${steps}, after ${Math.round(elapsedMs() / 1_000)} s and the seed ${seed++}`)
  } while (elapsedMs() < minutes * 60_000)

  if (isSurvey)
    console.log([...counts].map(([name, { done, rejected }]) => `${name} ${done}/${done + rejected}`).join(', '))
  expect(Object.fromEntries(violations)).toEqual({})
  // Steps that the node rejects would keep all promises too.
  expect(sum('done')).toBeGreaterThan(sum('rejected'))
})

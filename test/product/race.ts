import { setImmediate as nextTick } from 'node:timers/promises'
import { catchUpMsMax } from '../../src/base/limits.ts'
import type { Company } from '../support/generators/companies.ts'
import type { Outcome } from '../support/generators/driver.ts'
import { namespaces } from '../support/generators/names.ts'
import { unprotect } from '../support/generators/requests.ts'
import type { Request, Step } from '../support/generators/steps.ts'
import { createWorld, type World } from './world.ts'

/** The responses and the final state of one run, without the ids and stamps that differ between runs. */
export interface RaceResult {
  readonly responses: readonly { readonly status: number; readonly isDone: boolean }[]
  readonly state: unknown
}

/** Runs two writes in different orders, each time from the same state. */
export interface Race {
  readonly world: World
  readonly second: Request
  serialResults(): Promise<readonly RaceResult[]>
  /** Starts the second write at each pause of the first. */
  overlappingResults(): AsyncIterable<RaceResult>
}

const lists = ['export', 'keys', 'grants', 'hooks', 'protections', 'freezes', 'proposals', 'key-patterns']
const listsOfNamespace = ['environments', 'stops']

/** Each list of steps ends with its write. The steps before it, such as creating a proposal, prepare the state. */
export async function createRace(company: Company, ...steps: [readonly Step[], readonly Step[]]): Promise<Race> {
  let beforeHandler: (() => Promise<unknown>) | undefined
  const world = await createWorld({
    instrument: async (app) => void app.addHook('preHandler', async () => void (await beforeHandler?.())),
  })
  const { driver, bed } = world
  await driver.setUp(company)
  const first = await prepare(world, steps[0])
  const second = await prepare(world, steps[1])
  const records = [...bed.replica.records()]

  async function fromStart(run: () => Promise<readonly Outcome[]>): Promise<RaceResult> {
    bed.catalog.onForgotten(bed.replica.forgetAll())
    bed.replica.receive(records)
    await bed.catalog.activation()
    return resultOf(world, await run())
  }

  /** The first write has already arrived while the second runs, so it cannot end that one's stop. */
  async function overtaken(): Promise<readonly Outcome[]> {
    let overtaking: Promise<Outcome> | undefined
    const overtake = () => {
      beforeHandler = undefined
      overtaking ??= driver.run(second)
      return overtaking
    }
    beforeHandler = overtake
    return [await driver.run(first), await overtake()]
  }

  return {
    world,
    second,
    serialResults: async () => [
      await fromStart(async () => [await driver.run(first), await driver.run(second)]),
      await fromStart(overtaken),
      await fromStart(async () => [await driver.run(second), await driver.run(first)].reverse()),
    ],
    async *overlappingResults() {
      for (let pauses = 0, overlaps = true; overlaps; pauses++) {
        yield fromStart(async () => {
          using _ = pauseEverywhere(world)
          let isRunning = true
          const running = driver.run(first).finally(() => {
            isRunning = false
          })
          for (let pause = 0; pause < pauses; pause++) await nextTick()
          overlaps = isRunning
          return await Promise.all([running, driver.run(second)])
        })
      }
    },
  }
}

async function prepare({ driver, wait }: World, steps: readonly Step[]): Promise<Request> {
  const own = steps.filter((step) => step !== unprotect)
  for (const step of own.slice(0, -1)) await driver.run(await driver.resolve(step))
  wait(1_000)
  return driver.resolve(own.at(-1) as Request)
}

/** Makes every step of long work take a tick of the event loop, and the disk two. */
function pauseEverywhere({ bed: { replica } }: World): Disposable {
  let nowMs = performance.now()
  performance.now = () => {
    nowMs += catchUpMsMax + 1
    return nowMs
  }
  replica.delayWrites((finish) => setImmediate(() => setImmediate(finish)))
  return {
    [Symbol.dispose]() {
      Reflect.deleteProperty(performance, 'now')
      replica.delayWrites(queueMicrotask)
    },
  }
}

async function resultOf(world: World, outcomes: readonly Outcome[]): Promise<RaceResult> {
  const state: Record<string, unknown> = {}
  const paths = [...lists, ...namespaces.flatMap((name) => listsOfNamespace.map((list) => `${list}?namespace=${name}`))]
  for (const path of paths) state[path] = (await world.send(`GET /${path}`)).json
  const responses = outcomes.map(({ status, isDone, json }) => ({ status, isDone, json }))
  // Warnings are advice about the current state, which a route gives after its write has left the queue.
  const varying = ['warnings', 'detail', 'secret', 'lastUsedAt']
  const text = JSON.stringify({ responses, state }, (name, value) => (varying.includes(name) ? undefined : value))
  return JSON.parse(text.replaceAll(/[0-9a-f]{16,}/g, 'ID'), (name, value) =>
    // The clock stands still, so these lists are ordered by random ids.
    ['stops', ...lists].includes(name) && Array.isArray(value)
      ? value.map((item) => JSON.stringify(item)).sort()
      : value,
  )
}

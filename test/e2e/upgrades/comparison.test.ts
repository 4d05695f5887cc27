import { expect, test } from 'vitest'
import { builtServer } from '../../support/cluster/built-server.ts'
import { heavy } from '../../support/heavy.ts'
import { comparePrograms } from './comparison/compare-programs.ts'
import { comparableTasks, isCorrected } from './comparison/corrections.ts'
import { drawTasks, generators } from './comparison/tasks.ts'
import { buildRelease, recentReleases } from './earlier-programs.ts'

const seed = Number(process.env.FUZZ_SEED ?? 1)

const advice =
  'Restore the earlier result. If that result was wrong, add it to test/e2e/upgrades/comparison/corrections.ts.'

test.each(recentReleases)(
  'generated commands and requests have the same results as with %s',
  { timeout: 30 * 60_000 },
  async (release) => {
    const { company, tasks } = drawTasks(generators, seed)
    const { differences, done } = await comparePrograms(
      [buildRelease(release), builtServer],
      company,
      comparableTasks(release, tasks),
    )
    expect(
      differences.filter((one) => !isCorrected(release, one)),
      advice,
    ).toEqual([])
    expect(done).toBeGreaterThan(tasks.length / 4)
  },
)

/** Returns the steps of a generator that match a pattern, and that the owner runs. */
function ofOwner(name: string, pattern: RegExp) {
  const all = generators[name] as (typeof generators)[string]
  return all.filter((steps) => steps.every((step) => step.caller === 'owner' && pattern.test(JSON.stringify(step))))
}

test('the comparison finds the commands of 1b8a737 that 8042f97 has broken', heavy, async () => {
  const { company, tasks } = drawTasks(
    {
      environment: ofOwner('environment', /"shop"/),
      off: ofOwner('off', /"off","cart","-e".*"shop"/),
      create: ofOwner('create', /"wallet","--on".*"shop"/),
      login: ofOwner('login', /login/),
    },
    1,
  )
  const pair = [buildRelease('1b8a737'), buildRelease('8042f97')] as const
  const { differences } = await comparePrograms(pair, company, tasks)
  const found = differences.map(({ step, change }) => `${step}: ${change}`)
  for (const broken of [
    /\["environment",.*: (status was 1|output)/,
    /\["off",.*profile\): (status was 0|evaluations)/,
    /\["(create|on)",.*terminal.*: status was 0 and is waiting/,
    /\["login",.*: status was 0 and is the end of the script/,
  ])
    expect(found).toContainEqual(expect.stringMatching(broken))
})

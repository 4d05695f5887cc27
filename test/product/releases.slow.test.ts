import { join } from 'node:path'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Flag } from '../../src/evaluation/model/model.ts'
import { resolveDefaultResult } from '../../src/evaluation/model/served.ts'
import { randomSeed } from '../support/random-seed.ts'
import { createWorld } from './world.ts'

const steps = [5, 10, 25, 50, 75, 100]
const everyMinutes = 60

/** The commands before and after a period in which the release is not served. */
const interruptions: readonly (readonly [before: string, after: string])[] = [
  ['off pay ENV', 'on pay ENV'],
  ['off pay ENV', 'off pay ENV; set pay owner=ada; on pay ENV'],
  ['off pay ENV', 'undo LATEST'],
  ['off pay ENV', 'rollback pay EARLIER'],
  ['export FILE; off pay ENV', 'apply -f FILE --yes; diff -f FILE'],
  ['off pay ENV; export FILE', 'diff -f FILE; on pay ENV'],
  ['off pay ENV; rename pay wallet', 'on wallet ENV; rename wallet pay; delete wallet --yes'],
  ['rollout pay SHARE ENV', 'undo LATEST'],
  ['rollout pay SHARE ENV', 'rollback pay EARLIER'],
  ['rollout pay 1 ENV', 'undo LATEST'],
  ['rollout pay 100 ENV', 'export --at THEN FILE; import FILE --mode replace --yes'],
  ['set pay owner=bob', 'export --at THEN FILE; import FILE --mode replace --yes'],
  ['delete pay --yes', 'restore pay'],
  ['delete pay --yes', 'undo LATEST'],
  ['export FILE; delete pay --yes', 'import FILE'],
]

/** The commands around a period in which it keeps running. */
const bystanders: typeof interruptions = [
  ['export FILE', 'diff -f FILE; apply -f FILE --yes'],
  ['export FILE; apply -f FILE --yes --three-way', 'diff -f FILE --three-way; apply -f FILE --yes --three-way'],
  ['on pay ENV', 'on pay ENV'],
  ['rename pay wallet', 'rename wallet pay; delete wallet --yes'],
  ['target pay ada --serve on ENV', 'undo LATEST'],
  ['set pay description=new', 'rollback pay EARLIER'],
  ['copy pay ENV --to staging', 'off pay -e staging'],
]

const episode = fc.oneof(
  fc.record({
    lines: fc.constantFrom(...interruptions),
    minutes: fc.constantFrom(3, 70, 5_000),
    isServed: fc.constant(false),
  }),
  fc.record({
    lines: fc.constantFrom(...bystanders),
    minutes: fc.constantFrom(20, 40, 80),
    isServed: fc.constant(true),
  }),
)

test('the share of a release follows the time for which it was served, whatever brings it back', async () => {
  const property = fc.asyncProperty(
    fc.boolean(),
    fc.array(episode, { maxLength: 10, size: 'max' }),
    async (isGuarded, episodes) => {
      const world = await createWorld()
      const { flags, log } = world.bed.catalog
      const latest = () => log.history('default', 'flag', 'pay', 1)[0]?.version
      const share = () => {
        const { enabled, weights } = resolveDefaultResult(flags.get('default', 'pay') as Flag, 'production', Date.now())
        return enabled ? (weights[0]?.weight ?? 0) / 100 : 'off'
      }
      async function run(lines: string, names: Record<string, unknown> = {}) {
        for (const line of lines.split('; ')) {
          world.wait(1_000)
          const values: typeof names = { ENV: '-e production', LATEST: latest(), ...names }
          const argv = line.replace(/[A-Z]{3,}/g, (name) => String(values[name])).split(' ')
          const { isDone, out, err } = await world.driver.run({ caller: 'owner', argv })
          expect(isDone, `${line}: ${out}${err}`).toBe(true)
        }
      }
      try {
        const guard = isGuarded ? ' --guard error' : ''
        await run(
          `init staging production; create pay; release pay --steps ${steps.join(' ')} --every ${everyMinutes}m${guard} ENV --yes`,
        )
        // Keeps the checks clear of the steps, because each command takes a second.
        let servedMinutes = 10
        world.wait(servedMinutes * 60_000)
        for (const [index, { lines, minutes, isServed }] of episodes.entries()) {
          if (share() === 100) break
          const names = {
            EARLIER: latest(),
            SHARE: share(),
            THEN: new Date().toISOString(),
            FILE: join(world.folder, `${index}.json`),
          }
          await run(lines[0], names)
          world.wait(minutes * 60_000)
          await run(lines[1], names)
          if (isServed) servedMinutes += minutes
          expect(share(), lines.join(' … ')).toBe(steps[Math.floor(servedMinutes / everyMinutes)] ?? 100)
        }
      } finally {
        await world.close()
      }
    },
  )
  await fc.assert(property, { numRuns: 30, seed: randomSeed, unbiased: true })
})

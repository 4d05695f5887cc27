import { expect, test } from 'vitest'
import { runMain } from '../../support/cluster/node-process.ts'
import { adminKey, call, startService } from './testbed.ts'

test.each([-2, 2])("commands use the cluster's time if the caller's clock is %i hours off", async (hours) => {
  const { balancer } = await startService({ count: 1, isBalanced: false })
  const run = (command: string) =>
    runMain(command.split(' '), {
      FLAGS_URL: balancer.url,
      FLAGS_API_KEY: adminKey,
      NODE_OPTIONS: `--import=${new URL('../../compatibility/clock.ts', import.meta.url)}`,
      PROMISES_CLOCK_MS: String(hours * 3_600_000),
    })
  const read = async (key: string) => (await call(balancer, 'GET', `/flags/${key}`)).body
  const minutesUntil = ({ at }: { at: string }) => (Date.parse(at) - Date.now()) / 60_000
  for (const key of ['sale', 'search']) await call(balancer, 'POST', '/flags', { key, enabled: false })

  expect((await run('on sale --at +30m')).out).toContain('default: Off')
  expect(minutesUntil((await read('sale')).switchSchedule[0])).toBeCloseTo(30, -1)
  await run('release search --steps 5 100 --every 20m --yes')
  expect(minutesUntil((await read('search')).fallthrough.rollout.schedule.at(-1))).toBeCloseTo(20, -1)
  expect((await run('audit --since 1h')).out).toContain('sale')
})

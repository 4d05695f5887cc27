import { runCommands } from './run-commands.ts'
import { createSend } from './send.ts'

/** Stores a segment override, a metric guard and an experiment's final results, for the questions of `askStaged`. */
export async function fillStaged(url: string, admin: string): Promise<void> {
  const send = createSend(url, admin)
  const run = (command: string) => runCommands(url, admin, [`${command} -n staged`.split(' ')])
  const create = (flag: object) => send('POST', '/flags?namespace=staged', { enabled: true, ...flag })

  await send('POST', '/segments?namespace=staged', { key: 'beta', included: ['user-1'] })
  const rules = [{ if: { segment: 'beta' }, serve: { variation: 'on' } }]
  await create({
    key: 'for-beta',
    rules,
    fallthrough: { variation: 'off' },
    environments: { staging: { enabled: true } },
  })
  await run('segments set beta --add user-2 -e staging')

  const weights = ['on', 'off'].map((variation) => ({ variation, weight: 5_000 }))
  const stopIf = [{ query: 'checkout:error_ratio', op: '>', limit: 0.02 }]
  const waitingSteps = { variation: 'on', percentages: [50, 100], everyMs: 3_600_000, minUsers: 0, stopIf }
  await create({ key: 'measured', fallthrough: { rollout: { weights, waitingSteps } } })

  const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }
  await create({ key: 'decided', rolloutPercentage: 50, experiment })
  for (let i = 0; i < 20; i++) await send('GET', `/flags/decided/evaluate?namespace=staged&user_id=user-${i}`)
  await run('experiment decided --end')
}

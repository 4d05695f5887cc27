// @module-tag heavy

import { expect, test } from 'vitest'
import type { Flag } from '../../../src/evaluation/model/model.ts'
import { findDefaultRollout } from '../../../src/evaluation/model/served.ts'
import { metricTexts } from '../../../src/features/releases/page/texts.ts'
import { createNewTestbed, createTestbed } from '../../http/testbed.ts'
import { openPage } from './open-page.ts'

async function company(create = createTestbed) {
  const node = await create()
  for (const name of ['staging', 'production']) await node.send('PUT', `/environments/${name}`)
  await node.send('POST', '/flags', { key: 'pay' })
  const rollout = async () => findDefaultRollout((await node.send('GET', '/flags/pay')).json as Flag, 'production')
  return { node, rollout }
}

const textOf = (selector: string) => [...document.querySelectorAll(selector)].map((one) => one.textContent?.trim())

test('four clicks start a guarded release in production, which Rollouts follows until it is resumed', async () => {
  const { node, rollout } = await company()
  const page = await openPage(node, '/')
  await page.click(/^pay$/)
  await page.click(/^production/)
  await page.click('Release…')
  await page.text(/Now On for 5%.*On for 25%.*On for 50%.*On for everyone.*Turn off if error events increase/)
  await page.text('No application has reported the event error in production')
  await page.click('Start release')
  await page.text(/On for 5% \(25% after 1 hour and 100 users/)
  expect(await rollout()).toMatchObject({
    waitingSteps: { percentages: [5, 25, 50, 100] },
    guards: [{ event: 'error', against: 'off' }],
  })

  page.open('/ui/rollouts?env=production')
  await page.text(
    /pay.*5%.*25% waits for users \(0 of 100\) and error events \(0 of 1\), and until .*error: No data yet/,
  )
  await node.send('PATCH', '/flags/pay?environment=production&hold=true&reason=slow', { enabled: false })
  await page.text(/Stopped at 5%.*anonymous turned off pay, .*: slow/)
  // The stop and the flag arrive separately, and the node rejects a release of an outdated flag.
  await page.text('No active rollouts in production')
  await page.click('Resume…')
  await page.enter('Steps (%)', '50, 10')
  await page.text('The steps must increase')
  expect(document.querySelector<HTMLButtonElement>('dialog [type=submit]')?.disabled).toBe(true)
  await page.enter('Steps (%)', '10 100')
  await page.text('Now On for 10%')
  await page.click('Start release')
  await page.text(/pay.*10%.*100% /)
  await expect.poll(() => textOf('.stopped')).toEqual([])
})

test('a paused release continues with its own steps and interval', async () => {
  const { node, rollout } = await company()
  const page = await openPage(node, '/ui/flags/pay?env=production')
  await page.click('Release…')
  await page.enter('Steps (%)', '2 20 100')
  await page.enter('Time between steps', '86400000')
  await page.click('Start release')
  await page.text(/On for 2% \(20% after 1 day/)
  page.open('/ui/rollouts?env=production')
  await page.click('Pause')
  await page.text(/Manual.*pay/)
  await page.click('Release…')
  await page.text(/Now On for 2%.*On for 20%.*On for everyone/)
  await page.enter('Each step also waits for', '0')
  await page.click('Start release')
  await page.text(/In progress.*pay.*2%.*20% /)
  const [first, second] = (await rollout())?.schedule ?? []
  expect(Date.parse(second?.at ?? '') - Date.parse(first?.at ?? '')).toBe(86_400_000)
})

test('Targeting adds a guard with a tolerance, next to the schedule, and removes it', async () => {
  const { node, rollout } = await company()
  await node.send('POST', '/flags/pay/rollout?environment=production', { percentage: 30 })
  const page = await openPage(node, '/ui/flags/pay?env=production')
  await page.click('Add guard')
  expect(textOf('.offers > button').slice(0, 2)).toEqual(['Schedule a change', 'Add guard'])
  await page.enter('By more than (%)', '20')
  await page.enter('Reason (shown in the history)', 'safety')
  await page.click('Add guard')
  await page.text('Turn off if error events increase by more than 20%')
  await page.text('The flag is off. The guard starts counting again')
  await page.text('Added a guard: turn off if error events increase by more than 20%')
  await page.click('Remove the guard for error')
  await expect.poll(rollout).not.toHaveProperty('guards')
})

test('the page opens in the environment that services use, and lists what users get there', async () => {
  const { node } = await company(createNewTestbed)
  const rule = { if: { attribute: 'country', op: 'in', values: ['DE'] }, serve: { variation: 'on' } }
  const production = { enabled: true, rules: [rule, { ...rule, id: 'b' }], fallthrough: { variation: 'off' } }
  await node.send('POST', '/flags', { key: 'sepa', environments: { production } })
  await node.send('POST', '/flags', {
    ...{ key: 'size', type: 'number', variations: { small: 20, large: 40 }, offVariation: 'small' },
    environments: { production: { enabled: true, fallthrough: { variation: 'large' } } },
  })
  await node.send('GET', '/flags/sepa/evaluate?environment=production&user_id=ann')
  const page = await openPage(node, '/ui/flags/sepa')
  await expect.poll(() => textOf('.tile b')).toEqual(['staging', 'production', 'default'])
  expect(textOf('.tile.selected')).toEqual(['productionOn: 2 rules, otherwise off'])
  page.open('/')
  await expect.poll(() => textOf('td.here').sort()).toEqual(['2 rules, otherwise off', 'large (40)', 'off'])
})

test('the list of keys marks browser keys, and has the roles of the command line', async () => {
  const node = await createTestbed()
  const scope = { namespaces: ['default'], environments: ['production'] }
  await node.send('POST', '/keys', { name: 'shop', role: 'evaluate', browser: true, ...scope })
  await node.send('POST', '/keys', { name: 'ci', role: 'write' })
  await (await openPage(node, '/ui/keys')).text('browser key')
  expect(textOf('[data-label=Role]').sort()).toEqual(['evaluate browser key', 'write'])
  expect(textOf('[data-label=Scope]').sort()).toEqual(['All', 'Environment: production Namespace: default'])
})

test('a running release replaces the slider with its steps, its error rates and its controls', async () => {
  const { node, rollout } = await company()
  const page = await openPage(node, '/ui/flags/pay?env=production')
  await page.click('Release…')
  await page.click('Start release')
  await page.text(/The step to 25% waits for users \(0 of 100\) and error events \(0 of 1\)/)
  expect(document.querySelector('.slider')).toBeNull()
  await node.send('GET', '/flags/pay/evaluate?environment=production&user_id=ann')
  await node.send('POST', '/track?environment=production', {
    events: [{ event: 'error', context: { targetingKey: 'ann' } }],
  })
  await page.click('Pause')
  await page.text(/Paused.*5% of users keep the feature.*Error rate.*100% without \(1 of 1\)/)
  expect(textOf('.release-steps b')).toEqual(['5%', '25%', '50%', '100%'])
  expect(await rollout()).not.toHaveProperty('waitingSteps')
})

test.each(['', 'crash'])('resuming with the guard event "%s" removes the former guard', async (event) => {
  const { node, rollout } = await company()
  const page = await openPage(node, '/ui/flags/pay?env=production')
  await page.click('Release…')
  await page.click('Start release')
  await page.click('Pause')
  await page.click('Resume…')
  await page.enter('Guard event (optional)', event)
  await page.click('Start release')
  await expect.poll(rollout).toHaveProperty('waitingSteps')
  expect((await rollout())?.guards?.map((guard) => guard.event)).toEqual(event ? [event] : undefined)
})

test('the dialog warns about SDKs, and a query clears the default event even if a service reports it', async () => {
  const { node } = await company(createNewTestbed)
  await node.send('GET', '/export?format=flagd&environment=production')
  await node.send('POST', '/track?environment=production', {
    events: [{ event: 'error', context: { targetingKey: 'ann' } }],
  })
  const page = await openPage(node, '/ui/flags/pay?env=production')
  await page.click('Release…')
  await page.text(/flagd SDKs will not receive pay in production.*if error events increase/)
  await page.enter(metricTexts.condition, 'errors > 1')
  await page.text('Turn off if errors > 1')
  expect(textOf('dialog').join()).not.toContain('if error events increase')
})

import { expect, test } from 'vitest'
import { createTestbed } from '../../http/testbed.ts'
import { openPage } from './open-page.ts'

const weights = (on: number) => [
  { variation: 'on', weight: on * 100 },
  { variation: 'off', weight: 10_000 - on * 100 },
]

test('the screen of a flag says who gets it in each environment, and one click selects another', async () => {
  const node = await createTestbed()
  const schedule = [{ at: new Date('2099-01-01T09:00:00').toISOString(), weights: weights(60) }]
  const production = { enabled: true, fallthrough: { rollout: { weights: weights(40), schedule } } }
  await node.send('POST', '/flags', {
    key: 'checkout',
    fallthrough: { variation: 'on' },
    environments: { production, qa: { enabled: true } },
  })
  const page = await openPage(node, '/ui/flags/checkout?env=production')
  await page.text(/defaultOff ?qaOn for everyone ?productionOn for 40% \(60% from 1 Jan 2099/)
  await page.text(/Who gets what.*Everyone: 40% on and 60% off/)
  await page.click(/^qa ?On for everyone$/)
  // "100% on and 0% off" would say the same in more words.
  await page.text(/Everyone: on /)
  // Settings that the flag does not have are offers.
  expect(page.buttons()).toEqual(
    expect.arrayContaining(['Schedule a change', 'Limit to weekly hours', 'Add individual target']),
  )
  await page.click('Limit to weekly hours')
  await page.text(/Only Mon–Fri, 09:00–17:00 \(.+\)/)
  expect(page.buttons()).not.toContain('Limit to weekly hours')
})

test('the screen of a flag counts users outside the coverage, and shows the percentage of the last step', async () => {
  const node = await createTestbed()
  const schedule = [{ at: '2026-01-01T00:00:00Z', weights: weights(60) }]
  const put = (key: string, rollout: object) =>
    node.send('PUT', `/flags/${key}`, { enabled: true, offVariation: 'off', fallthrough: { rollout } })
  await put('planned', { weights: weights(0), schedule })
  await put('covered', { weights: weights(100), coverage: 1_000 })
  const page = await openPage(node, '/ui/flags/planned')
  await page.text(/defaultOn for 60%.*Everyone: 60% on and 40% off/)
  page.open('/ui/flags/covered')
  await page.text(/defaultOn for 10%.*Everyone: on for 10% of users/)
  // The users of the coverage stay included.
  await page.enter('exactly', '20')
  await page.text(/Everyone: on for 20% of users/)
  await page.enter('exactly', '5')
  await page.text(/Everyone: 50% on and 50% off for 10% of users/)
})

test('a new user gets from an empty list to the first evaluation of their program', async () => {
  const node = await createTestbed()
  const page = await openPage(node, '/ui/flags')
  await page.text('Release features without a deployment')
  await page.click('Create your first flag')
  await page.enter('Key', 'checkout')
  await page.click('Create flag')
  await page.text('Get started')
  // Proposals are an empty screen until an environment requires approval.
  const menu = () => document.querySelector('nav')?.textContent ?? ''
  expect([menu().includes('Rollouts'), menu().includes('Proposals')]).toEqual([true, false])
  await page.text('Waiting for the first evaluation')
  await node.send('POST', '/evaluate', { flagKey: 'checkout', context: { targetingKey: 'user-1' } })
  // The page asks every ten seconds; opening the flag again asks now.
  page.open('/ui/flags')
  await page.text('1 flag')
  page.open('/ui/flags/checkout')
  await page.text(/Connected: 1 evaluation/)
  await page.click('Add my user key')
  await page.text(/If user is ?user-1 ?serve on/)
})

test('example flags come and go with one click', async () => {
  const node = await createTestbed()
  const page = await openPage(node, '/ui/flags')
  await page.click('Add example flags')
  await page.text('5 example flags')
  await page.click('Remove examples')
  await page.text('Release features without a deployment')
  await expect.poll(async () => (await node.send('GET', '/segments')).json).toMatchObject({ segments: [] })
})

test('the better variation of an experiment is served to everyone with one click and a confirmation', async () => {
  const node = await createTestbed()
  const experiment = { control: 'off', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] }
  const rollout = { weights: weights(50) }
  const environments = { production: { enabled: true } }
  await node.send('POST', '/flags', {
    key: 'banner',
    enabled: true,
    fallthrough: { rollout },
    experiment,
    environments,
  })
  for (let user = 0; user < 200; user++) {
    const context = { targetingKey: `user-${user}` }
    const { json } = await node.send('POST', '/evaluate', { flagKey: 'banner', context })
    if ((json as { value: boolean }).value) await node.send('POST', '/track', { events: [{ event: 'buy', context }] })
  }
  const page = await openPage(node, '/ui/flags/banner/experiment')
  await page.click('Give everyone “on”')
  // The experiment is younger than a week.
  expect(document.querySelector('.finding ~ .primary')).toBeNull()
  await page.text('Buy rate: 100% with on, 0% with off')
  await page.text('The settings of default also apply to production.')
  await page.click('Give everyone “on”')
  await expect
    .poll(async () => (await node.send('GET', '/flags/banner')).json)
    .toMatchObject({ enabled: true, fallthrough: { variation: 'on' } })
  expect((await node.send('GET', '/flags/banner')).json).not.toHaveProperty('experiment')
})

test('a launch in steps still turns the flag on after its first step is canceled', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', { key: 'checkout' })
  const page = await openPage(node, '/ui/flags/checkout')
  for (const audience of ['percentage', 'everyone']) {
    await page.click('Schedule a change')
    await page.enter('Who gets it', audience)
    await page.click(/^Schedule$/)
    await page.text(audience === 'everyone' ? /On for 10%.*On for everyone/ : /Upcoming changes.*On for 10%/)
    await expect.poll(page.buttons).not.toContain('Discard')
  }
  await page.click(/^Cancel the change/, 0)
  await page.click(/^Save/)
  const stored = () => node.catalog.flags.get('default', 'checkout')
  await expect
    .poll(stored)
    .toMatchObject({ fallthrough: { rollout: { schedule: [{ weights: [{ variation: 'on' }] }] } } })
  await page.text(/Upcoming changes[^%]*On for everyone/)
})

test('a percentage that SDKs of Unleash cannot evaluate is corrected with one click before it is saved', async () => {
  const node = await createTestbed()
  await node.send('POST', '/flags', { key: 'checkout', enabled: true })
  await node.send('GET', '/api/client/features')
  const page = await openPage(node, '/ui/flags/checkout')
  await page.click('Roll out to a percentage')
  await page.enter('Percentage of users with the variation on', '20')
  await page.text(/Services that use Unleash SDKs will not receive \S+ in default/)
  await page.click('Review')
  await page.click('Use this algorithm')
  await expect.poll(() => document.body.textContent).not.toContain('will not receive')
  await page.click(/^Save/)
  const features = async () => (await node.send('GET', '/api/client/features')).text
  await expect.poll(features).toContain('"rollout":"20"')
})

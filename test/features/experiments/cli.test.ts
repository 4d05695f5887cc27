import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createNodeToAsk } from '../../cli/mesh-to-ask.ts'
import { temporaryFolder } from '../../cli/temporary-folder.ts'
import { adminKey } from '../../http/access-keys.ts'

test('target serves a variation to single users, and keeps those that an environment inherits', async () => {
  const { run, flag } = await createNodeToAsk()
  await run('create', 'f', '--server-only', '--on')
  expect((await run('target', 'f', 'ann@example.org', 'bob', '--serve', 'on')).out).toBe(
    'Set f to on for ann@example.org, bob.\ndefault: On: 2 targets, then everyone\n',
  )
  await run('target', 'f', 'carl', '--serve', 'off', '-e', 'qa')
  const removed = await run('target', 'f', 'bob', '--remove', '-e', 'qa')
  expect(removed.out).toBe('Removed bob from the targets of f in qa.\nqa: On: 2 targets, then everyone\n')
  await run('target', 'f', 'acme', '--by', 'company', '--serve', 'on')
  expect(await flag('f')).toMatchObject({
    availableTo: ['server'],
    overrides: { targetingKey: { 'ann@example.org': 'on', bob: 'on' }, company: { acme: 'on' } },
    environments: { qa: { overrides: { targetingKey: { 'ann@example.org': 'on', carl: 'off' } } } },
  })
  expect((await flag('f')).environments).not.toHaveProperty('qa.overrides.targetingKey.bob')
  expect(await run('target', 'f', 'ann@example.org', 'bbo', '--remove')).toMatchObject({
    code: 1,
    err: 'f has no target bbo: see flags-mesh get f.\n',
  })
  expect((await run('target', 'f', 'bob')).code).toBe(2)
  expect(await run('target', 'f', '', '--serve', 'on')).toMatchObject({ code: 2, err: expect.stringContaining('user') })
})

test('usage names evaluations without a variation', async () => {
  const { run, as } = await createNodeToAsk()
  await as(adminKey, 'POST', '/flags', { key: 'f', variations: { on: true } })
  await run('eval', 'f')
  expect((await run('usage', 'f')).out).toMatch(/^\(none\) +1 +100 %$/m)
})

test('experiment starts, shows and ends an experiment, and usage counts evaluations', async () => {
  const { run, flag } = await createNodeToAsk()
  await run('create', 'f', '--on')
  expect((await run('usage', 'f')).out).toBe('No evaluations in 7 days.\n')
  expect((await run('usage', 'f', '--days', '1')).out).toBe('No evaluations in 1 day.\n')
  expect((await run('usage', 'f', '--days', '999999999999')).code).toBe(0)
  expect((await run('usage', 'f', '--days', '0')).code).toBe(2)
  await run('rollout', 'f', '50')
  expect((await run('experiment', 'f')).err).toContain('flags-mesh experiment f --event NAME')
  expect((await run('experiment', 'f', '--control', 'on')).code).toBe(2)
  expect((await run('experiment', 'f', '--event', 'purchase')).out).toBe(
    'f measures purchase, compared with off.\ndefault: On for 50%\n',
  )
  await run('set', 'f', 'experiment.events=[{"name":"purchase","kind":"value","better":"up"}]')
  await run('experiment', 'f', '--event', 'purchase,refund', '--control', 'on')
  expect(await flag('f')).toMatchObject({
    experiment: {
      control: 'on',
      events: [
        { name: 'purchase', kind: 'value' },
        { name: 'refund', kind: 'conversion' },
      ],
    },
  })
  await run('eval', 'f', '--user', 'ann')
  expect((await run('experiment', 'f')).out).toMatch(
    /^Not enough data.*\n\nEVENT +VARIATION +USERS +RESULT +COMPARED WITH on\n/,
  )
  expect((await run('usage', 'f', '--days', '1')).out).toMatch(/^VARIATION +EVALUATIONS +SHARE\n(on|off) +1 +100 %\n/)
  expect((await run('experiment', 'f', '--end')).out).toBe('Ended the experiment of f.\ndefault: On for 50%\n')
  expect(await flag('f')).not.toHaveProperty('experiment')
  expect(await run('experiment', 'f', '--end')).toMatchObject({ code: 1, err: 'f has no experiment.\n' })
})

test('an evaluation without a user warns that percentages do not apply', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f', '--on')
  await run('rollout', 'f', '50')
  expect((await run('eval', 'f')).err).toMatch(/^warning: without --user, percentages/)
  expect((await run('eval', 'f', '--user', 'ann')).err).toBe('')
})

test('whatif names the format of contexts if it reads a table', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f')
  const file = join(temporaryFolder(), 'contexts.csv')
  writeFileSync(file, 'targetingKey,country\nann,DE\n')
  const { code, err } = await run('whatif', 'f', 'enabled=true', '--contexts', file)
  expect([code, err]).toEqual([1, expect.stringContaining('Contexts are JSON, like [{"targetingKey": "ann"}].')])
})

test('guards shows the evidence, and both commands say which data is missing', async () => {
  const { run, as } = await createNodeToAsk()
  await run('create', 'f', '--on')
  await run('rollout', 'f', '50')
  expect((await run('guards', 'f')).out).toMatch(/^f has no guards in default\. Add one: /)
  await run('set', 'f', 'fallthrough.rollout.guards=[{"event":"error","against":"off","then":"off"}]')
  await run('experiment', 'f', '--event', 'error')
  await as(adminKey, 'POST', '/track', { events: [{ event: 'error', context: { targetingKey: 'ann' } }] })
  for (const command of ['guards', 'experiment'])
    expect((await run(command, 'f')).out).toContain('\nWarning: The event "error" is arriving, but no application has')
  await run('eval', 'f', '--user', 'ann')
  const { out } = await run('guards', 'f')
  expect(out).toMatch(
    /^EVENT +VARIATION +USERS WITH IT +COMPARED WITH +STATE +GUARD\nerror +on +0 of \d +0 of \d \(off\) +No error event among 1 user +turn off if error events increase\n$/,
  )
})

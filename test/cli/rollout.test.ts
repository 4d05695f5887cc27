import { expect, test } from 'vitest'
import { heavy } from '../support/heavy.ts'
import { createNodeToAsk } from './mesh-to-ask.ts'

test('rollout --keep-existing adds a rule for existing users', async () => {
  const { run, flag } = await createNodeToAsk()
  await run('create', 'f', '--on')
  await run('rollout', 'f', '50')
  const shrunk = await run('rollout', 'f', '10', '--keep-existing')
  expect(shrunk).toMatchObject({
    out: 'Set f to 10% of users. Existing users keep their variation.\ndefault: On: 1 rule, then 10%\n',
    code: 0,
  })
  const keep = { id: 'keep-on', if: { attribute: 'assigned', op: 'eq', values: ['f=on'] }, serve: { variation: 'on' } }
  expect(await flag('f')).toMatchObject({
    rules: [keep],
    fallthrough: { rollout: { weights: [{ weight: 1_000 }, {}] } },
  })
  await run('rollout', 'f', '0', '--keep-existing', 'signedUp')
  const signedUp = {
    if: { attribute: 'signedUp', op: 'before' },
    serve: { rollout: { weights: [{ weight: 1_000 }, {}] } },
  }
  expect(await flag('f')).toMatchObject({ rules: [keep, signedUp] })
})

test('rollout names a flag that is off, unless a schedule turns it on', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f', '--on')
  await run('environment', 'production')
  const rolled = await run('rollout', 'f', '25', '-e', 'production')
  expect(rolled.out).toBe('Set f to 25% of users in production.\ndefault: On for everyone\nproduction: Off\n')
  expect((await run('rollout', 'f', '25')).out).toBe('Set f to 25% of users.\ndefault: On for 25%\nproduction: Off\n')
  await run('on', 'f', '-e', 'production', '--at', '2999-01-01T00:00:00Z')
  expect((await run('rollout', 'f', '30', '-e', 'production')).out).toBe(
    'Set f to 30% of users in production.\nproduction: Off (on from 2999-01-01 00:00 UTC)\n',
  )
})

test('rollout takes a percentage for each variation, or for the one with the value true', async () => {
  const { run, flag } = await createNodeToAsk()
  await run('create', 'f', '--variation', 'yes=true', 'no=false', '--on')
  expect((await run('rollout', 'f', '5')).out).toBe('Set f to 5% of users.\ndefault: On for 5%\n')
  await run('create', 'color', '--variation', 'red=#f00', 'green=#0f0', 'blue=#00f', '--on')
  await run('set', 'color', 'offVariation=')
  const rolled = await run('rollout', 'color', 'red=50%', 'green=25', 'blue=25', '-e', 'qa')
  expect(rolled.out).toBe('Set color to 50% red, 25% green, 25% blue in qa.\nqa: On: 50% red, 25% green, 25% blue\n')
  const shrunk = await run('rollout', 'color', '10', '--variation', 'red', '-e', 'qa', '--keep-existing')
  expect(shrunk).toMatchObject({
    code: 0,
    out: expect.stringContaining('Set color to 10% red, 45% green, 45% blue in qa. Existing'),
  })
  const weights = [{ weight: 1_000 }, { weight: 4_500 }, { weight: 4_500 }]
  expect(await flag('color')).toMatchObject({
    environments: { qa: { rules: [{ id: 'keep-red' }, {}, {}], fallthrough: { rollout: { weights } } } },
  })
  for (const parts of [
    ['red=50', 'green=20'],
    ['red=50', 'red=50'],
    ['10', '20'],
    ['red=x'],
    ['red=50', 'blue=50', '--variation', 'red'],
    ['10', '--variation', 'red', '--keep-existing', '--at', '2099-01-01T00:00:00Z'],
  ])
    expect(await run('rollout', 'color', ...parts)).toMatchObject({ code: 2, out: '' })
  expect((await run('rollout', 'color', '7,5', '%', '--variation', 'red', '-e', 'qa')).out).toBe(
    'Set color to 7.5% red, 46.25% green, 46.25% blue in qa.\n' +
      'warning: The rollout in qa takes "green" away from 1.25% of all its users. A variation can lose users without shrinking, because the other percentages shift its range.\n' +
      'qa: On: 3 rules, then 7.5% red, 46.25% green, 46.25% blue\n',
  )
})

test('rollout --by splits by company, and says what users without one get', heavy, async () => {
  const { run, flag } = await createNodeToAsk()
  await run('create', 'f', '--on')
  expect((await run('rollout', 'f', '10', '--by', 'company')).out).toBe(
    'Set f to 10% of companies. Users without company get the variation off.\ndefault: On for 10% of companies\n',
  )
  expect(await flag('f')).toMatchObject({ fallthrough: { rollout: { bucketBy: 'company' } } })
  const values = new Map<string, Set<string>>()
  for (let user = 0; user < 40; user++) {
    const company = `company-${user % 20}`
    const { out } = await run('eval', 'f', '--user', `user-${user}`, '-c', `{"company": "${company}"}`, '--json')
    values.set(company, (values.get(company) ?? new Set()).add(JSON.parse(out).value))
  }
  expect([...values.values()].every(({ size }) => size === 1)).toBe(true)
  expect(JSON.parse((await run('eval', 'f', '--user', 'ann', '--json')).out)).toMatchObject({ value: false })
  // A larger percentage keeps the attribute, and a later step cannot change it.
  await run('rollout', 'f', '20')
  expect(await flag('f')).toMatchObject({ fallthrough: { rollout: { bucketBy: 'company' } } })
  const later = await run('rollout', 'f', '50', '--by', 'team', '--at', '2099-01-01T00:00:00Z')
  expect(later).toMatchObject({ code: 1, err: expect.stringContaining('bucketBy must stay "company"') })
  await run('rollout', 'f', '30', '--by', 'userId,deviceId')
  expect(await flag('f')).toMatchObject({ fallthrough: { rollout: { bucketBy: ['userId', 'deviceId'] } } })
})

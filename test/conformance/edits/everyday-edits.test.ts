import { expect, test } from 'vitest'
import { heavy } from '../../support/heavy.ts'
import { startMigration, users } from './start-migration.ts'
import { type Shape, type Vendor, vendorFiles, vendors } from './vendor-files.ts'

async function migrate(vendor: Vendor, shape: Shape) {
  const migration = await startMigration(vendor)
  await migration.importFile(vendorFiles[vendor](shape))
  return migration
}

async function createColors(vendor: Vendor) {
  const migration = await startMigration(vendor)
  await migration.run('create', 'f', '--variation', 'red=red', 'blue=blue', 'green=green')
  await migration.edit('on f')
  return migration
}

const proUsers = users.map(({ plan }) => plan === 'pro')
const count = (values: readonly unknown[]) => values.filter(Boolean).length

test("raising flagd's percentage keeps its users, and the default variant for contexts without a user ID", async () => {
  const { edit, askNode, ruleset } = await migrate('flagd', { others: 25 })
  const before = askNode()
  expect(await edit('rollout f 50')).not.toContain('warning')
  expect(askNode().filter((_, i) => before[i])).not.toContain(false)
  expect(count(askNode()) / users.length).toBeCloseTo(0.5, 1)
  await edit("rule add f --if 'plan eq pro' --serve on")
  const flag = ruleset.find('default', 'production', 'f')!
  expect([{}, { plan: 'pro' }].map((context) => flag.evaluate(context, 0).value)).toEqual([false, true])
})

test('a percentage behind a stored catch-all names that rule, every time', heavy, async () => {
  const { edit, askNode, send } = await migrate('flagd', {})
  await send('PATCH', '/flags/f?environment=production', { rules: [{ if: { all: [] }, serve: { variation: 'on' } }] })
  for (const percentage of [50, 0])
    expect(await edit(`rollout f ${percentage}`)).toContain(
      'The default rule in production has no effect, because rule 1',
    )
  await edit('rollout f 0 --rule 1')
  expect(count(askNode())).toBe(0)
})

test.each(vendors)('%s: rollout points to the rule that has the only percentage', heavy, async (vendor) => {
  const { edit, askNode, askSdk } = await migrate(vendor, { inGermany: 25 })
  const [, rule] = /use rollout --rule (\d)/.exec(await edit('rollout f 0')) ?? []
  expect(await edit(`rollout f 100 --rule ${rule}`)).toContain(
    `Set f to 100% of the users that match rule ${rule} in production.`,
  )
  expect(askNode()).toEqual(users.map(({ country }) => country === 'DE'))
  expect(await askSdk()).toEqual(askNode())
})

test('a percentage in a hidden rule names the rule in its way', heavy, async () => {
  const { edit } = await migrate('launchdarkly', {})
  for (const countries of ['DE,FR', 'DE']) await edit(`rule add f --if 'country in ${countries}' --serve on`)
  expect(await edit('rollout f 10 --rule 2')).toContain('Rule 2 in production has no effect, because rule 1')
})

test.each(vendors)('%s: a release reaches the users outside an imported rule', heavy, async (vendor) => {
  const { edit, askNode } = await migrate(vendor, { inGermany: 25 })
  const before = askNode()
  expect(await edit('release f --steps 30 100 --dry-run')).toContain('leaves the percentage in rule')
  await edit('release f --steps 30 100 --yes')
  await edit('release f --next')
  // In Unleash, users outside a strategy's percentage go on to the next one.
  expect(askNode()).toEqual(
    users.map(({ country }, index) => vendor === 'unleash' || country !== 'DE' || before[index]),
  )
})

test('rollout --rule takes an ID and a time, and rejects what it cannot do', heavy, async () => {
  const { edit, run, askNode } = await migrate('unleash', { inGermany: 25 })
  await edit("rule add f --id france --if 'country eq FR' --serve on --percentage 10")
  const before = askNode()
  expect(await edit('rollout f 80 --rule france --at +2h')).toContain('80% of the users that match rule france')
  for (const [options, error] of [
    ['--rule 3', 'does not exist in production'],
    ['--rule 1 --at +2h', 'part of its condition'],
    ['--rule 2 --keep-existing', 'cannot be used with'],
  ] as const)
    expect((await run('rollout', 'f', '50', '-e', 'production', ...options.split(' '))).err).toContain(error)
  expect(askNode()).toEqual(before)
})

test.each(vendors)('%s: the order of the arguments moves nobody', heavy, async (vendor) => {
  const { edit, askNode, askSdk } = await createColors(vendor)
  await edit('rollout f red=20 blue=30 green=50')
  const before = askNode()
  expect(await edit('rollout f green=50 blue=30 red=20')).not.toContain('warning')
  expect([askNode(), await askSdk()]).toEqual([before, before])
})

test('a growing variation that loses users causes a warning, even at a later step', heavy, async () => {
  const { edit } = await createColors('flagd')
  await edit('rollout f red=80 blue=10 green=10')
  for (const time of ['--at +1h', ''])
    expect(await edit(`rollout f red=60 blue=20 green=20 ${time}`)).toContain('takes "blue" away from 10% of all')
})

test('a new variation moves only the users who get it', heavy, async () => {
  const { edit, askNode } = await createColors('launchdarkly')
  await edit('rollout f red=50 blue=50')
  const before = askNode()
  await edit('rollout f red=30 blue=50 green=20')
  expect(new Set(askNode().filter((value, i) => value !== before[i]))).toEqual(new Set(['green']))
})

test.each([
  "rule add f --if 'beta eq true' --serve on",
  "rule add f --if 'appVersion >= 2.4.0' --serve on",
  "rule add f --if 'seats between 2,5' 'company exists' --serve on",
  "rule add f --if 'company matches 7$' --serve off --first",
  'rollout f 25; rollout f 0',
  'rollout f off=75 on=25',
  'rollout f 100 --algorithm flags',
  'rollout f 25 --by targetingKey,sessionId',
  'rollout f 10 --by company; rollout f 25 --by targetingKey,sessionId',
  "rollout f 100; rule add f --if 'country eq DE' --serve on --percentage 25",
])("Unleash's SDK agrees with the node after %s", heavy, async (lines) => {
  const { edit, askNode, askSdk } = await migrate('unleash', { hasRule: true })
  for (const line of lines.split('; ')) expect(await edit(line)).not.toContain('SDKs')
  expect(await askSdk()).toEqual(askNode())
})

test("Unleash's SDK follows a split of variants, with and without users who are off", heavy, async () => {
  const { edit, send, askNode, askSdk, ruleset } = await startMigration('unleash')
  await send('POST', '/flags', {
    key: 'f',
    type: 'json',
    variations: { a: 'a', b: 'b', off: false },
    offVariation: 'a',
  })
  await edit('on f')
  for (const [shares, algorithm] of [
    ['a=50 b=50', 'unleashVariants'],
    ['off=50 a=25 b=25', 'unleash'],
  ]) {
    await edit(`rollout f ${shares}`)
    expect(ruleset.flag('default', 'f')).toHaveProperty(
      'environments.production.fallthrough.rollout.algorithm',
      algorithm,
    )
    expect(await askSdk()).toEqual(askNode())
  }
})

test('a fraction of a percent is rounded down for Unleash, and a preview says so', heavy, async () => {
  const { edit, send, askSdk } = await migrate('unleash', { hasRule: true })
  const patch = { environments: { production: { rolloutPercentage: 0.5 } } }
  const warning = /Unleash SDKs will not receive f in production exactly as configured.*not a whole number/
  expect(JSON.stringify((await send('POST', '/whatif', { key: 'f', patch, contexts: [] })).json)).toMatch(warning)
  expect(await edit('rollout f 0.5')).toMatch(warning)
  expect(await askSdk()).toEqual(proUsers)
  await edit('rollout f 30')
  const whole = await askSdk()
  await edit('rollout f 30.9')
  expect(await askSdk()).toEqual(whole)
})

test.each(vendors)('%s keeps the rules of a flag whose percentage it cannot bucket', heavy, async (vendor) => {
  const { edit, run, askSdk } = await migrate(vendor, { hasRule: true })
  await edit('rollout f 50 --algorithm flags')
  expect(await askSdk()).toEqual(proUsers)
  expect((await run('list', '--for', vendor, '-e', 'production')).out).toMatch(/algorithm.*\(approximated\)/)
})

test.each(['flagd', 'goff', 'unleash'] as const)(
  '%s keeps the percentage if it cannot keep existing users',
  heavy,
  async (vendor) => {
    const { edit, askSdk } = await migrate(vendor, { others: 10 })
    const before = await askSdk()
    await edit('rollout f 50')
    await edit('rollout f 10 --keep-existing signedUp')
    expect(await askSdk()).toEqual(before)
  },
)

test.each(vendors)('%s lets no extra users through a prerequisite on an approximated flag', heavy, async (vendor) => {
  const { edit, send, askSdk } = await migrate(vendor, { hasRule: true })
  await edit('set f offVariation=off')
  await edit('rollout f 50 --algorithm flags')
  await send('POST', '/flags', { key: 'legacy', prerequisites: [{ flag: 'f', variations: ['off'] }] })
  expect(await edit('on legacy')).toContain('will serve "off"')
  expect(count(await askSdk('legacy'))).toBe(0)
})

test.each(['flagd', 'launchdarkly', 'unleash'] as const)(
  '%s holds a linear ramp at its lower end',
  heavy,
  async (vendor) => {
    const { send, askSdk } = await migrate(vendor, { others: 10 })
    const before = await askSdk()
    const step = (hours: number, on: number) => ({
      at: new Date(Date.now() + hours * 3_600_000).toISOString(),
      weights: Object.entries({ on, off: 10_000 - on }).map(([variation, weight]) => ({ variation, weight })),
    })
    for (const schedule of [
      [step(-1, 1_000), step(1, 9_000)],
      [step(-1, 9_000), step(1, 1_000)],
    ]) {
      const patch = { fallthrough: { rollout: { curve: 'linear', schedule } } }
      expect((await send('PATCH', '/flags/f?environment=production', patch)).status).toBe(200)
      expect(await askSdk()).toEqual(before)
    }
  },
)

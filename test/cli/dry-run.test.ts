import { expect, test } from 'vitest'
import { heavy } from '../support/heavy.ts'
import { createMesh } from './scripted-mesh.ts'

const setup = [
  'init staging production',
  'segments set beta --add ann cy',
  'create pay',
  'rule add pay --if {"segment":"beta"} --serve on --only -e production',
  'on pay -e production',
]

test('a dry run says who is affected, and changes nothing', heavy, async () => {
  const { run } = await createMesh(...setup, 'rollout pay 20 -e production', 'create old', 'delete old --yes')
  const before = await run('audit --json')
  for (const [line, text] of Object.entries({
    'create search': 'Everyone gets off.',
    'on pay -e staging --wait': 'Everyone gains the feature.',
    'off pay -e production --hold': 'Users in segment beta lose the feature.',
    'rollout pay 50 -e production': '30% of users gain the feature (making it 50% on), except users in segment beta',
    'rollout pay 50 -e staging': 'Nobody is affected, now or later: pay is off in staging.',
    'release pay --steps 30 100 -e production': '10% of users gain the feature',
    'rule add pay --if {"segment":"beta"} --serve off --first -e production': 'Users in segment beta lose',
    'rule remove pay 1 -e production': 'Users in segment beta lose the feature.',
    'target pay ann --serve off -e production': 'User ann loses the feature.',
    'set pay offVariation=on -e staging': 'Everyone gains the feature.',
    'tag pay --add web': 'Nobody is affected',
    'copy pay -e production --to staging': 'Users in segment beta gain the feature.',
    'rename pay wallet': 'Nobody is affected',
    'delete pay': "get the application's default instead of on",
    'restore old': 'Everyone gets off.',
    'segments set beta --remove ann': 'User ann loses the feature.',
    'segments set staff --add bob': 'Nobody is affected',
    'user ann --remove': 'User ann loses the feature.',
  }))
    expect(await run(`${line} --dry-run`), line).toMatchObject({ code: 0, out: expect.stringContaining(text) })
  expect(await run('audit --json')).toEqual(before)
})

test('a real edit reports its impact on stderr if its own message does not say it all', async () => {
  const { run } = await createMesh(...setup)
  for (const [line, err] of Object.entries({
    'set pay owner=web': '',
    'rollout pay 20 -e staging': 'Nobody is affected, now or later: pay is off in staging.\n',
    'on pay -e staging': '',
    'rollout pay 5 -e staging': 'pay in staging\n  15% of users lose the feature (making it 5% on).\n',
  }))
    expect(await run(line), line).toMatchObject({ code: 0, err })
  const { out, err } = await run('segments set beta --add bob --json')
  expect(JSON.parse(out)).not.toHaveProperty('impact')
  expect(err).toContain('pay in production\n  User bob gains the feature.')
})

test('a plan leads with the impact, and apply does not repeat it', async () => {
  const { apply } = await createMesh(...setup)
  const rules = [{ if: { segment: 'beta' }, serve: { variation: 'on' } }]
  const file = { key: 'dark-mode', environments: { production: { enabled: true, rules } } }
  expect((await apply(file, '--dry-run')).out).toMatch(/^dark-mode in production\n {2}Everyone gains the feature.\n/)
  expect((await apply(file)).err.match(/Everyone gains/g)).toHaveLength(1)
})

import { execFileSync } from 'node:child_process'
import { expect, onTestFinished, test, vi } from 'vitest'
import { runCli } from '../../src/cli/cli.ts'
import { createProgram } from '../../src/cli/commands.ts'
import { adminKey } from '../http/access-keys.ts'
import { createNodeToAsk } from './mesh-to-ask.ts'
import { recordingTerminal } from './recording-terminal.ts'

async function node() {
  const asked = await createNodeToAsk()
  return { ...asked, run: (line: string, ...more: readonly string[]) => asked.run(...line.split(' '), ...more) }
}

test('--help fits one screen, names only existing commands, and its topics have the others', async () => {
  const { run } = await node()
  const { out } = await run('--help')
  const lines = out.trimEnd().split('\n')
  expect(lines.length).toBeLessThan(24)
  expect(lines.filter((line) => line.length > 80)).toEqual([])
  const namesIn = (page: string): string[] => page.match(/(?<=^ {2})[a-z][a-z-]*(?=[ |])/gm) ?? []
  const all = namesIn((await run('help all')).out)
  expect(all).toEqual(expect.arrayContaining(namesIn(out)))
  const taught: string[] = []
  for (const topic of lines.at(-1)?.trim().split(', ') ?? []) taught.push(...namesIn((await run(`help ${topic}`)).out))
  const others = all.filter((name) => !taught.includes(name))
  expect(others).toEqual(['environment', 'segment', 'history', 'rollback', 'help', 'completion'])
  expect(await run('help nothing')).toMatchObject({ code: 2, err: expect.stringContaining('targeting') })
})

test('help all lists all commands in groups, and serve --help the settings', async () => {
  const { run } = await node()
  const { out } = await run('help all')
  for (const command of createProgram({}, recordingTerminal().terminal).commands)
    expect(out).toMatch(new RegExp(`^  ${command.name()}[ |]`, 'm'))
  expect(out).toMatch(/^Flags:.*^Releases:.*^History and usage:.*^Access and approvals:.*^Cluster nodes:/ms)
  for (const word of ['dashboard', 'guarded rollout', 'SSO', 'cluster']) expect(out).toContain(word)
  expect(out).not.toContain('--mesh-port')
  const settings = (await run('serve --help')).out
  expect(settings).toMatch(/--server-namespaces \S+\n {28}\S/)
  expect(settings.match(/^ {2}--\S+.*$/gm)?.filter((line) => !/^ {2}--\S+( \S+)?( {2}|$)/.test(line))).toEqual([])
})

test('the usage of a command puts its arguments before options that take lists', async () => {
  const { run } = await node()
  expect((await run('release --help')).out).toMatch(/^Usage: flags-mesh release <key> \[options\]\n/)
  expect((await run('get --help')).out).toMatch(/^Usage: flags-mesh get \[options\] <key>\n/)
})

test.each([
  ['list', 'flags-mesh create KEY'],
  ['segments', 'flags-mesh segments set KEY'],
  ['keys list', 'flags-mesh keys create NAME'],
  ['audit', 'flags-mesh create KEY'],
  ['webhooks', 'flags-mesh webhooks add URL'],
  ['people', 'flags-mesh people allow'],
  ['protect', 'flags-mesh protect NAME'],
  ['profiles', 'flags-mesh login URL'],
  ['rollouts', 'flags-mesh release KEY'],
  ['list --prefix zzz', 'No flag starts with zzz.'],
  ['proposals', 'No open proposals.'],
])('an empty result of %s is one line', async (line, text) => {
  const { code, out, err } = await (await node()).run(line)
  expect([code, out.split('\n'), err]).toEqual([0, [expect.stringContaining(text), ''], ''])
})

test('a key for a created environment without flags has no warning, and the list marks browser keys', async () => {
  const { run } = await node()
  await run('environments create production')
  expect((await run('keys create orders-api --role evaluate --environment production')).err).not.toContain('warning')
  await run('keys create shop --role evaluate --browser')
  expect((await run('keys list')).out).toMatch(/ orders-api +evaluate +all .*\n.* shop +evaluate \(browser\) /)
})

test('audit says what has changed in one environment in the last hour', async () => {
  const { run, env } = await node()
  for (const name of ['staging', 'production']) await run(`environments create ${name}`)
  await run('create pay')
  await run('rollout pay 25 -e production --reason', `ticket 812 ${'long reason '.repeat(30)}`)
  await run('on pay -e staging')
  await run('freeze production --until +2h')
  const lines = (await run('audit --since 1h -e production')).out.trimEnd().split('\n')
  expect(lines).toEqual([
    expect.stringMatching(/^AT .* DETAILS$/),
    expect.stringMatching(/production is frozen from .* until .* UTC$/),
    expect.stringMatching(/flag pay .* \[production\] Everyone: on → 25% on and 75% off -- ticket 812/),
    expect.stringMatching(/created +flag pay/),
    expect.stringMatching(/Environment production created$/),
  ])
  expect((await run('audit --from 1h -e staging --limit 1')).out).toMatch(/\[staging\] Switch: off → on\n$/)
  expect((await run('audit --to 1h')).out).toBe('No matching changes.\n')

  const { terminal, output } = recordingTerminal()
  await runCli(['history', 'pay'], env, async () => undefined, { ...terminal, columns: 100 })
  expect(output.out).toContain('\n  | [production] Everyone: on → 25% on')
  expect(Math.max(...output.out.split('\n').map(({ length }) => length))).toBeLessThanOrEqual(100)
  env.FLAGS_ENVIRONMENT = 'production'
  expect((await run('audit')).out).toContain('[staging]')
})

test('history names the node, and a restored flag', async () => {
  const { run, url } = await node()
  for (const line of ['create pay', 'delete pay', 'restore pay']) await run(line)
  const [{ node: id }] = JSON.parse((await run('history pay --json')).out).versions
  const send = fetch
  vi.stubGlobal('fetch', async (target: string, init: RequestInit) =>
    String(target).startsWith(`${url}/api/v1/mesh`)
      ? Response.json({ members: [{ id, name: 'flags-1' }] })
      : send(target, init),
  )
  onTestFinished(() => void vi.unstubAllGlobals())
  for (const line of ['history pay', 'audit']) expect((await run(line)).out).toMatch(/ flags-1 +restored/)
})

test('delete, stale and usage name the services that use a flag', async () => {
  const { run, as } = await node()
  await run('environments create production')
  await as(adminKey, 'POST', '/flags', { key: 'old-banner', expectedUntil: '2026-01-31T00:00:00Z' })
  await run('create unused')
  const secret = (await run('keys create orders-api --role evaluate --environment production')).out.trim()
  for (const user of ['ann', 'bob']) await as(secret, 'GET', `/flags/old-banner/evaluate?user_id=${user}`)
  expect((await run('stale')).out).toMatch(/^old-banner .* in the last minute +orders-api +remove its uses$/m)
  expect((await run('usage old-banner')).out).toContain('Last evaluated in the last minute, by orders-api.')
  expect(await run('delete old-banner unused')).toMatchObject({
    code: 0,
    out: 'Deleted old-banner, unused.\n',
    err: expect.stringMatching(
      /^old-banner and unused in .*\n.*\nwarning: The flag old-banner is in use: 2 evaluations in production in the last 24 hours, by orders-api\.[^\n]*\n(?!warning)/,
    ),
  })
})

test('the error for a missing variation names those that are new, and the result names each share', async () => {
  const { run } = await node()
  await run('create page-size --type number --variation small=20 large=50 --on')
  expect((await run('rollout page-size 5')).err).toMatch(/^--variation is required.* No user gets these yet: large\./)
  expect((await run('rollout page-size 5 --variation small')).out).toBe(
    'Set page-size to 5% small, 95% large.\ndefault: On: 5% small, 95% large\n',
  )
})

test('commands accept relative times', async () => {
  const { run, flag } = await node()
  await run('create pay --on')
  const beforeMs = Date.now()
  expect((await run('rollout pay 50 --at +2h')).out).toMatch(/^Set pay to 50% of users from 2/)
  const { fallthrough } = (await flag('pay')) as { fallthrough: { rollout: { schedule: [{ at: string }] } } }
  const plannedAtMs = Date.parse(fallthrough.rollout.schedule[0].at) - 7_200_000
  expect([plannedAtMs > beforeMs - 1_000, plannedAtMs < Date.now() + 1_000]).toEqual([true, true])
  expect((await run('off pay --at -2h')).err).toContain('in the past')
})

test('a new rule comes before the rule that keeps existing users, and why explains it without paths', async () => {
  const { run } = await node()
  await run('create pay --on')
  await run('rollout pay 0 --keep-existing signedUp')
  expect((await run('rule add pay --serve off --if', 'country in DE,FR')).out).toBe(
    'Added rule 1 to pay, before the rules that keep existing users.\ndefault: On: 2 rules, otherwise off\n',
  )
  const why = async (country: string) => (await run(`why pay -u ann -c country=${country} -c signedUp=2020-01-01`)).out
  expect(await why('FR')).toMatch(/^Switch +on\nRule 1 +yes +country \(FR\) is one of DE, FR\n.*^variation +off$/ms)
  expect(await why('US')).toMatch(/^Rule 1 +no +country \(US\) .*^Rule 2 +yes +signedUp .*^variation +on$/ms)
})

test('diff can tell a difference from invalid usage, and protect names --remove', async () => {
  const { run, env } = await node()
  const file = `${env.XDG_CONFIG_HOME}/flags.json`
  await run('create pay')
  await run(`export ${file}`)
  await run('on pay')
  const codes = []
  for (const options of ['', ' --exit-code 4', ' --exit-code 4 --wrong'])
    codes.push((await run(`diff -f ${file}${options}`)).code)
  expect(codes).toEqual([2, 4, 2])
  expect(await run('protect production --approvals 0')).toMatchObject({
    code: 1,
    err: expect.stringContaining('--remove'),
  })
})

test('bash can read the completion twice', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined)
  onTestFinished(() => log.mockRestore())
  await runCli(['completion', 'bash'], {}, async () => undefined, recordingTerminal().terminal)
  const script = log.mock.calls.join('\n')
  const input = `exec 2>&1\n${script}\n${script}\necho "$ShellCompDirectiveNoSpace"`
  expect(execFileSync('bash', { input, encoding: 'utf8' })).toBe('2\n')
})

test('commands that name a former key keep the targets and rules of the renamed flag', async () => {
  const { run, flag } = await node()
  for (const line of ['create pay', 'target pay ann --serve on']) await run(line)
  await run('rule add pay --serve on --if', 'country eq DE')
  for (const line of ['rename pay wallet', 'target pay bob --serve on', 'release pay --guard error']) await run(line)
  await run('rule add pay --serve on --if', 'country eq FR')
  expect(await flag('wallet')).toMatchObject({
    overrides: { targetingKey: { ann: 'on', bob: 'on' } },
    rules: [{}, {}],
    fallthrough: { rollout: { guards: [{ event: 'error' }] } },
  })
})

import { expect, onTestFinished, test, vi } from 'vitest'
import { runCli } from '../../../src/cli/cli.ts'
import type { Flag } from '../../../src/evaluation/model/model.ts'
import { findDefaultRollout } from '../../../src/evaluation/model/served.ts'
import { createMeshToAsk, createNodeToAsk } from '../../cli/mesh-to-ask.ts'
import { recordingTerminal } from '../../cli/recording-terminal.ts'
import { adminKey } from '../../http/access-keys.ts'
import { signIn, signInMeshKeyring } from '../../http/signed-in.ts'

/** Returns a node with two created environments and the flag `pay`. */
async function company() {
  const node = await createNodeToAsk()
  for (const name of ['staging', 'production']) await node.as(adminKey, 'PUT', `/environments/${name}`)
  await node.as(adminKey, 'POST', '/flags', { key: 'pay' })
  const live = (line: string) => node.run(...line.split(' '), '-e', 'production')
  const rollout = async (key = 'pay') => findDefaultRollout((await node.flag(key)) as unknown as Flag, 'production')
  /** The first percentage of each step. */
  const steps = async (key?: string) => {
    const { weights = [], schedule = [] } = (await rollout(key)) ?? {}
    return [weights, ...schedule.map((step) => step.weights)].map(([first]) => (first?.weight ?? 0) / 100)
  }
  return { ...node, live, rollout, steps }
}

test('one command turns a flag on in one environment, with its steps and its guard', async () => {
  const { live, run, rollout, steps } = await company()
  const { code, out, err } = await live('release pay --steps 5 25 50 100 --every 2h --guard crash --worse-by 20%')
  expect([code, out]).toEqual([
    0,
    expect.stringMatching(/^Started the release of pay in production\. .*\nproduction: On for 5% \(25% from/),
  ])
  expect(err).toMatch(/^Plan for pay in production:\n +now +On for 5%\n.* UTC +On for 25%\n.*50%\n.*On for everyone\n/)
  expect(err).toMatch(/guard +turn off if crash events increase by more than 20%\n/)
  expect(err).toContain('warning: No application has reported the event crash in production')
  expect(await steps()).toEqual([5, 25, 50, 100])
  const { schedule = [], guards } = (await rollout()) ?? {}
  expect(Date.parse(schedule[1]?.at ?? '') - Date.parse(schedule[0]?.at ?? '')).toBe(7_200_000)
  expect(guards).toEqual([JSON.parse('{"event":"crash","against":"off","worseBy":{"relative":0.2},"then":"off"}')])
  expect((await run('list')).out).toMatch(/^pay +boolean +Off +On for 5% \(25% from .* UTC\) +Off /m)
  expect((await run('rollouts')).out).toMatch(/^pay +production +On for 5% +25% from .* UTC +crash: No data yet\n$/m)
})

test('a dry run and a declined question change nothing, and an event that arrives has no warning', async () => {
  const { live, as, env, rollout } = await company()
  await as(adminKey, 'POST', '/track?environment=production', {
    events: [{ event: 'error', context: { targetingKey: 'ann' } }],
  })
  expect(await live('release pay --guard error --dry-run')).toEqual({
    code: 0,
    out: expect.stringMatching(/^Plan/),
    err: '',
  })
  expect((await live('release pay --guard Error --dry-run')).err).toContain('Did you mean error?')
  expect((await live('release pay --guard crash --dry-run')).err).toContain('Applications report error.')
  expect((await live('release pay --guard error --steps 100 --dry-run')).out).toContain('needs a step below 100%')
  expect((await live('release pay --dry-run')).err).toContain('this release has no guard')
  const terminal = { ...recordingTerminal().terminal, confirm: async () => false }
  expect(await runCli(['release', 'pay', '-e', 'production'], env, async () => undefined, terminal)).toBe(1)
  expect(await rollout()).toBeUndefined()
})

test.each([
  ['release pay', 1, 'Choose one with -e: production, staging, default.'],
  ['release pay -e prod', 1, 'There is no environment prod. Did you mean production? Nothing'],
  ['release pay -e live', 1, 'There is no environment live. Choose one of default, production, staging.'],
  ['release pay -e production --steps 50 25', 1, 'The steps must increase'],
  ['release pay -e production --steps half', 2, 'A step is a number from 0 to 100'],
  ['release pay -e production --every 0m', 2, 'such as 30m, 1h or 2d'],
  ['release pay -e production --then pause', 2, 'need --guard'],
  ['release pay -e production --stop-if errors>1 --then pause', 2, 'always turn the flag off'],
  ['release pay -e production --variation new', 1, 'pay has on, off. Use --variation.'],
  ['guards add pay --event error', 1, 'There are several environments.'],
  ['guards add pay --event error -e production', 1, 'run flags-mesh release pay --guard error -e production'],
  ['guards add pay -e production', 2, 'flags-mesh guards add KEY --event error'],
])('%s is rejected with advice', async (line, code, advice) => {
  const { run, flag } = await company()
  const before = await flag('pay')
  expect(await run(...line.split(' '))).toMatchObject({ code, err: expect.stringContaining(advice) })
  expect(await flag('pay')).toEqual(before)
})

test('a release takes the feature from no user', async () => {
  const { live, steps, rollout } = await company()
  await live('on pay')
  expect((await live('release pay')).err).toContain('already have the variation on')
  await live('rollout pay off=70 on=30 --by company')
  expect((await live('release pay --steps 5 100')).err).toContain('Begin with 30 or more')
  expect((await live('release pay --by team')).err).toMatch(
    /another split would take it from them.*rollout to 0% first/,
  )
  expect((await live('release pay')).err).toContain('On for 30% of companies')
  // The order of the variations decides who has which.
  expect([await steps(), (await rollout())?.bucketBy]).toEqual([[70, 50, 0], 'company'])
  await live('rollout pay 0')
  expect((await live('release pay --by team')).code).toBe(0)
})

test('the users outside a release keep their variation, also if it is not the off variation', async () => {
  const { run, live, rollout } = await company()
  await run('create', 'size', '--variation', 'small=20', 'medium=30', 'large=50')
  await live('set size enabled=true fallthrough.variation=medium')
  expect((await live('release size --guard error')).err).toContain('On: 5% large, 95% medium')
  expect((await rollout('size'))?.guards).toMatchObject([{ against: 'medium' }])
})

test('a stopped release is listed first, and starts again only with --resume', async () => {
  const { run, live, steps, rollout } = await company()
  await run('create', 'search')
  for (const key of ['pay', 'search']) await live(`release ${key} --steps 25 100 --guard error`)
  await live('off search --hold --reason slow')
  expect((await run('releases')).out).toMatch(
    /^search is stopped: admin turned it off in production at .* UTC \(slow\)\.\nAfter the fix: flags-mesh release search --resume -e production\n\nFLAG.*\nsearch +production +Off +stopped +error\npay /,
  )
  expect(JSON.parse((await live('rollouts --json')).out).rollouts).toMatchObject([
    { key: 'search', enabled: false, stop: { reason: 'slow' } },
    { key: 'pay', enabled: true, next: { weights: [{ weight: 10_000 }, { weight: 0 }] }, guards: [{ event: 'error' }] },
  ])
  expect((await live('guards search')).out).toContain('Waits for the flag to be on')
  expect(await live('release search')).toMatchObject({ code: 1, err: expect.stringContaining('add --resume') })
  expect((await live('release search --resume')).code).toBe(0)
  expect([await steps('search'), (await rollout('search'))?.guards?.length]).toEqual([[25, 100], 1])
  expect((await live('rollouts')).out).not.toContain('stopped')
  await run('create', 'plain')
  for (const line of ['rollout plain 5', 'on plain', 'off plain --hold']) await live(line)
  expect((await live('rollouts')).out).toContain('After the fix: flags-mesh on plain -e production')
})

test('a release resumes with its own steps and interval, from the start if it was off', async () => {
  const { live, steps, rollout, as } = await company()
  await live('release pay --steps 1 10 30 100 --every 2d --guard error')
  // As the button Next step does.
  const [next, ...schedule] = (await rollout())?.schedule ?? []
  const change = (rollout: object) =>
    as(adminKey, 'PATCH', '/flags/pay?environment=production', { fallthrough: { rollout } })
  await change({ weights: next?.weights, schedule })
  await live('off pay --hold')
  expect((await live('release pay --resume')).out).toMatch(/^Resumed the release of pay in production\./)
  const [second, third] = (await rollout())?.schedule ?? []
  expect([await steps(), Date.parse(third?.at ?? '') - Date.parse(second?.at ?? '')]).toEqual([
    [1, 10, 30, 100],
    172_800_000,
  ])

  await live('rollout pay 20')
  await live('release pay --resume --every 5m')
  expect(await steps()).toEqual([20, 30, 100])
  expect((await live('release pay --dry-run')).err).toMatch(/replaces the schedule of pay, whose next step is 30% from/)
})

test('a release without earlier steps resumes with the usual ones, and with its guarded variation', async () => {
  const { run, live } = await company()
  await run('create', 'size', '--variation', 'small=20', 'medium=30', 'large=50')
  for (const line of ['rollout size large=5 small=95', 'guards add size --event error', 'off size --hold'])
    await live(line)
  expect((await live('release size --resume')).err).toMatch(
    /On: 5% large, 95% small.*the history has no earlier steps/s,
  )
})

test('commands do not take a failed request for the absence of stops', async () => {
  const { live, flag } = await company()
  for (const line of ['release pay --guard error', 'off pay --hold']) await live(line)
  const [stopped, send] = [await flag('pay'), fetch]
  vi.stubGlobal('fetch', async (target: string, init: RequestInit) =>
    String(target).includes('/stops')
      ? Response.json({ detail: 'The node is busy.' }, { status: 503 })
      : send(target, init),
  )
  onTestFinished(() => void vi.unstubAllGlobals())
  for (const line of ['release pay', 'rollouts'])
    expect(await live(line)).toEqual({ code: 1, out: '', err: 'The node is busy.\n' })
  expect(await flag('pay')).toEqual(stopped)
  expect(await live('list')).toMatchObject({
    code: 0,
    err: 'warning: could not read which flags are stopped: The node is busy.\n',
  })
})

test('advice leads to the right environment, says who gets the feature, and does not end an emergency', async () => {
  const { run, live } = await company()
  expect((await live('guards pay')).out).toContain('Add one: flags-mesh release pay --guard error -e production')
  expect((await live('target pay ann --serve on')).out).toContain('production: Off')
  await live('release pay --guard error')
  expect((await run('guards', 'pay')).out).toBe(
    'pay has no guards in default. It has guards in production: flags-mesh guards pay -e production\n',
  )
  for (const command of ['rollouts', 'audit'])
    expect((await run(command, '-e', 'prod')).err).toContain('There is no environment prod. Did you mean production?')
  await live('off pay --hold --reason slow')
  expect((await live('rollout pay 20')).out).toMatch(/ in production\.\nproduction: Off\n$/)
})

test('guards are added and removed alone, and an environment keeps the rollout that it inherits', async () => {
  const { run, live, rollout, flag } = await company()
  await run('rollout', 'pay', '30')
  expect((await live('guards add pay --event error --worse-by 20% --then off')).out).toBe(
    'Added a guard to pay in production: turn off if error events increase by more than 20%.\nproduction: Off\n',
  )
  await live('guards add pay --event purchase --better up')
  await live('guards add pay --event error')
  expect(await rollout()).toMatchObject({
    weights: [{ weight: 3_000 }, {}],
    guards: [{ better: 'up' }, { event: 'error' }],
  })
  expect(await flag('pay')).not.toHaveProperty('fallthrough.rollout.guards')
  expect((await live('guards remove pay --event eror')).err).toContain('Its guards watch purchase, error.')
  for (const event of ['purchase', 'error']) await live(`guards remove pay --event ${event}`)
  expect(await rollout()).not.toHaveProperty('guards')
})

test('guards still shows a flag with the name of a subcommand', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'add')
  expect(await run('guards', 'add', '--json')).toEqual({ code: 0, out: '{"guards":[],"warnings":[]}\n', err: '' })
})

test('a release in a protected environment becomes a proposal', async () => {
  const { run } = await createMeshToAsk(0, { signIn, meshKeyring: signInMeshKeyring })
  for (const line of [
    'people allow groups=staff --role write',
    'environments create production',
    'create pay',
    'protect production',
  ])
    await run(...line.split(' '))
  expect(await run('release', 'pay', '-e', 'production')).toMatchObject({
    code: 3,
    err: expect.stringContaining('The change needs'),
  })
  expect((await run('rollouts')).out).toMatch(/^No release is in progress/)
  const [{ id }] = JSON.parse((await run('proposals', '--json')).out).proposals
  const { out } = await run('proposals', 'show', id)
  expect(out).toMatch(/^Plan for pay in production:\n +after the approval +On for 5%\n.*On for 25%$/m)
  expect(out).toContain('2 approvals, one more because an API key has proposed it')
})

test.each(['release pay --next', 'rollout pay 50', 'rollout pay 100', 'set pay fallthrough={"variation":"on"}'])(
  'a team resumes its own plan after "%s", the kill switch and an undo',
  async (mistake) => {
    const { run, env } = await createNodeToAsk()
    await run('init', 'production')
    const key = await run('keys', 'create', 'team', '--role', 'write', '-n', 'shop')
    Object.assign(env, { FLAGS_API_KEY: key.out.trim() })
    const live = (line: string) => run(...line.split(' '), '-e', 'production')
    await run('create', 'pay')
    await live('release pay --steps 1 2 10 --every 1d --min-users 1000 --guard error')
    expect(await live(mistake)).toMatchObject({ code: 0 })
    const { version } = JSON.parse((await run('get', 'pay', '--json')).out)
    await live('off pay --hold')
    expect(await run('undo', version)).toMatchObject({ code: 0 })
    expect((await live('release pay --resume')).err).toMatch(
      /On for 1%\n.*On for 2%, after .* 1,000 users\n.*On for 10%/,
    )
  },
)

test('a release warns if its guard would turn off a flag that has no off variation', async () => {
  const { as, live } = await company()
  const flags = { dark: { state: 'DISABLED', variants: { on: true, off: false }, defaultVariant: 'off' } }
  await as(adminKey, 'POST', '/import?format=flagd&environment=production', { flags })
  const preview = async (options: string) => (await live(`release dark --dry-run ${options}`)).err
  expect(await preview('--guard error')).toMatch(/no off variation.*set dark offVariation=off -e production/)
  expect(await preview('--guard error --then pause')).not.toContain('no off variation')
})

import { writeFileSync } from 'node:fs'
import { afterEach, expect, test, vi } from 'vitest'
import { describeSettings } from '../../../src/authoring/description/settings-text.ts'
import { formatBody } from '../../../src/features/webhooks/chat.ts'
import { listWaitingNotifications } from '../../../src/features/webhooks/notifications.ts'
import { createMeshToAsk } from '../../cli/mesh-to-ask.ts'
import { temporaryFolder } from '../../cli/temporary-folder.ts'
import { adminKey } from '../../http/access-keys.ts'
import { sessionsOf, signIn, signInMeshKeyring } from '../../http/signed-in.ts'
import { heavy } from '../../support/heavy.ts'
import { releasesOf } from '../../support/in-memory/features.ts'

afterEach(() => void vi.useRealTimers())

const release = 'release pay --steps 25 50 100 --every 10m --guard error -e production'

/** Returns a node with the flag `pay`, and with a clock that only the test moves. */
async function company(first = 'init staging production') {
  vi.setSystemTime(Date.now())
  const { run: runWords, env, beds } = await createMeshToAsk(0, { signIn, meshKeyring: signInMeshKeyring })
  const [{ app, catalog }] = beds as [(typeof beds)[number]]
  const run = (line: string) => runWords(...line.split(' '))
  const post = async (url: string, payload: object, key = adminKey) =>
    (await app.inject({ method: 'POST', url, payload, headers: { 'x-api-key': key } })).json()
  let users = 0
  await run(first)
  await run('create pay')
  return {
    run,
    post,
    get: async (url: string) => (await app.inject({ url, headers: { 'x-api-key': adminKey } })).json(),
    catalog,
    signIn: (name: string) => Object.assign(env, { FLAGS_API_KEY: sessionsOf(catalog)(name) }),
    /** Evaluates the flag for new users until `count` of them have the feature. Each can report an event. */
    async visit(count: number, { event = '', flagKey = 'pay', environment = 'production', idSuffix = '' } = {}) {
      for (let served = 0; served < count; ) {
        const context = { targetingKey: `user-${users++}` }
        expect(users).toBeLessThan(2_000)
        if (!(await post(`/evaluate?environment=${environment}`, { flagKey, context })).value) continue
        served++
        if (event)
          await post(`/track?environment=${environment}`, {
            events: [{ event, context: { targetingKey: context.targetingKey + idSuffix } }],
          })
      }
    },
    /** Returns what users get after the node has checked its releases at a later time. */
    async after(minutes: number, environment = 'production') {
      vi.setSystemTime(Date.now() + minutes * 60_000)
      await releasesOf(catalog).checkRollouts()
      // This write ends after those of the check.
      await run(`set pay description=${users++}`)
      const flag = catalog.flags.get('default', catalog.currentKey('default', 'pay'))
      return flag && describeSettings(flag, environment, Date.now())
    },
  }
}

test('a step needs its interval and its own users, and says what it waits for', async () => {
  const { run, visit, after, catalog } = await company()
  expect((await run(`${release} --min-users 10`)).err).toMatch(/then +On for 50%, after 10 minutes and 10 users\n/)
  await visit(10)
  expect(await after(9)).toBe('On for 25%')
  expect(await after(2)).toBe('On for 50%')
  await visit(9)
  expect(await after(600)).toBe('On for 50%')
  expect((await run('rollouts')).out).toContain('100% waits for users (9 of 10)')
  const news = () => listWaitingNotifications(releasesOf(catalog).waiting.list(Date.now()), Date.now())
  const [{ id = '', body = '' } = {}] = news()
  expect(formatBody('slack', body, null)).toContain('In production, the release of pay waits for:\\n• users (9 of 10)')
  await visit(1)
  expect([await after(0), news()], 'the events of the last user can still arrive').toMatchObject([
    'On for 50%',
    [{ id }],
  ])
  expect(await after(1)).toBe('On for everyone')
  expect(await run('stale --fail')).toMatchObject({ code: 0, out: expect.stringMatching(/^pay .* remove its uses$/m) })
  for (const line of ['create unused', 'on unused -e production']) await run(line)
  expect((await run('stale')).out).toMatch(/^unused +release finished .* wait for 7 days of usage data$/m)
  await after(8 * 1_440)
  expect((await run('stale')).out).toMatch(/^unused .* flags-mesh delete unused -n default$/m)
  const source = temporaryFolder()
  writeFileSync(`${source}/shop.js`, "flags.isEnabled('unused', user)")
  expect((await run(`stale --source ${source}`)).out).toMatch(/^unused .*shop.js:1 +remove its uses$/m)
})

test.each(['', ' --min-users 10'])('a person takes the steps of "release%s" by hand', heavy, async (option) => {
  const { run } = await company()
  await run(release + option)
  const next = () => run('release pay --next -e production')
  expect((await next()).out).toMatch(/^Took the next step of pay\.\nproduction: On for 50% \(100% /)
  expect((await next()).out).toBe('Took the next step of pay.\nproduction: On for everyone\n')
  expect((await next()).code).toBe(1)
})

test.each([
  ['error', 8, 'the guard for error, which suspects harm'],
  ['errors', 8, 'the event error (only errors arrives)'],
])('a step waits if its few users report %s', heavy, async (event, count, reason) => {
  const { run, visit, after } = await company()
  await run(`${release} --min-users 5`)
  await visit(count, { event })
  expect(await after(60)).toBe('On for 25%')
  expect((await run('rollouts')).out).toContain(`waits for ${reason}`)
})

test('clear harm among a few users stops a release, whose evidence survives renames', async () => {
  const { run, visit, after } = await company()
  await run(`${release} --min-users 100`)
  for (const line of ['rename pay wallet', 'rename wallet purse']) {
    await visit(4, { event: 'error' })
    expect(await after(1)).toBe('On for 25%')
    expect(await run(line)).toMatchObject({ code: 0, out: expect.not.stringContaining('loses') })
  }
  await visit(4, { event: 'error', flagKey: 'purse' })
  expect(await after(1)).toBe('Off')
  await run('release purse --resume -e production')
  expect(await after(60)).toBe('On for 25%')
  expect((await run('rollouts')).out).toContain('50% waits for users (0 of 100)')
})

test.each(['off pay', 'off pay --hold', 'set pay enabled=false'])(
  'after "%s", a release has its percentage',
  heavy,
  async (off) => {
    for (const option of ['', ' --min-users 1']) {
      const { run, visit, after } = await company()
      await run(release + option)
      await visit(1)
      await run(`${off} -e production`)
      expect(await after(60)).toBe('Off')
      await run('on pay -e production')
      expect(await after(1)).toBe('On for 25%')
    }
  },
)

test.each(['', ' --min-users 1'])('the steps of "release%s" begin at one approval for all', heavy, async (option) => {
  const { run, signIn, visit, after } = await company()
  for (const line of ['people allow groups=staff --role write', 'protect production']) await run(line)
  signIn('ada')
  const [, id] = /proposals\/(\w+)/.exec((await run(release + option)).err) ?? []
  expect(await after(200)).toBe('Off')
  signIn('bob')
  expect((await run(`proposals approve ${id}`)).out).toContain('Applied')
  await visit(1)
  expect([await after(9), await after(2)]).toEqual(['On for 25%', 'On for 50%'])
})

test('a write that ends a release has a warning in its dry run and in its response', async () => {
  const { run, post } = await company()
  await run(release)
  const flags = [{ key: 'pay', environments: { production: { enabled: true } } }]
  const message = 'has a running release, and this change cancels its remaining steps and its guards'
  for (const query of ['?dryRun=true', ''])
    expect((await post(`/import${query}`, { flags })).warnings).toContainEqual(expect.objectContaining({ message }))
})

test('a release in default names the environments that serve it, and takes the feature from no user', async () => {
  const { run, visit, after } = await company('environments create production')
  for (const line of ['environments create eu --inherit', 'on pay -e production']) await run(line)
  const { err } = await run('release pay --steps 25 50 --min-users 3 -e default')
  expect(err).toMatch(/^Plan for pay in default and eu:/)
  await visit(3, { environment: 'eu' })
  expect([await after(61, 'default'), await after(0)]).toEqual(['On for 50%', 'On for everyone'])
})

test('an unguarded release also begins at its approval', heavy, async () => {
  const { run, signIn, after } = await company()
  for (const line of ['people allow groups=staff --role write', 'protect production']) await run(line)
  signIn('ada')
  const [, id] = /proposals\/(\w+)/.exec((await run(release.replace(' --guard error', ''))).err) ?? []
  await after(200)
  signIn('bob')
  await run(`proposals approve ${id}`)
  expect([await after(9), await after(2)]).toEqual(['On for 25%', 'On for 50%'])
})

test.each([
  [release.replace(' 100', ''), 'rollout pay 80 --at +1h'],
  ['on pay', 'rollout pay 25', 'rollout pay 80 --at +1h'],
  ['on pay', 'rollout pay 25', 'guards add pay --event error', 'rollout pay 80 --at +1h'],
  ['on pay', 'rollout pay 25', 'rollout pay 80 --at +1h', 'guards add pay --event error'],
])('a date from --at stays fixed while the flag is off: %#', heavy, async (...lines) => {
  const { run, after } = await company()
  for (const line of [...lines, 'off pay'])
    expect((await run(`${line.replace(' -e production', '')} -e production`)).code).toBe(0)
  await after(55)
  await run('on pay -e production')
  expect([await after(4), await after(2), await after(60)]).toEqual(['On for 25%', 'On for 80%', 'On for 80%'])
})

test('a release stands still during a scheduled switch-off', heavy, async () => {
  const { run, after } = await company()
  for (const line of [release, 'off pay --at +15m -e production', 'on pay --at +2h -e production']) await run(line)
  const served = []
  for (const minutes of [11, 10, 100, 4, 2]) served.push(await after(minutes))
  expect(served).toEqual(['On for 50%', 'Off', 'On for 50%', 'On for 50%', 'On for everyone'])
})

test('a release in the form of 0.4.0 continues after its file has turned it off and on', async () => {
  const { post, after } = await company()
  const weights = (on: number) => [
    { variation: 'on', weight: on * 100 },
    { variation: 'off', weight: 10_000 - on * 100 },
  ]
  const schedule = [50, 100].map((on, index) => ({
    at: new Date(Date.now() + (index + 1) * 600_000).toISOString(),
    weights: weights(on),
  }))
  const guards = JSON.parse('[{"event": "error", "against": "off", "then": "off"}]')
  const fallthrough = { rollout: { weights: weights(25), schedule, guards } }
  const served = []
  for (const [enabled, minutes] of [
    [true, 15],
    [false, 600],
    [true, 4],
    [true, 2],
  ] as const) {
    const flags = [{ key: 'pay', environments: { production: { enabled, fallthrough } } }]
    await post('/import', { flags })
    expect((await post('/import?dryRun=true', { flags })).changes).toEqual([])
    served.push(await after(minutes))
  }
  expect(served).toEqual(['On for 50%', 'Off', 'On for 50%', 'On for everyone'])
})

test('a file with the same plan leaves a waiting release where it is, unlike an export of an earlier time', async () => {
  const { run, get, post, after } = await company()
  await run(`${release} --min-users 5`)
  const [file, then] = [await get('/export'), new Date().toISOString()]
  await after(1)
  for (const expected of ['On for 50%', 'On for everyone']) {
    await run('release pay --next -e production')
    await post('/import', file)
    expect((await post('/import?dryRun=true', file)).changes).toEqual([])
    expect(await after(1)).toBe(expected)
  }
  await post('/import', await get(`/export?at=${then}`))
  expect(await after(1)).toBe('On for 25%')
})

test.each(['', ' --min-users 1'])(
  'only a pause of "release%s" passes a protection and a freeze',
  heavy,
  async (option) => {
    const { run, visit, after } = await company()
    for (const line of [release + option, 'protect production']) await run(line)
    const { out, err } = await run('freeze production --until +1h')
    expect((out + err).match(/pay at/g) ?? []).toHaveLength(option ? 0 : 2)
    for (const line of ['rollout pay 26', 'rollout pay 25 --by company', 'release pay --next'])
      expect((await run(`${line} -e production`)).err).toContain('is frozen')
    expect((await run('rollout pay 25 -e production')).code).toBe(0)
    await visit(1)
    expect(await after(120)).toBe('On for 25%')
  },
)

test('a step waits for an unreachable member that only a peer knows', heavy, async () => {
  const { run, visit, after, catalog } = await company()
  const { mesh } = releasesOf(catalog)
  mesh.peersMissNodes = true
  await run(`${release} --min-users 1`)
  await visit(1)
  expect(await after(30)).toBe('On for 25%')
  mesh.peersMissNodes = false
  expect(await after(0)).toBe('On for 50%')
})

test('the plan of a time-based release says that an outage does not stop it', heavy, async () => {
  const { run } = await company()
  expect((await run(`${release} --dry-run`)).out).toMatch(/even during an outage.*--min-users/)
  expect((await run(`${release} --dry-run --min-users 1`)).out).not.toContain('outage')
})

test('a release that waits for users takes one step after an outage', heavy, async () => {
  const { run, visit, after } = await company()
  await run(`${release} --min-users 1`)
  await visit(5)
  expect([await after(300), await after(0), await after(300)]).toEqual(['On for 50%', 'On for 50%', 'On for 50%'])
})

test('a step waits out a freeze', heavy, async () => {
  const { run, visit, after } = await company()
  for (const line of [`${release} --min-users 1`, 'freeze production --until +1h']) await run(line)
  await visit(1)
  expect(await after(30)).toBe('On for 25%')
  expect((await run('rollouts')).out).toContain('50% waits for the end of the freeze')
  expect(await after(31)).toBe('On for 50%')
})

test.each([
  ['--min-users 1', { event: 'error', idSuffix: '@example.com' }, "error events from the flag's users"],
  ['--min-events 1', { event: 'checkout_failed' }, 'error events (0 of 1)'],
])('with %s, a blind guard holds the release until it counts an event', heavy, async (option, blind, reason) => {
  const { run, visit, after } = await company()
  await run(`${release} ${option}`)
  await visit(5, blind)
  expect(await after(600)).toBe('On for 25%')
  expect((await run('rollouts')).out).toContain(`waits for ${reason}`)
  await visit(1, { event: 'error' })
  expect(await after(1)).toBe('On for 50%')
})

test('a pausing guard keeps its evidence across steps, until the release is resumed', heavy, async () => {
  const { run, get, visit, after } = await company()
  const { out, err } = await run(
    'release pay --steps 10 11 12 100 --min-users 1 --guard error --then pause -e production',
  )
  expect(out + err).not.toContain('no effect')
  const report = () => get('/flags/pay/guards?environment=production')
  await visit(1, { event: 'error' })
  expect(await after(61)).toBe('On for 11%')
  await run('release pay --next -e production')
  await visit(11, { event: 'error' })
  expect((await report()).guards[0].served).toEqual({ n: 12, x: 12 })
  expect([await after(61), await after(61)]).toEqual(['On for 12%', 'On for 12%'])
  const [{ points }] = (await report()).rates
  expect([points[0].served.x, points.at(-1).served.x], 'the chart outlasts the guard').toEqual([1, 12])
  await run('release pay --resume -e production')
  expect((await report()).guards[0].served).toEqual({ n: 0, x: 0 })
})

test('the plan and the result of a release name the switch-off that it ends', heavy, async () => {
  const { run } = await company()
  for (const line of [release, 'off pay -e production --reason incident']) await run(line)
  expect((await run(`${release} --dry-run`)).err).toMatch(/even though .* turned it off .*incident/)
  expect((await run(release)).out).toMatch(/even though .* turned it off .*incident/)
})

test.each(['target pay ada', 'rule add pay --if {"attribute":"targetingKey","op":"in","values":["ada"]}'])(
  '"%s --only" leaves everyone else off, and a release keeps it',
  heavy,
  async (command) => {
    const { run, after } = await company()
    await run('create other')
    expect((await run(`${command.replace('pay', 'other')} --serve on -e production`)).err).toContain(
      'makes no difference',
    )
    expect(await run(`${command} --serve on --only -e production`)).toMatchObject({
      code: 0,
      err: 'Nobody is affected, now or later: pay is off in production.\n',
    })
    await run('on pay -e production')
    expect(await after(1)).toMatch(/^On: 1 \w+, otherwise off$/)
    await run(release)
    expect(await after(1)).toMatch(/^On: 1 \w+, then 25%$/)
  },
)

test.each(['', ' --min-users 1'])('"release%s" stands still while its prerequisite is off', heavy, async (option) => {
  const { run, visit, after } = await company()
  const prerequisite = 'set pay prerequisites=[{"flag":"cart","variations":["on"]}] -e production'
  for (const line of ['create cart', 'on cart -e production', prerequisite, release + option]) await run(line)
  await visit(1)
  await run('off cart -e production')
  for (const minutes of [0, 600]) await after(minutes)
  await run('on cart -e production')
  for (const [minutes, share] of [
    [0, '25%'],
    [9, '25%'],
    [2, '50%'],
  ] as const)
    expect(await after(minutes)).toContain(share)
})

test.each(['rollback', 'import'])(
  'after a reduction, a %s returns to the percentage of its own time',
  heavy,
  async (way) => {
    const { run, get, post, after } = await company()
    await run(release)
    const [{ version }, file] = [await get('/flags/pay'), await get('/export')]
    expect(await after(60)).toBe('On for everyone')
    for (const line of ['rollout pay 0', 'release pay --steps 5 100']) await run(`${line} -e production`)
    await (way === 'rollback' ? run(`rollback pay ${version}`) : post('/import', file))
    expect([await after(9), await after(2)]).toEqual(['On for 25%', 'On for 50%'])
  },
)

const attempts = ['', ' --min-users 1'].flatMap((option) =>
  ['', ' --every 5m', ' --steps 25 30 100'].flatMap((change) =>
    [1, 2].map((steps) => [option, steps, change] as const),
  ),
)

test.each(attempts)(
  'an attempt of "release%s" that took %i steps does not advance "--resume%s"',
  heavy,
  async (option, steps, change) => {
    const { run, get, post, after } = await company()
    for (const line of [release + option, ...Array(steps).fill('release pay --next -e production')]) await run(line)
    expect(await after(1)).toBe(steps === 1 ? 'On for 50%' : 'On for everyone')
    const [{ version }, file] = [await get('/flags/pay'), await get('/export')]
    for (const line of ['off pay --hold', `release pay --resume${change}`]) await run(`${line} -e production`)
    await post('/import', file)
    expect(await after(1)).toBe('On for 25%')
    await run(`rollback pay ${version}`)
    expect(await after(1)).toBe('On for 25%')
  },
)

test('a percentage that is set while the flag is off ends the steps', heavy, async () => {
  const { run, after } = await company()
  await run(release)
  for (const line of ['off pay', 'rollout pay 1', 'on pay']) await run(`${line} -e production`)
  expect([await after(0), await after(60)]).toEqual(['On for 1%', 'On for 1%'])
})

test('a release stands still outside its weekly hours', heavy, async () => {
  vi.setSystemTime(new Date(Date.now() + 86_400_000).setUTCHours(16, 55))
  const { run, after } = await company()
  for (const line of [release, 'hours pay 09:00-17:00 -e production']) await run(line)
  for (const minutes of [6, 16 * 60, 3]) expect(await after(minutes)).toContain('25%')
  expect(await after(2)).toContain('50%')
})

test.each(['off', 'pause'])('a blind guard with --then %s also holds clock-driven steps', heavy, async (action) => {
  const { run, visit, after } = await company()
  await run(`${release.replace('50', '50 60 70')} --then ${action}`)
  await visit(1, { event: 'error', idSuffix: '@example.com' })
  expect([await after(9), await after(2)], 'one stray event').toEqual(['On for 25%', 'On for 50%'])
  await visit(2, { event: 'error', idSuffix: '@example.com' })
  for (const minutes of [1, 5, 600, 600]) expect(await after(minutes)).toBe('On for 50%')
  expect((await run('rollouts')).out).toContain("60% waits for error events from the flag's users")
  await run('release pay --next -e production')
  for (const minutes of [0, 9, 600]) expect(await after(minutes)).toBe('On for 60%')
  await visit(1, { event: 'error' })
  expect([await after(1), await after(6)]).toEqual(['On for 60%', 'On for 70%'])
})

test.each([
  [30, 0],
  [10, 3],
])('pausing at 25%% with a date for %i%% exits with %i in a protected environment', heavy, async (percentage, code) => {
  const { run } = await company()
  for (const line of [release, `rollout pay ${percentage} --at +15m -e production`, 'protect production'])
    await run(line)
  expect((await run('rollout pay 25 -e production')).code).toBe(code)
})

test('a release that waits for its blind guard can be paused in a frozen environment', heavy, async () => {
  const { run, visit, after } = await company()
  for (const line of [release, 'protect production', 'freeze production --until +1d']) await run(line)
  await visit(3, { event: 'error', idSuffix: '@example.com' })
  expect([await after(9), await after(60)]).toEqual(['On for 25%', 'On for 25%'])
  expect((await run('rollout pay 25 -e production')).code).toBe(0)
  await visit(1, { event: 'error' })
  expect([await after(1), await after(60)]).toEqual(['On for 25%', 'On for 25%'])
  expect((await run('rollouts')).out).toContain('paused')
})

test.each(['{"all":[]}', '{"attribute":"targetingKey","op":"exists"}'])(
  'a release stands still while the rule %s hides it from everyone',
  heavy,
  async (condition) => {
    const { run, after } = await company()
    for (const line of [release, `rule add pay --if ${condition} --serve off -e production`]) await run(line)
    for (const minutes of [0, 600]) await after(minutes)
    await run('set pay rules=[] -e production')
    expect([await after(0), await after(9), await after(2)]).toEqual(['On for 25%', 'On for 25%', 'On for 50%'])
  },
)

test('an unguarded schedule without a plan keeps its dates while the flag is off', heavy, async () => {
  const { run, after } = await company()
  const weights = (on: number) => [
    { variation: 'on', weight: on * 100 },
    { variation: 'off', weight: 10_000 - on * 100 },
  ]
  const schedule = [50, 100].map((on, index) => ({
    at: new Date(Math.ceil(Date.now() / 1_000) * 1_000 + (index + 1) * 600_000).toISOString(),
    weights: weights(on),
  }))
  await run(
    `set pay enabled=true fallthrough=${JSON.stringify({ rollout: { weights: weights(25), schedule } })} -e production`,
  )
  await run('off pay -e production')
  await after(15)
  await run('on pay -e production')
  expect(await after(0)).toBe('On for 50%')
})

test('a node that has started without its peers suspends a release, but does not resume it', heavy, async () => {
  const { run, after, catalog } = await company()
  const { mesh } = releasesOf(catalog)
  mesh.deadNodes = 2
  const prerequisite = 'set pay prerequisites=[{"flag":"base","variations":["on"]}] -e production'
  for (const line of ['create base', 'on base -e production', prerequisite, release, 'off base -e production'])
    expect(await run(line)).toMatchObject({ code: 0 })
  await after(0)
  await run('on base -e production')
  for (const minutes of [0, 600]) expect(await after(minutes)).toContain('25%')
  mesh.deadNodes = 0
  await after(0)
  expect(await after(11)).toContain('50%')
})

test('errors in a service that does not use the flag hold no clock-driven step', heavy, async () => {
  const { run, post, visit, after } = await company()
  await run(release)
  await visit(5)
  const { secret } = await post('/keys', { name: 'billing', role: 'evaluate' })
  const events = ['a', 'b', 'c', 'd'].map((targetingKey) => ({ event: 'error', context: { targetingKey } }))
  await post('/track?environment=production', { events }, secret)
  expect([await after(9), await after(2)]).toEqual(['On for 25%', 'On for 50%'])
})

const waysBack = ['', ' --min-users 1'].flatMap((option) =>
  ['rollout pay 100', 'release pay --next'].flatMap((mistake) =>
    ['off pay', 'off pay --hold'].flatMap((off) => ['undo', 'rollback'].map((way) => [option, mistake, off, way])),
  ),
)

test.each(waysBack)(
  'after "release%s", "%s" and "%s", %s returns to the tested step',
  heavy,
  async (option, mistake, off, way) => {
    const { run, get, after } = await company()
    await run(release + option)
    const good = (await get('/flags/pay')).version
    await after(1)
    await run(`${mistake} -e production`)
    const bad = (await get('/flags/pay')).version
    await run(`${off} -e production`)
    await after(600)
    expect(await run(way === 'undo' ? `undo ${bad}` : `rollback pay ${good}`)).toMatchObject({ code: 0 })
    await run('on pay -e production')
    expect(await after(1)).toBe('On for 25%')
  },
)

test.each(['set pay owner=ada', 'rollout pay 25 -e production'])(
  'a rollback to the end of an earlier attempt skips no step after "%s"',
  heavy,
  async (line) => {
    const { run, get, after } = await company()
    for (const step of [release, 'release pay --next -e production', 'release pay --next -e production'])
      await run(step)
    const { version } = await get('/flags/pay')
    await after(1)
    for (const step of ['off pay --hold -e production', 'release pay --resume -e production', line]) await run(step)
    expect((await run(`rollback pay ${version}`)).out).toContain('The release stays at the current step')
    expect(await after(1)).toBe('On for 25%')
  },
)

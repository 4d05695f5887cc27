import { writeFileSync } from 'node:fs'
import type { ServerResponse } from 'node:http'
import { afterEach, expect, test, vi } from 'vitest'
import { describeSettings } from '../../../src/authoring/description/settings-text.ts'
import { listMetricGuards } from '../../../src/authoring/releases/metric-guards.ts'
import { metricPreviewsMax, watchedMetricsMax } from '../../../src/base/limits.ts'
import { readConfig } from '../../../src/config/config.ts'
import type { Flag } from '../../../src/evaluation/model/model.ts'
import { findDefaultRollout } from '../../../src/evaluation/model/served.ts'
import { MetricWatcher } from '../../../src/features/releases/metric-watcher.ts'
import { describeMetricWait } from '../../../src/features/releases/model/metric-reading.ts'
import { queryPrometheus } from '../../../src/features/releases/query-prometheus.ts'
import { createMeshToAsk } from '../../cli/mesh-to-ask.ts'
import { temporaryFolder } from '../../cli/temporary-folder.ts'
import { adminKey } from '../../http/access-keys.ts'
import { sessionsOf, signIn, signInMeshKeyring } from '../../http/signed-in.ts'
import { startFakePrometheus } from '../../support/fake-prometheus.ts'
import { heavy } from '../../support/heavy.ts'
import { releasesOf } from '../../support/in-memory/features.ts'

afterEach(() => void vi.useRealTimers())

const release = 'release pay --steps 25 50 100 --every 10m --stop-if pay:errors>0.02'
const guard = { query: 'pay:errors', op: '>', limit: 0.02 } as const

function defineFlag(key: string, stopIf?: readonly object[]) {
  const weights = [
    { variation: 'on', weight: 2_500 },
    { variation: 'off', weight: 7_500 },
  ]
  const waitingSteps = { variation: 'on', percentages: [25, 50, 100], everyMs: 600_000, minUsers: 0, stopIf }
  return { key, environments: { production: { enabled: true, fallthrough: { rollout: { weights, waitingSteps } } } } }
}

/** Returns a node with the flag `pay`, a fake Prometheus, and a clock that only the test moves. */
async function company({ hasPrometheus = true } = {}) {
  vi.setSystemTime(Date.now())
  const prometheus = await startFakePrometheus()
  const server = hasPrometheus ? { url: prometheus.url, headers: {} } : undefined
  const settings = { signIn, meshKeyring: signInMeshKeyring, prometheus: server }
  const { run: runWords, env, beds } = await createMeshToAsk(0, settings)
  const [{ app, catalog }] = beds as [(typeof beds)[number]]
  const file = `${temporaryFolder()}/flags.json`
  const flag = () => catalog.flags.get('default', 'pay') as Flag
  const send = async (url: string, payload?: object) =>
    (await app.inject({ method: payload ? 'POST' : 'GET', url, payload, headers: { 'x-api-key': adminKey } })).body
  async function run(line: string) {
    vi.setSystemTime(Date.now() + 10)
    const { code, out, err } = await runWords(...line.replace('LAST', () => flag().version).split(' '))
    expect(code, err).not.toBe(2)
    return out + err
  }
  await run('init staging production')
  await run('create pay')
  return {
    prometheus,
    run,
    send,
    flag,
    catalog,
    live: (line: string) => run(`${line} -e production`),
    guards: () => listMetricGuards(findDefaultRollout(flag(), 'production')),
    signIn: (name: string) => Object.assign(env, { FLAGS_API_KEY: sessionsOf(catalog)(name) }),
    apply(...flags: readonly object[]) {
      writeFileSync(file, JSON.stringify({ flags }))
      return run(`apply --three-way -f ${file}`)
    },
    /** Returns what users get once the node has read the metric at a later time, and acted on it. */
    async after(minutes: number) {
      vi.setSystemTime(Date.now() + minutes * 60_000)
      await releasesOf(catalog).checkRollouts()
      await expect.poll(() => send('/guards?environment=production'), { interval: 2 }).not.toContain('pending')
      await releasesOf(catalog).checkRollouts()
      // This write finishes after those of the check.
      await send('/segments', { key: `at-${Date.now()}` })
      return describeSettings(flag(), 'production', Date.now())
    },
  }
}

test('a release advances while its metric is healthy, waits without data, and stops at the limit', async () => {
  const { prometheus, live, run, after, guards, send } = await company()
  const started = await live(release)
  expect(started).toMatch(/Last hour: 0.005 to 0.005.*guard +turn off if pay:errors > 0.02/s)
  expect(started).not.toContain('warning')
  expect(await send('/ruleset?environment=production')).toMatch(/^(?!.*pay:errors).*waitingSteps/s)
  expect([await after(9), await after(2)]).toEqual(['On for 25%', 'On for 50%'])
  expect(await run('status')).not.toContain('still waiting')
  prometheus.value = 'NaN'
  expect(await after(60)).toBe('On for 50%')
  expect(await run('rollouts')).toContain('100% waits for a healthy metric (no data)')
  expect(await run('status')).toContain('100% after 10 minutes, still waiting for a healthy metric (no data)')
  prometheus.value = '0.031'
  expect(await after(1)).toBe('Off')
  expect(await run('rollouts')).toContain('pay:errors was 0.031, limit 0.02')
  expect(await live('guards pay')).toMatch(/STATE +GUARD\nnot being watched +turn off if pay:errors > 0.02/)
  expect(await send('/ruleset?environment=production')).not.toContain('pay:errors')
  expect(await live('release pay --resume')).toContain('already past its limit')
  prometheus.value = '0'
  expect(await live('release pay --resume')).toContain('exactly 0 for the last hour')
  expect([await after(1), guards()]).toEqual(['On for 25%', [guard]])
})

test.each([
  [9, 'Off'],
  [11, 'On for everyone'],
])('harm %d minutes after the last step leaves the flag %s', heavy, async (minutes, expected) => {
  const { prometheus, live, run, after } = await company()
  await live(release)
  expect([await after(11), await after(11)]).toEqual(['On for 50%', 'On for everyone'])
  expect(await run('rollouts')).toMatch(/On for everyone +none +pay:errors: 0.005, limit 0.02/)
  prometheus.value = '+Inf'
  expect(await after(minutes)).toBe(expected)
})

test('turning a stopped flag on overrules the guard', heavy, async () => {
  const { prometheus, live, after } = await company()
  await live(release)
  prometheus.value = '1'
  expect(await after(1)).toBe('Off')
  expect(await live('on pay')).toMatch(/no longer watched.*release --resume/)
  expect(await after(1)).toBe('On for 25%')
})

test.each([
  ['rollout pay 25 -e production', 'release pay --resume -e production'],
  ['rollout pay 30 -e production', 'undo LAST'],
  ['off pay -e production', 'on pay -e production'],
  ['off pay --hold -e production', 'release pay --resume -e production'],
  ['release pay --steps 25 50 75 --every 10m -e production'],
  ['release pay --resume --no-stop-if -e production', 'undo LAST'],
])('a condition survives %s', heavy, async (...lines) => {
  const { prometheus, live, run, after } = await company()
  await live(release)
  for (const line of lines) expect(await run(line)).not.toMatch(/Nothing was changed/)
  expect(await after(11)).toBe('On for 50%')
  prometheus.value = '1'
  expect(await after(1)).toBe('Off')
})

test('copying or removing a condition gives a warning, and the history names it', heavy, async () => {
  const { live, run, guards } = await company()
  await run(`${release} -e staging`)
  expect(await run('copy pay -e staging --to production')).toContain('same Prometheus query as staging')
  expect(guards()).toEqual([guard])
  expect(await live('release pay --min-users 5 --no-stop-if')).toContain('loses its metric guard pay:errors > 0.02')
  expect(guards()).toEqual([])
  expect(await run('history pay')).toContain('turn off if pay:errors > 0.02')
})

test('an approver sees the condition, and the last interval counts from the approval', heavy, async () => {
  const { prometheus, live, run, after, signIn } = await company()
  for (const line of ['people allow groups=staff --role write', 'protect production']) await run(line)
  async function approveLater(line: string) {
    signIn('ada')
    const [, id] = /proposals\/(\w+)/.exec(await live(line)) ?? []
    vi.setSystemTime(Date.now() + 3_600_000)
    signIn('bob')
    const shown = await run(`proposals show ${id}`)
    expect(await run(`proposals approve ${id}`)).toContain('Applied')
    return shown
  }
  expect(await approveLater(release)).toContain('turn off if pay:errors > 0.02')
  expect(await approveLater('release pay --resume --stop-if pay:errors>0.5')).toContain('pay:errors > 0.5')
  expect([await after(9), await after(2)]).toEqual(['On for 25%', 'On for 50%'])
  await approveLater('release pay --next')
  expect(await after(1)).toBe('On for everyone')
  prometheus.value = '1'
  expect(await after(1)).toBe('Off')
})

test('apply keeps progress and conditions, unless the file changes them', heavy, async () => {
  const { prometheus, live, run, after, apply, guards } = await company()
  await live(release)
  expect(await after(11)).toBe('On for 50%')
  for (const description of ['first', 'second']) await apply({ ...defineFlag('pay'), description })
  expect(guards()).toEqual([guard])
  await apply(...JSON.parse(await run('export --json')).flags)
  const looser = { ...guard, limit: 0.05 }
  await apply(defineFlag('pay', [looser]))
  expect([await after(1), guards()]).toEqual(['On for 50%', [looser]])
  expect(await after(11)).toBe('On for everyone')
  await apply(defineFlag('pay', [looser]))
  expect(await after(1)).toBe('On for everyone')
  prometheus.value = '1'
  expect(await after(1)).toBe('Off')
  await apply(defineFlag('pay', [looser]))
  expect(await after(1)).toBe('Off')
})

test('a file can raise the limit that stopped a release', heavy, async () => {
  const { prometheus, live, after, apply } = await company()
  await apply(defineFlag('pay', [guard]))
  expect(await after(11)).toBe('On for 50%')
  prometheus.value = '0.03'
  expect(await after(1)).toBe('Off')
  for (const limit of [0.04, 0.05])
    expect(await apply(defineFlag('pay', [{ ...guard, limit }]))).not.toContain('--prefer')
  expect(await after(1)).toBe('Off')
  expect(await live('release pay --resume')).toContain('turn off if pay:errors > 0.05')

  await live('release pay --resume --stop-if pay:errors>0.1')
  prometheus.value = '1'
  expect(await after(1)).toBe('Off')
  expect(await apply(defineFlag('pay', [guard]))).toContain('--prefer')
})

test.each([
  ['undo', '--stop-if pay:errors>0.02'],
  ['rollback', '--stop-if pay:errors>0.02'],
  ['undo', '--guard error --min-users 5'],
  ['rollback', '--guard error'],
])('%s keeps the plan of a stopped release with %s', heavy, async (command, options) => {
  const { prometheus, live, run, after, flag } = await company()
  await live(`release pay --steps 25 50 100 --every 10m ${options}`)
  const started = flag().version
  prometheus.value = '1'
  await (options.includes('--stop-if') ? after(1) : live('off pay --hold'))
  const stopped = findDefaultRollout(flag(), 'production')
  expect(stopped?.release?.percentages).toEqual([25, 50, 100])
  expect(await run(command === 'undo' ? 'undo LAST' : `rollback pay ${started}`)).toContain('stays off')
  expect(findDefaultRollout(flag(), 'production')).toEqual(stopped)
  expect(await run('rollouts')).toContain('release pay --resume')
})

test('each outage is logged once', heavy, async () => {
  const { prometheus, live, catalog, flag } = await company()
  await live(`${release} --stop-if pay:latency>2`)
  const warn = vi.fn()
  const watcher = new MetricWatcher(catalog.ruleset, { url: prometheus.url, headers: {} }, { warn })
  for (const [minute, state] of ['error', 'error', 'healthy', 'error'].entries()) {
    prometheus.respond = state === 'error' ? (response) => response.writeHead(401).end() : undefined
    const nowMs = Date.now() + minute * 60_000
    watcher.judge(nowMs, 0)
    await expect.poll(() => watcher.report(flag(), 'production', nowMs)).toMatchObject([{ state }, { state }])
  }
  const line = [{ reason: 'Prometheus returned HTTP 401' }, 'failed to query a metric guard']
  expect(warn.mock.calls).toEqual([line, line])
})

test('the CLI explains how to change a condition, and what that does to the steps', heavy, async () => {
  const { live } = await company()
  await live(release)
  for (const line of ['guards --help', 'guards remove pay --event error'])
    expect(await live(line)).toContain('--resume --no-stop-if')
  const preview = (options: string) => live(`release pay --resume --dry-run ${options}`)
  expect(await preview('--stop-if pay:errors>0.5')).not.toContain('replaces the schedule')
  for (const options of ['--every 1h', '--steps 25 50 75'])
    expect(await preview(options)).toContain('replaces the schedule')
  expect(await preview('--no-stop-if')).not.toContain('no longer advances')
})

test('rollouts names each query, and reports an outage once', heavy, async () => {
  const { prometheus, live, after } = await company()
  await live(`${release} --stop-if ${'x'.repeat(50)}>2`)
  prometheus.respond = (response) => response.writeHead(503).end()
  await after(1)
  expect(await live('rollouts')).toMatch(
    /metric \(Prometheus returned HTTP 503\), and until .* pay:errors, x{39}…: not checked$/m,
  )
})

test('a step waits for a recovered metric to stay healthy', () => {
  expect(describeMetricWait({ ...guard, state: 'suspect', value: 0.01, points: [] })).toContain('to stay healthy')
})

test('a node without the setting refuses to start such a release, and never advances one', heavy, async () => {
  const { live, after, apply } = await company({ hasPrometheus: false })
  expect(await live(release)).toContain('this node has no FLAGS_PROMETHEUS_URL. Nothing was changed.')
  expect(await apply(defineFlag('pay', [guard]))).toContain('Only nodes with it advance the release')
  expect(await after(60)).toBe('On for 25%')
})

test('the numbers of polls, chart queries and concurrent previews are limited', heavy, async () => {
  const { prometheus, live, send, apply, after } = await company()
  await live(release)
  await after(1)
  prometheus.requests.length = 0
  const readChart = async () => JSON.parse(await send('/flags/pay/guards?environment=production&history=true'))
  for (const { metrics } of [await readChart(), await readChart()]) expect(metrics[0].points).toHaveLength(240)
  expect(prometheus.requests.splice(0)).toHaveLength(1)

  await apply(...Array.from({ length: watchedMetricsMax }, (_, i) => defineFlag(`a${i}`, [{ ...guard, limit: i + 1 }])))
  expect(await after(11)).toBe('On for 50%')
  expect(prometheus.requests).toHaveLength(watchedMetricsMax)
  expect(await live('rollouts')).toMatch(/On for 25% .*other metrics are already being watched/)

  prometheus.respond = () => undefined
  const previews = Array.from({ length: metricPreviewsMax + 1 }, () => send('/guards/preview', guard))
  expect(await Promise.race(previews)).toContain('too many previews')
})

test.each<[string, (response: ServerResponse) => unknown]>([
  ['returned HTTP 302', (response) => response.writeHead(302, { location: '/login' }).end()],
  ['returned HTTP 422', (response) => response.writeHead(422).end('{"errorType":"execution","error":"{user=ann}"}')],
  ['returned an unexpected response', (response) => response.end('<html>')],
  ['returned an unexpected response', (response) => response.write(' '.repeat(200_000))],
  ['is unreachable: UND_ERR_SOCKET', (response) => response.destroy()],
])('a failed query only says that Prometheus %s', async (problem, respond) => {
  const { url } = Object.assign(await startFakePrometheus(), { respond })
  const reading = await queryPrometheus({ url, headers: {} }, guard, Date.now(), 4)
  expect(reading).toEqual({ state: 'error', error: `Prometheus ${problem}`, points: [] })
})

test('credentials become headers, and errors do not repeat them', async () => {
  const { url, requests } = await startFakePrometheus()
  const { prometheus } = readConfig([], {
    FLAGS_PROMETHEUS_URL: `${url.replace('//', '//ann:p%40ss@')}/prom/`,
    FLAGS_PROMETHEUS_HEADERS: 'X-Scope-OrgID=shop, X-Token=YQ==\n',
  })
  if (prometheus) await queryPrometheus(prometheus, { ...guard, op: '<=' }, Date.now(), 4)
  const headers = { authorization: `Basic ${btoa('ann:p@ss')}`, 'x-scope-orgid': 'shop', 'x-token': 'YQ==' }
  expect(requests).toMatchObject([{ path: '/prom/api/v1/query_range', query: 'min(pay:errors\n)', headers }])
  for (const env of [{ FLAGS_PROMETHEUS_URL: 'ann:hidden@host' }, { FLAGS_PROMETHEUS_HEADERS: 'Token: hidden' }])
    expect(() => readConfig([], env)).toThrow(/^(?!.*hidden).* must be /)
})

test('removing or changing a guard says which guards remain', async () => {
  const { live } = await company()
  await live(`${release} --guard error`)
  const removed = await live('guards remove pay --event error')
  expect(removed).toContain('cancels its event guards')
  expect(removed).toContain('The guards change to: turn off if pay:errors > 0.02.')
  expect(await live('release pay --resume --stop-if pay:errors>0.5')).toContain(
    'change to: turn off if pay:errors > 0.5.',
  )
  expect(await live('release pay --resume --no-stop-if')).toContain('The rollout is no longer guarded.')
})

test('--resume --min-users 0 repairs a release whose SDKs report no users', async () => {
  const { live, after } = await company()
  await live(`${release} --guard error --min-users 100 --min-events 1`)
  expect(await after(11)).toContain('On for 25%')
  await live('release pay --resume --min-users 0')
  expect(await after(11)).toContain('On for 50%')
})

test('undoing a stop is refused with the command that restarts the release', async () => {
  const { live, run } = await company()
  for (const line of [release, 'off pay --hold']) await live(line)
  expect(await run('undo LAST')).toContain('To restart a release, use release --resume')
})

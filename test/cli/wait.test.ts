import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { adminKey } from '../http/access-keys.ts'
import { connect, until } from '../sdk/testbed.ts'
import { makeDirectory } from '../support/cluster/node-process.ts'
import { heavy } from '../support/heavy.ts'
import { createMeshToAsk } from './mesh-to-ask.ts'

/** Creates a node and `silent` members that do not answer it. */
async function createMeshWithout(silent: number) {
  // With a setting, the node is new. It would otherwise count the closed clients of the last test.
  const mesh = await createMeshToAsk(silent, { rateLimitPerMinute: 0 })
  // The list of the testbed contains the node itself under another id.
  mesh.beds[0]?.node.members.shift()
  return mesh
}

test('off --wait reports the nodes and clients in which the flag is off', async () => {
  const { run, urls } = await createMeshWithout(0)
  await run('create', 'checkout', '--on')
  const flags = await connect({ urls, apiKey: adminKey })
  const { code, out, err } = await run('off', 'checkout', '--wait')
  expect({ code, err }).toEqual({ code: 0, err: 'checkout is off.\n' })
  expect(out).toMatch(/^off on 1 of 1 nodes +\d+ ms\noff in 1 of 1 connected clients +\d+ ms\ndefault: Off\n$/)
  expect(flags.isEnabled('checkout')).toBe(false)
  const { out: json } = await run('on', 'checkout', '--wait', '--json')
  expect(JSON.parse(json)).toMatchObject({ key: 'checkout', enabled: true, reach: { clients: { confirmed: 1 } } })
})

test('off --wait stops waiting for a lost client, but does not count it as off', heavy, async () => {
  const { run, urls } = await createMeshWithout(0)
  await run('create', 'checkout', '--on')
  const headers = { accept: 'text/event-stream', authorization: `Bearer ${adminKey}`, 'flags-instance': 'shop-7' }
  await (await fetch(`${urls[0]}/stream`, { headers })).body?.cancel()
  expect(await run('off', 'checkout', '--wait')).toMatchObject({
    code: 0,
    out: expect.stringMatching(
      /off in 0 of 0 connected clients.*\nlost contact with 1 client, which .* old value: .*shop-7/,
    ),
  })
  expect(JSON.parse((await run('off', 'checkout', '--wait', '--json')).out).reach).toMatchObject({
    clients: { total: 0 },
    lost: { count: 1, clients: [{ instance: 'shop-7' }] },
  })
})

test.each([
  ['/stream', true],
  ['/ruleset', true],
  ['/ruleset', false],
])(
  'if a proxied client of %s (goodbye=%s) is lost during --wait, it is listed and the command succeeds',
  async (path, goodbye) => {
    const { run, urls, beds } = await createMeshWithout(0)
    await run('create', 'checkout', '--on')
    const accept = `${path === '/stream' ? 'text/event-stream' : 'application/json'};protocol=2;client=a;goodbye=${goodbye}`
    const headers = { accept, authorization: `Bearer ${adminKey}`, 'x-forwarded-for': '127.0.0.2' }
    await (await fetch(urls[0] + path, { headers })).body?.cancel()
    const wait = () => run('off', 'checkout', '--wait', '--timeout', '5m')
    const waiting = wait()
    await until(() => !beds[0]?.catalog.flags.get('default', 'checkout')?.enabled)
    const now = performance.now.bind(performance)
    const startMs = now()
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => startMs + (now() - startMs) * 200)
    onTestFinished(() => clock.mockRestore())
    const out = expect.stringContaining('lost contact with 1 client')
    expect(await waiting).toMatchObject({ code: 0, out })
    expect(await wait()).toMatchObject({ code: 0, out })
  },
)

test('a missing confirmation after the timeout is an error that names who is missing', async () => {
  const { run } = await createMeshWithout(1)
  for (const key of ['a', 'b']) await run('create', key, '--on')
  const { code, out, err } = await run('off', 'a', 'b', '--wait', '--timeout', '1ms')
  expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining('did not confirm it within 0.001 s') })
  expect(out).toMatch(
    /^a:\noff on 1 of 2 nodes.*\n.*\nwaiting for: node node-1 and its clients \(no answer\)\nb:\noff on 1 of 2/,
  )
  expect(await run('off', 'a', '--wait', '--timeout', 'soon')).toMatchObject({ code: 2 })
  expect(await run('off', 'a', '--wait', '--at', '2999-01-01T00:00:00Z')).toMatchObject({ code: 2 })
})

test('--wait asks again after a failed request, and after the timeout says that the flag was changed', async () => {
  const { run } = await createMeshWithout(0)
  await run('create', 'checkout', '--on')
  const send = fetch
  let failures = 1
  const asked = vi.spyOn(globalThis, 'fetch').mockImplementation((url, init) => {
    const fails = String(url).includes('/reach') && failures-- > 0
    return fails ? Promise.reject(new TypeError('fetch failed')) : send(url, init)
  })
  onTestFinished(() => asked.mockRestore())
  expect(await run('off', 'checkout', '--wait')).toMatchObject({ code: 0 })
  expect(failures).toBeLessThan(0)
  failures = Number.POSITIVE_INFINITY
  const { code, err } = await run('on', 'checkout', '--wait', '--timeout', '1ms')
  expect({ code, err }).toEqual({
    code: 1,
    err: expect.stringContaining('The flag was changed, but its effect is unknown. No'),
  })
})

/** Runs `act` before the command asks for its first receipt. */
function beforeReceipt(act: () => Promise<unknown>): void {
  const send = fetch
  let acted: Promise<unknown> | undefined
  const asked = vi.spyOn(globalThis, 'fetch').mockImplementation(async (url, init) => {
    if (String(url).includes('/reach')) acted ??= act()
    await acted
    return send(url, init)
  })
  onTestFinished(() => asked.mockRestore())
}

test.each([
  ['off', true, /^off on 0 of 1 nodes/, /pay is on in default at 1 of 1 nodes\. admin turned it on after .*“sale”/],
  ['on', false, /^confirmed by 0 of 1 nodes/, /pay is off in default at 1 of 1 nodes\. admin turned it off after/],
])('%s --wait fails with the write that has reverted it', async (command, enabled, counts, error) => {
  const { run, beds } = await createMeshWithout(0)
  await run('create', 'pay', ...(enabled ? ['--on'] : []))
  beforeReceipt(async () => beds[0]?.as(adminKey, 'PATCH', '/flags/pay?reason=sale', { enabled }))
  const { code, out, err } = await run(command, 'pay', '--wait')
  expect({ code, out, err }).toEqual({ code: 1, out: expect.stringMatching(counts), err: expect.stringMatching(error) })
})

test('off --wait succeeds after a later write that leaves the switch alone', async () => {
  const { run, beds } = await createMeshWithout(0)
  await run('create', 'pay', '--on')
  beforeReceipt(async () => beds[0]?.as(adminKey, 'PATCH', '/flags/pay', { description: 'later' }))
  expect(await run('off', 'pay', '--wait')).toMatchObject({ code: 0 })
})

test('off --wait fails if a schedule ends the switch-off, and names schedules of other environments', async () => {
  const { run, beds } = await createMeshWithout(0)
  const at = '2099-01-01T00:00:00Z'
  await run('create', 'sale', '--on')
  await run('off', 'sale', '-e', 'production')
  await run('on', 'sale', '-e', 'production', '--at', at)
  expect(await run('off', 'sale', '--wait')).toMatchObject({
    code: 0,
    out: expect.stringContaining('production: Off (on from 2099-01-01 00:00 UTC)'),
  })
  await run('on', 'sale')
  beforeReceipt(async () => beds[0]?.as(adminKey, 'PATCH', '/flags/sale', { switchSchedule: [{ at, enabled: true }] }))
  expect(await run('off', 'sale', '--wait')).toMatchObject({
    code: 1,
    err: expect.stringContaining(`sale is off, but a schedule turns it on in default at ${at}`),
  })
})

test('off in the wrong environment claims no change, and counts the clients of others as on', async () => {
  const { run, urls } = await createMeshWithout(0)
  await run('create', 'sepa')
  await run('on', 'sepa', '-e', 'production')
  await connect({ urls, apiKey: adminKey, environment: 'production' })
  const { code, out, err } = await run('off', 'sepa', '--wait')
  expect({ code, err }).toEqual({ code: 0, err: 'sepa is off in default.\n' })
  expect(out).toMatch(
    /^off in default on 1 of 1 nodes +\d+ ms\noff in 0 of 1 connected clients +\d+ ms\ndefault: Off\nproduction: On/,
  )
  expect((await run('off', 'sepa', '-e', 'qa')).out).toBe('sepa is off in qa.\nproduction: On for everyone\nqa: Off\n')
})

test('--wait names the machine of a client that does not confirm', async () => {
  const { run, urls } = await createMeshWithout(0)
  await run('create', 'pay', '--on')
  const mute: typeof fetch = (url, init) => (init?.method === 'POST' ? Promise.reject(new Error()) : fetch(url, init))
  await connect({ urls, apiKey: adminKey, instance: 'shop-7', fetch: mute, reportMs: 0 })
  const { code, out } = await run('off', 'pay', '--wait', '--timeout', '1ms')
  expect({ code, out }).toEqual({ code: 1, out: expect.stringContaining('admin shop-7 at 127.0.0.1 (FlagsClient') })
})

const variants = { yes: true, no: false }
const vendorFiles = {
  flagd: (isOn: boolean) => ({
    flags: { ads: { state: isOn ? 'ENABLED' : 'DISABLED', variants, defaultVariant: 'yes' } },
  }),
  goff: (isOn: boolean) => ({ ads: { disable: !isOn, variations: variants, defaultRule: { variation: 'yes' } } }),
}

test.each([
  ['flagd', 'import', []],
  ['flagd', 'apply', []],
  ['flagd', 'import', ['-e', 'production']],
  ['goff', 'import', ['-e', 'production']],
] as const)(
  'the kill switch serves false after a %s %s %j, unless the file disables the flag',
  heavy,
  async (vendor, command, scope) => {
    const { run, urls } = await createMeshWithout(0)
    if (scope.length > 0) await run('init', 'staging', 'production')
    const file = join(makeDirectory(), 'flags.json')
    async function load(isOn: boolean): Promise<void> {
      writeFileSync(file, JSON.stringify(vendorFiles[vendor](isOn)))
      expect(await run(command, ...(command === 'apply' ? ['-f'] : []), file, '--yes', ...scope)).toMatchObject({
        code: 0,
      })
    }
    await load(true)
    const flags = await connect({ urls, apiKey: adminKey, environment: scope[1] })
    expect((await run('off', 'ads', '--hold', '--wait', ...scope)).out).toContain('off in 1 of 1')
    expect(flags.getValue('ads', {}, true)).toBe(false)

    await load(false)
    const { out, err } = await run('off', 'ads', '--wait', ...scope)
    expect(flags.getValue('ads', {}, true)).toBe(true)
    expect(out).toContain('received in 1 of 1')
    expect(err).toContain(['flags-mesh set ads offVariation=no', ...scope].join(' '))
  },
)

test.each([
  [undefined, 'have no environment'],
  ['prodution', 'has the environment prodution'],
])('status and off --wait report a client with the environment %s', async (environment, warning) => {
  const { run, urls } = await createMeshWithout(0)
  await run('create', 'pay', '--on')
  const flags = await connect({ urls, apiKey: adminKey, environment, instance: 'shop-7' })
  expect((await run('status')).out).not.toContain('have no environment')
  await run('init', 'staging', 'production', '--yes')
  expect((await run('status')).out).toContain(warning)

  const turnOff = (name: string) => run('off', 'pay', '-e', name, '--hold', '--wait')
  const out = expect.stringMatching(/still on in 1 client with no environment: .*shop-7/)
  expect(await turnOff('staging')).toMatchObject({ code: 0, out })
  expect(await turnOff('production')).toMatchObject({ code: 1, out, err: expect.stringContaining('-e default') })
  expect(flags.isEnabled('pay')).toBe(true)
  for (const name of ['default', 'production']) expect(await turnOff(name)).toMatchObject({ code: 0 })
  expect(flags.isEnabled('pay')).toBe(false)
})

test.each([true, false])(
  'after init, a flagd file that starts with enabled=%s still imports and applies',
  heavy,
  async (isOn) => {
    const { run } = await createMeshWithout(0)
    await run('init', 'staging', 'production')
    const file = join(makeDirectory(), 'flags.json')
    for (const state of [isOn, !isOn, isOn]) {
      writeFileSync(file, JSON.stringify(vendorFiles.flagd(state)))
      expect(await run('import', file, '--yes', '-e', 'default')).toMatchObject({ code: 0 })
      expect(await run('apply', '-f', file, '--yes')).toMatchObject({ code: 0 })
    }
  },
)

test('off --wait says that a flagd provider cannot confirm', async () => {
  const { run, beds } = await createMeshWithout(0)
  await run('create', 'checkout', '--on')
  beds[0]?.app.clients.addProvider({ address: '127.0.0.1', namespace: 'default', environment: 'default' })
  expect(await run('off', 'checkout', '--wait', '--timeout', '1ms')).toMatchObject({
    code: 1,
    out: expect.stringContaining('(flagd provider, which cannot confirm changes)'),
  })
})

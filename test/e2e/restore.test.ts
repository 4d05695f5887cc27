import { once } from 'node:events'
import { linkSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { text } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { expect, onTestFinished, test } from 'vitest'
import { backupBytesMax } from '../../src/base/limits.ts'
import type { Rollout } from '../../src/evaluation/model/model.ts'
import { ask, convergence, flagKeysOf, meshOf } from '../support/cluster/api.ts'
import { makeDirectory, type NodeProcess, runMain, startNode, uniqueCluster } from '../support/cluster/node-process.ts'
import { shiftClock } from '../support/cluster/release-clock.ts'
import { heavy } from '../support/heavy.ts'

const options = ['--multicast', 'off', '--hooks-private']
const start = (cluster = uniqueCluster(), args: readonly string[] = [], dataDir = makeDirectory()) =>
  startNode({ dataDir, cluster, args: [...options, ...args] })
const run = (node: NodeProcess, ...args: readonly string[]) => runMain(args, { FLAGS_URL: node.url })
const seedOf = async (node: NodeProcess) => ['--seeds', (await meshOf(node)).members[0]?.address ?? '']
const failure = (cause: string) => ({ code: 1, err: expect.stringContaining(cause) })
const upload = (node: NodeProcess, body: Buffer, headers = {}) =>
  fetch(`${node.url}/restore`, { method: 'POST', body: new Uint8Array(body), headers }).then(({ status }) => status)

async function backUp(flags = 1, webhookUrl?: string, cluster = uniqueCluster()) {
  const dataDir = makeDirectory()
  const original = await start(cluster, [], dataDir)
  if (webhookUrl) await ask(original, 'POST', '/hooks', { url: webhookUrl, events: ['flag.changed'] })
  await ask(original, 'POST', '/import', {
    flags: Array.from({ length: flags }, (_, i) => ({ key: `f${i}`, enabled: true })),
  })
  const file = join(dataDir, 'flags.backup')
  expect(await run(original, 'backup', file)).toMatchObject({ code: 0 })
  return { cluster, dataDir, original, file }
}

function edit(file: string, sql: string) {
  using database = new DatabaseSync(file)
  database.exec(sql)
}

async function startPair(cluster = uniqueCluster()) {
  const first = await start(cluster)
  const pair = [first, await start(cluster, await seedOf(first))] as const
  await convergence(pair)
  return pair
}

test('a restore reaches all nodes, and can be repeated until a returning node brings its switch-off', async () => {
  const { cluster, dataDir, original, file } = await backUp(500)
  expect(await run(original, 'restore-backup', file)).toMatchObject(failure('export --at'))
  await run(original, 'off', 'f0')
  await original.end('SIGKILL')
  const [first, second] = await startPair(cluster)
  const out = expect.stringMatching(`'${cluster}' from \\d{4}-.* Flags: 500. Nodes: 2.`)
  for (const node of [first, second]) {
    expect(await run(node, 'restore-backup', file)).toMatchObject({ code: 0, out })
    expect((await flagKeysOf(second)).size).toBe(500)
  }
  const isOn = async () => (await ask(second, 'GET', '/flags/f0'))?.body.enabled
  expect(await isOn()).toBe(true)
  await start(cluster, await seedOf(first), dataDir)
  await expect.poll(isOn).toBe(false)
  expect(await run(second, 'restore-backup', file)).toMatchObject(failure('later changes'))
})

test('--wait gives clients time to reconnect after a restore', heavy, async () => {
  const [{ file }, node] = await Promise.all([backUp(), start()])
  expect(await run(node, 'import', file)).toMatchObject(failure('use flags-mesh restore-backup'))
  await run(node, 'restore-backup', file)
  const out = expect.stringContaining('waiting for: clients to reconnect')
  expect(await run(node, 'off', 'f0', '--wait', '--timeout', '1s')).toMatchObject({ code: 1, out })
  expect(await run(node, 'off', 'f0', '--wait')).toMatchObject({ code: 0 })
})

test('only one of two simultaneous restores takes effect', async () => {
  const [a, b, [first, second]] = await Promise.all([backUp(1), backUp(2), startPair()])
  const statuses = await Promise.all([upload(first, readFileSync(a.file)), upload(second, readFileSync(b.file))])
  expect(statuses.filter((status) => status === 200)).toHaveLength(1)
  expect((await flagKeysOf(first)).size).toBe(statuses.indexOf(200) + 1)
})

test('bad and interrupted uploads change nothing', async () => {
  const whole = readFileSync((await backUp()).file)
  const dataDir = makeDirectory()
  const node = await start(uniqueCluster(), [], dataDir)
  const damaged = (part: string) => Buffer.from(whole.toString('latin1').replaceAll(part, part.toUpperCase()), 'latin1')
  for (const body of [
    Buffer.alloc(0),
    Buffer.from('{}'),
    whole.subarray(0, -4_096),
    damaged('|f0|'),
    damaged('nodeId'),
  ])
    expect(await upload(node, body)).toBe(422)
  expect(await upload(node, gzipSync(whole).subarray(0, -9), { 'content-encoding': 'gzip' })).toBe(400)

  const announce = (bytes: number) => {
    const headers = { 'content-length': bytes, 'content-type': 'application/vnd.sqlite3' }
    const sending = request(`${node.url}/restore`, { method: 'POST', headers }).on('error', () => undefined)
    sending.write(whole.subarray(0, 100))
    return sending
  }
  expect(await once(announce(backupBytesMax + 1), 'response')).toMatchObject([{ statusCode: 413 }])
  const interrupted = announce(whole.length)
  await expect.poll(() => readdirSync(dataDir).join()).toContain('flags.tmp')
  interrupted.destroy()
  await expect.poll(() => readdirSync(dataDir).join()).not.toContain('flags.tmp')
  expect((await flagKeysOf(node)).size).toBe(0)
  expect(await upload(node, whole)).toBe(200)
})

test('--restore stays out of a live cluster, but survives restarts and shared settings', async () => {
  const { cluster, original, file } = await backUp()
  const [dataDir, restore] = [makeDirectory(), ['--restore', file]]
  const drill = ['serve', '--port', '0', '--mesh-port', '0', ...options, '--cluster', cluster, '--data-dir', dataDir]
  expect(await runMain([...drill, ...restore, ...(await seedOf(original))])).toMatchObject(failure('with other data'))
  await original.end('SIGKILL')

  const first = await start(cluster, restore, dataDir)
  expect(first.log).toContainEqual(expect.objectContaining({ msg: 'backup restored', cluster, flags: 1 }))
  await ask(first, 'POST', '/flags', { key: 'later' })
  const second = await start(cluster, [...restore, ...(await seedOf(first))])
  expect(await flagKeysOf(second)).toEqual(new Set(['f0', 'later']))
  await Promise.all([first.end('SIGKILL'), second.end('SIGKILL')])
  rmSync(file)
  expect(await flagKeysOf(await start(cluster, restore, dataDir))).toEqual(new Set(['f0', 'later']))
})

test('--restore stays out of a cluster that once recovered from the same file', heavy, async () => {
  const [{ file }, cluster] = [await backUp(), uniqueCluster()]
  const production = await start(cluster)
  await run(production, 'restore-backup', file)
  const drill = ['serve', '--port', '0', '--mesh-port', '0', ...options, '--cluster', cluster, '--restore', file]
  expect(await runMain([...drill, '--data-dir', makeDirectory(), ...(await seedOf(production))])).toMatchObject(
    failure('Omit --restore'),
  )
})

test.each(['has crashed', 'was replaced'])(
  'a drill stays apart from a production node that %s, until --rejoin',
  heavy,
  async (history) => {
    const { cluster, original, file, ...stored } = await backUp(2)
    const dataDir = makeDirectory()
    const isolated = await start(cluster, [], dataDir)
    expect(await run(isolated, 'restore-backup', file)).toMatchObject({ code: 0 })
    await ask(isolated, 'DELETE', '/flags/f0')
    await isolated.end('SIGTERM')
    let production = history === 'was replaced' ? await start(cluster, await seedOf(original)) : original
    // A crashed node counts as serving until its last write.
    await ask(original, 'PATCH', '/flags/f1', { description: 'written after the restore' })
    await original.end(history === 'has crashed' ? 'SIGKILL' : 'SIGTERM')
    if (history === 'has crashed') production = await start(cluster, [], stored.dataDir)
    const seed = await seedOf(production)

    const drill = await start(cluster, seed, dataDir)
    await expect.poll(async () => JSON.stringify(await meshOf(drill))).toContain('--rejoin')
    expect(await ask(production, 'POST', '/flags', { key: 'later' })).toMatchObject({ status: 201 })
    expect(await flagKeysOf(production)).toEqual(new Set(['f0', 'f1', 'later']))
    expect(await flagKeysOf(drill)).toEqual(new Set(['f1']))
    await drill.end('SIGTERM')

    await convergence([production, await start(cluster, [...seed, '--rejoin'], dataDir)])
    expect(await flagKeysOf(production)).toEqual(new Set(['f1', 'later']))
  },
)

test('after a failover, an old node leaves the load balancer, and empty nodes join the restored side', async () => {
  let backend: NodeProcess | undefined
  const balancer = createServer(({ url, headers }, response) => {
    if (!backend) return void response.writeHead(502).end()
    request(`${backend.url}${url}`, { headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    )
      .on('error', () => response.destroy())
      .end()
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void balancer.close())
  await once(balancer, 'listening')
  const balanced = ['--balancer-url', `http://127.0.0.1:${(balancer.address() as AddressInfo).port}`]
  const [cluster, dataDir, file] = [uniqueCluster(), makeDirectory(), join(makeDirectory(), 'flags.backup')]
  const old = await start(cluster, balanced)
  await ask(old, 'POST', '/flags', { key: 'saved' })
  await run(old, 'backup', file)
  await ask(old, 'POST', '/flags', { key: 'lost' })
  await (await start(cluster, ['--restore', file], dataDir)).end('SIGTERM')
  const restored = await start(cluster, [...balanced, ...(await seedOf(old))], dataDir)
  expect(await ask(old, 'GET', '/health/ready')).toMatchObject({ status: 200 })

  backend = restored
  await expect.poll(() => ask(old, 'GET', '/health/ready')).toMatchObject({ status: 503 })
  const added = await start(cluster, [...balanced, ...(await seedOf(old))])
  await ask(added, 'POST', '/flags', { key: 'later' })
  for (const node of [restored, added]) expect(await flagKeysOf(node)).toEqual(new Set(['saved', 'later']))
  expect(await flagKeysOf(old)).toEqual(new Set(['saved', 'lost']))

  await old.end('SIGKILL')
  const emptied = await start(cluster, [...balanced, ...(await seedOf(restored))])
  expect(await flagKeysOf(emptied)).toEqual(new Set(['saved', 'later']))
  await expect.poll(async () => JSON.stringify(await meshOf(restored))).not.toContain('original cluster')
})

test('a survivor whose peer is lost brings its changes, and serves', async () => {
  const { cluster, original, file } = await backUp(2)
  const dataDir = makeDirectory()
  const survivor = await start(cluster, await seedOf(original), dataDir)
  await run(survivor, 'off', 'f1')
  await Promise.all([original.end('SIGKILL'), survivor.end('SIGKILL')])
  const restored = await start(cluster, ['--restore', file])
  await ask(restored, 'DELETE', '/flags/f0')

  const returned = await start(cluster, await seedOf(restored), dataDir)
  await expect.poll(async () => (await ask(restored, 'GET', '/flags/f1'))?.body.enabled).toBe(false)
  await expect.poll(() => flagKeysOf(returned)).toEqual(new Set(['f1']))
  await expect.poll(() => ask(returned, 'GET', '/health/ready')).toMatchObject({ status: 200 })
})

test('after a second disaster, a former member returns, but an old drill does not', heavy, async () => {
  const { cluster, original, file } = await backUp(2)
  const [drillDir, memberDir] = [makeDirectory(), makeDirectory()]
  const drill = await start(cluster, ['--restore', file], drillDir)
  await ask(drill, 'DELETE', '/flags/f0')
  await Promise.all([drill.end('SIGKILL'), original.end('SIGKILL')])
  const member = await start(cluster, ['--restore', file], memberDir)
  await run(member, 'backup', file)
  await ask(member, 'POST', '/flags', { key: 'later' })
  await member.end('SIGKILL')

  const production = await start(cluster, ['--restore', file])
  const seed = await seedOf(production)
  await convergence([production, await start(cluster, seed, memberDir)])
  await start(cluster, seed, drillDir)
  await expect.poll(async () => JSON.stringify(await meshOf(production))).toContain('from another restore')
  expect(await flagKeysOf(production)).toEqual(new Set(['f0', 'f1', 'later']))
})

test('a backup that has lost a record is rejected', async () => {
  const [{ file }, node] = await Promise.all([backUp(2), start()])
  edit(file, "DELETE FROM register WHERE key LIKE '%|f1|%'")
  expect(await run(node, 'restore-backup', file)).toMatchObject(failure('records instead of'))
})

test('--clone leaves out the webhooks of a backup that does not name its cluster', async () => {
  const clone = await start()
  const { file } = await backUp(1, `${clone.url}/receiver`)
  edit(file, 'DROP TABLE origin')
  expect(await run(clone, 'restore-backup', file, '--clone')).toMatchObject({ code: 0 })
  expect((await ask(clone, 'GET', '/hooks'))?.body).toMatchObject({ hooks: [] })
})

test("--clone refuses the original's name", async () => {
  const { cluster, file } = await backUp()
  expect(await run(await start(cluster), 'restore-backup', file, '--clone')).toMatchObject(failure('its own name'))
})

test('a restore waits until an unreachable member is forgotten', heavy, async () => {
  const [{ file }, [first, second]] = await Promise.all([backUp(), startPair()])
  await second.end('SIGKILL')
  await expect.poll(async () => (await meshOf(first)).members.map(({ state }) => state)).toContain('dead')
  expect(await upload(first, readFileSync(file))).toBe(503)
  const lost = (await meshOf(first)).members.find(({ state }) => state === 'dead')
  expect(await run(first, 'forget', lost?.address ?? '')).toMatchObject({ code: 0 })
  expect(await run(first, 'restore-backup', file)).toMatchObject({ code: 0 })
})

test('a restored cluster calls its webhooks only for new changes, and a clone has none', heavy, async () => {
  const keys: string[] = []
  const receiver = createServer(async (message, response) => {
    keys.push(JSON.parse(await text(message)).data.key)
    response.end()
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void receiver.close())
  // Started first, because a node delays the messages from before its start.
  const cluster = uniqueCluster()
  const [restored, clone] = await Promise.all([start(cluster), start()])
  const { file } = await backUp(1, `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`, cluster)
  await expect.poll(() => keys).toEqual(['f0'])

  expect((await run(clone, 'restore-backup', file)).err).toContain('the webhooks were not restored')
  expect((await ask(clone, 'GET', '/hooks'))?.body).toMatchObject({ hooks: [] })
  expect((await ask(clone, 'GET', '/audit/verify'))?.body).toMatchObject({ intact: true })
  await run(restored, 'restore-backup', file)
  await ask(restored, 'POST', '/flags', { key: 'later' })
  await expect.poll(() => keys).toEqual(['f0', 'later'])
})

test('a backup survives empty nodes, and later backups to a hard link', heavy, async () => {
  const { original, file } = await backUp()
  const content = readFileSync(file)
  const empty = await start()
  expect(await run(empty, 'backup', file)).toMatchObject(failure('it is empty'))
  await run(empty, 'init', 'production')
  expect(await run(empty, 'backup', file)).toMatchObject(failure('this cluster has none'))
  linkSync(file, `${file}.today`)
  expect(await run(original, 'backup', `${file}.today`)).toMatchObject({ code: 0 })
  expect(readFileSync(file).equals(content)).toBe(true)

  await run(original, 'delete', 'f0', '--yes')
  expect((await run(original, 'backup', `${file}.today`)).err).not.toContain('kept as')
  await run(empty, 'create', 'smoke')
  const [, copy = ''] = /kept as (\S+?)\.?\n/.exec((await run(empty, 'backup', file)).err) ?? []
  expect(readFileSync(copy).equals(content)).toBe(true)
})

test.each(['this version', '0.5.0'])('a restored release from %s continues at the step of the backup', async (form) => {
  const { original, file } = await backUp()
  const readRollout = async (node: NodeProcess) =>
    ((await ask(node, 'GET', '/flags/f0'))?.body.fallthrough as { rollout: Rollout } | undefined)?.rollout
  await run(original, 'rollout', 'f0', '0')
  expect(await run(original, 'release', 'f0', '--steps', '5,50,100', '--every', '1h')).toMatchObject({ code: 0 })
  const { weights, schedule } = (await readRollout(original)) ?? {}
  if (form === '0.5.0') {
    const guards = JSON.parse('[{"event": "error", "against": "off", "then": "off"}]')
    await ask(original, 'PUT', '/flags/f0', {
      enabled: true,
      fallthrough: {
        rollout: {
          weights,
          schedule: schedule?.map((step) => ({ ...step, at: step.at.replace('.000', '.001') })),
          guards,
        },
      },
    })
    expect(await readRollout(original)).not.toHaveProperty('release')
  }
  const version = String((await ask(original, 'GET', '/flags/f0'))?.body.version)
  await run(original, 'backup', file)
  await original.end('SIGKILL')
  const dayMs = 86_400_000
  const env = shiftClock(24)
  const later = await startNode({ dataDir: makeDirectory(), cluster: uniqueCluster(), args: options, env })
  expect(await run(later, 'restore-backup', file)).toMatchObject({ code: 0 })
  const afterRestore = { at: expect.toSatisfy((at: string) => Date.parse(at) > Date.now() + dayMs) }
  await expect.poll(() => readRollout(later)).toMatchObject({ weights, schedule: [afterRestore, afterRestore] })
  expect(await run(later, 'restore-backup', file), 'a retry').toMatchObject({ code: 0 })
  expect(await run(later, 'rollback', 'f0', version)).toMatchObject({ code: 0 })
  expect(await readRollout(later)).toMatchObject({ weights, schedule: [afterRestore, afterRestore] })
})

test('a restore waits for a silent seed, which may have data', async () => {
  const [{ file }, [seed, other]] = await Promise.all([backUp(), startPair()])
  const seeds = ['--seeds', (await meshOf(seed)).members.find(({ url }) => url === seed.url)?.address ?? '']
  await seed.end('SIGTERM')
  expect(await upload(other, readFileSync(file))).toBe(503)
  expect(await upload(await start(uniqueCluster(), [...seeds, '--new-mesh']), readFileSync(file))).toBe(200)
})

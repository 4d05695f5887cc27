import { expect, test } from 'vitest'
import { createNodeToAsk } from '../../cli/mesh-to-ask.ts'
import { adminKey } from '../../http/access-keys.ts'

const split = (...names: string[]) => ({
  rollout: { weights: names.map((variation) => ({ variation, weight: 10_000 / names.length })) },
})

async function nodeWith(algorithm?: string) {
  const { run, as } = await createNodeToAsk()
  async function send(method: 'GET' | 'POST' | 'PATCH' | 'PUT', path: string, body?: object) {
    const { status, json } = await as(adminKey, method, path, body)
    expect(status, JSON.stringify(json)).toBeLessThan(300)
    return json as Record<string, unknown>
  }
  if (algorithm) expect(await run('default-algorithm', algorithm)).toMatchObject({ code: 0 })
  /** Returns the algorithm of each percentage of a flag. */
  async function algorithmsOf(path: string): Promise<string[]> {
    const found: string[] = []
    JSON.stringify(await send('GET', `/flags/${path}`), (name, value) => {
      if (name === 'rollout') found.push(value.algorithm ?? 'flags')
      return value
    })
    return found
  }
  return { run, send, algorithmsOf }
}

test('each way to create a percentage uses the algorithm of its namespace', async () => {
  const { run, send, algorithmsOf } = await nodeWith('launchdarkly')
  for (const key of ['command', 'patch', 'bulk', 'rule']) await send('PUT', `/flags/${key}`, { enabled: true })
  await run('rollout', 'command', '25', '-e', 'production')
  await send('PATCH', '/flags/patch', { rolloutPercentage: 25 })
  await send('PATCH', '/flags', { bulk: { rolloutPercentage: 25 } })
  await send('PATCH', '/flags/rule', { rules: [{ if: { all: [] }, serve: split('on', 'off') }] })
  await send('POST', '/flags', { key: 'post', rolloutPercentage: 25 })
  await send('POST', '/import', { flags: [{ key: 'file', fallthrough: split('on', 'off') }] })
  for (const key of ['command', 'patch', 'bulk', 'rule', 'post', 'file'])
    expect(await algorithmsOf(key), key).toEqual(['launchdarkly'])
  await send('POST', '/flags?namespace=shop', { key: 'other', rolloutPercentage: 25 })
  expect(await algorithmsOf('other?namespace=shop')).toEqual(['flags'])
  expect((await run('default-algorithm')).out).toMatch(/default +launchdarkly/)
  expect((await run('audit')).out).toContain('New percentages in default use the algorithm launchdarkly')
})

test('a preview shows the users that the write then selects', async () => {
  const { send } = await nodeWith('goff')
  await send('PUT', '/flags/menu', { enabled: true })
  const contexts = Array.from({ length: 30 }, (_, index) => ({ targetingKey: `user-${index}` }))
  const preview = () => send('POST', '/whatif', { key: 'menu', patch: { rolloutPercentage: 50 }, contexts })
  const before = (await preview()).results as { after: object }[]
  await send('PATCH', '/flags/menu', { rolloutPercentage: 50 })
  expect((await preview()).results).toMatchObject(before.map(({ after }) => ({ before: after })))
})

test('existing percentages keep their algorithm through edits, files, a rename and a rollback', async () => {
  const { run, send, algorithmsOf } = await nodeWith()
  const { version } = await send('POST', '/flags', { key: 'old', rolloutPercentage: 10 })
  await run('default-algorithm', 'flagd')
  await run('rollout', 'old', '20', '-e', 'production')
  await send('POST', '/import', { flags: [{ key: 'old', rolloutPercentage: 30 }] })
  await send('PATCH', '/flags/old', { rules: [{ if: { all: [] }, serve: split('on', 'off') }] })
  expect(await algorithmsOf('old')).toEqual(['flags', 'flags'])
  await send('PUT', '/flags/old', { enabled: true })
  await send('POST', '/flags/old/rollback', { version })
  expect(await run('rename', 'old', 'renamed')).toMatchObject({ code: 0 })
  expect(await algorithmsOf('renamed')).toEqual(['flags'])
})

test('a file without an algorithm changes nothing when it is applied again, also after another setting', async () => {
  const { run, send, algorithmsOf } = await nodeWith('launchdarkly')
  const file = { flags: [{ key: 'menu', environments: { production: { fallthrough: split('on', 'off') } } }] }
  await send('POST', '/import', file)
  for (const algorithm of ['launchdarkly', 'unleash', 'flags']) {
    await run('default-algorithm', algorithm)
    expect(await send('POST', '/import', file)).toMatchObject({ flags: { unchanged: 1 } })
  }
  expect(await algorithmsOf('menu')).toEqual(['launchdarkly'])
})

test('a percentage gets the hash of Unleash that fits, and ours if it names it or needs it', async () => {
  const { run, send, algorithmsOf } = await nodeWith('unleash')
  const { rollout } = split('on', 'off')
  const colors = { variations: { red: 'red', blue: 'blue', off: '' }, offVariation: 'off', type: 'string' }
  const flags = [
    { key: 'plain', enabled: true, fallthrough: { rollout } },
    { key: 'colors', enabled: true, ...colors, fallthrough: split('red', 'blue') },
    { key: 'named', fallthrough: { rollout: { ...rollout, algorithm: 'flags' } } },
    { key: 'covered', fallthrough: { rollout: { ...rollout, coverage: 5_000 } } },
    { key: 'devices', fallthrough: { rollout: { ...rollout, bucketBy: ['userId', 'deviceId'] } } },
  ]
  await send('POST', '/import', { flags })
  const algorithms = await Promise.all(flags.map(({ key }) => algorithmsOf(key)))
  expect(algorithms.flat()).toEqual(['unleash', 'unleashVariants', 'flags', 'flags', 'flags'])
  expect((await run('list', '--for', 'unleash')).out).not.toMatch(/algorithm/)
})

test('an export keeps its users wherever it is imported, and changes nothing at its source', async () => {
  const source = await nodeWith()
  const rules = [{ if: { all: [] }, serve: split('on', 'off') }]
  const named = { rollout: { ...split('on', 'off').rollout, algorithm: 'flags' } }
  await source.send('PUT', '/flags/f', { rolloutPercentage: 50, environments: { qa: { rules, fallthrough: named } } })
  const exported = await source.send('GET', '/export')
  expect(await source.send('POST', '/import', exported)).toMatchObject({ flags: { unchanged: 1 } })

  const target = await nodeWith('launchdarkly')
  for (const hasFlag of [false, true]) {
    if (hasFlag) await target.send('PUT', '/flags/f', { rolloutPercentage: 50 })
    await target.send('POST', '/import', exported)
    expect(await target.algorithmsOf('f')).toEqual(['flags', 'flags', 'flags'])
    expect(await target.send('GET', '/export')).toEqual(exported)
    await target.run('delete', 'f', '--yes')
  }
})

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createMeshToAsk, createNodeToAsk } from './mesh-to-ask.ts'
import { temporaryFolder } from './temporary-folder.ts'

async function stopped() {
  const node = await createNodeToAsk()
  const file = join(temporaryFolder(), 'pay.json')
  writeFileSync(file, JSON.stringify({ key: 'pay', enabled: true, rolloutPercentage: 30 }))
  await node.run('apply', '-f', file, '--yes')
  expect(await node.run('off', 'pay', '--hold', '--reason', 'errors')).toMatchObject({ code: 0 })
  return { ...node, file }
}

test('apply leaves a held flag off and says why, unless it has --turn-on', async () => {
  const { run, flag, file } = await stopped()
  const kept = await run('apply', '-f', file, '--yes')
  expect([kept.code, kept.out + kept.err]).toEqual([0, expect.stringMatching(/stays off, because admin turned it off/)])
  expect(await flag('pay')).toMatchObject({ enabled: false })
  await run('apply', '-f', file, '--yes', '--turn-on')
  expect(await flag('pay')).toMatchObject({ enabled: true })
})

test.each([['list'], ['get', 'pay'], ['why', 'pay'], ['guards', 'pay']])('%s names a held stop', async (...command) => {
  const { run } = await stopped()
  expect((await run(...command)).err).toMatch(/^pay is stopped: admin turned it off at 2\S+ \S+ UTC \(errors\)\.$/m)
})

test('on names the stop that it ends, and the percentage that users then get', async () => {
  const { run } = await stopped()
  expect((await run('on', 'pay', '--yes')).out).toMatch(
    /It had been stopped: admin .*\(errors\)\.\ndefault: On for 30%/,
  )
  expect((await run('get', 'pay')).err).toBe('')
})

test('the weights of a file are no difference while its bandit is unchanged', async () => {
  const { run, flag } = await createNodeToAsk()
  const file = join(temporaryFolder(), 'headline.json')
  const weightsOf = (on: number) => [
    { variation: 'on', weight: on },
    { variation: 'off', weight: 10_000 - on },
  ]
  const save = (floor: number) => {
    const rollout = { weights: weightsOf(5_000), bandit: { event: 'buy', floor, every: '1h' } }
    writeFileSync(file, JSON.stringify({ key: 'headline', enabled: true, fallthrough: { rollout } }))
  }
  save(0.05)
  await run('apply', '-f', file, '--yes')
  await run('set', 'headline', `fallthrough.rollout.weights=${JSON.stringify(weightsOf(9_000))}`)
  expect(await flag('headline')).toMatchObject({ fallthrough: { rollout: { weights: weightsOf(9_000) } } })
  for (const options of [[], ['--keep-unset']]) expect((await run('diff', '-f', file, ...options)).code).toBe(0)
  save(0.1)
  await run('apply', '-f', file, '--yes')
  expect(await flag('headline')).toMatchObject({ fallthrough: { rollout: { weights: weightsOf(5_000) } } })
})

test('on --at fails if the kill switch blocks its schedule', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'sale')
  await run('off', 'sale', '--hold')
  expect(await run('on', 'sale', '--at', '+1h')).toMatchObject({ code: 1, err: expect.stringContaining('still off') })
})

test('the kill switch warns if applications will fall back to their own default', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'sale', '--on')
  expect((await run('off', 'sale', '--hold')).err).toBe('')
  await run('set', 'sale', 'offVariation=')
  expect((await run('off', 'sale', '--hold')).err).toContain('has no off variation')
})

test.each([[['a']], [['a', 'b']]])('on %j --at also fails if only the key implies the environment', async (keys) => {
  const { run, env } = await createMeshToAsk()
  await run('init', 'production')
  for (const key of keys) await run('create', key)
  env.FLAGS_API_KEY = (
    await run('keys', 'create', 'oncall', '--role', 'write', '--environment', 'production')
  ).out.trim()
  await run('off', ...keys, '--hold')
  expect(await run('on', ...keys, '--at', '+1h')).toMatchObject({ code: 1, err: expect.stringContaining('still off') })
})

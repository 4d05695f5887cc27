import { expect, test } from 'vitest'
import { adminKey } from '../http/access-keys.ts'
import { createNodeToAsk } from './mesh-to-ask.ts'

/** Creates a node on which production inherits all settings of `search`, and qa has it off. */
async function createNode() {
  const node = await createNodeToAsk()
  const flags = [
    { key: 'other', environments: { production: { enabled: false } } },
    { key: 'search', fallthrough: { variation: 'off' }, environments: { qa: { enabled: false } } },
  ]
  await node.as(adminKey, 'POST', '/import', { flags, segments: [{ key: 'beta', included: ['ann'] }] })
  return node
}

test('every command names the environments that inherit its change, also through a segment', async () => {
  const { run } = await createNode()
  const commands = [
    ['set', 'search', 'enabled=true'],
    ['rule', 'add', 'search', '--if', 'segment beta', '--serve', 'on'],
    ['segments', 'set', 'beta', '--add', 'bob'],
    ['rollout', 'search', '10', '--json'],
  ]
  for (const command of commands) {
    const { code, out, err } = await run(...command)
    expect([code, out + err]).toEqual([0, expect.stringMatching(/production: O|The change applies to production\./)])
  }
})

test('a command adds no line for descriptions, rules of a flag that is off, and environments that it names', async () => {
  const { run } = await createNode()
  const commands = [
    ['rollout', 'search', '10'],
    ['on', 'search', '--yes'],
    ['set', 'search', 'owner=web'],
    ['rollout', 'search', '20', '-e', 'production'],
    ['copy', 'search', '--to', 'qa'],
  ]
  for (const command of commands)
    expect(await run(...command)).toMatchObject({ code: 0, err: expect.not.stringMatching(/applies to|warning/) })
})

test('a write reports the changed environments only on request', async () => {
  const { as } = await createNode()
  const turn = async (enabled: boolean, headers = {}) =>
    (await as(adminKey, 'PATCH', '/flags/search', { enabled }, headers)).headers['flags-environments']
  expect(await turn(true)).toBeUndefined()
  expect(await turn(false, { 'flags-report': 'environments' })).toBe('default,production')
})

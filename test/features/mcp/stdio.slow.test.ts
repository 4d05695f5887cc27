import { execFileSync } from 'node:child_process'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { expect, test } from 'vitest'
import { createMeshToAsk } from '../../cli/mesh-to-ask.ts'
import { adminKey } from '../../http/access-keys.ts'
import { builtServer } from '../../support/cluster/built-server.ts'
import { type Agent, createAgent, protocols, transportTo } from './agent.ts'

/** Starts `flags-mesh mcp` as an agent does. */
async function start(agent: Agent, env: NodeJS.ProcessEnv, ...options: string[]): Promise<void> {
  const given = Object.entries({ ...process.env, ...env }).filter(([, value]) => value !== undefined)
  const parameters = { command: process.execPath, args: [builtServer, 'mcp', ...options], stderr: 'ignore' as const }
  await agent.client.connect(
    new StdioClientTransport({ ...parameters, env: Object.fromEntries(given) as Record<string, string> }),
  )
}

test.each(protocols)(
  'an agent with protocol %s changes a flag over standard input and output after a confirmation',
  async (protocol) => {
    const { env, beds } = await createMeshToAsk()
    await beds[0]?.as(adminKey, 'POST', '/flags', { key: 'new-checkout' })
    const agent = createAgent({ protocol, answer: () => ({ action: 'accept', content: { flag: 'new-checkout' } }) })
    await start(agent, env, '--environment', 'staging')
    const change = { key: 'new-checkout', patch: { enabled: true }, reason: 'a test' }
    expect((await agent.use('change_flag', change)).json).toMatchObject({
      environment: 'staging',
      state: 'On for everyone',
    })
    expect(agent.questions).toEqual([expect.stringContaining('Change new-checkout in staging?')])
    const { json } = await agent.use('get_flag', { key: 'missing' })
    expect(json).toMatchObject({ status: 404, code: 'FLAG_NOT_FOUND' })
    await agent.client.close()
  },
)

test('with --read-only, an agent sees only the tools that change nothing', async () => {
  const agent = createAgent()
  // No node is necessary to list the tools.
  await start(agent, { FLAGS_URL: 'http://127.0.0.1:9' }, '--read-only')
  const { tools } = await agent.client.listTools()
  expect([tools.length, tools.every(({ annotations }) => annotations?.readOnlyHint)]).toEqual([7, true])
  await agent.client.close()
})

/** Returns the words of a command as a shell passes them to the program. */
function wordsOf(command: string): string[] {
  const script = command.replace(/^flags-mesh/, "printf '%s\\0'")
  return execFileSync('sh', ['-c', script], { encoding: 'utf8' }).split('\0').slice(0, -1)
}

test('a client that cannot ask changes nothing, and gets commands that make the same changes', async () => {
  const { run, beds } = await createMeshToAsk()
  const [bed] = beds as [(typeof beds)[number]]
  const read = async () => (await bed.as(adminKey, 'GET', '/flags')).json as { readonly flags: readonly object[] }
  await bed.as(adminKey, 'POST', '/flags', { key: 'new-checkout', enabled: true })
  const before = await read()
  const agent = createAgent({
    protocol: '2025-11-25',
    answer: () => ({ action: 'accept', content: { flag: 'new-checkout' } }),
  })
  await agent.client.connect(transportTo([bed.app], adminKey))

  const flag = { key: 'new-checkout', reason: "it's a $(test)", environment: 'production' }
  const responses = [
    await agent.use('change_flag', { ...flag, patch: { enabled: false } }),
    await agent.use('start_rollout', { ...flag, percentage: 10, guardEvent: 'error' }),
    await agent.use('create_flag', { key: 'size', description: '--on', variations: { small: 10 }, reason: 'a test' }),
  ]
  expect([agent.questions, await read()]).toEqual([[], before])
  expect(responses.map(({ isError }) => isError)).toEqual([true, true, true])
  const [{ json: change }] = responses as [(typeof responses)[number]]
  expect(change.command).toBe(`flags-mesh off new-checkout --environment production --reason 'it'\\''s a $(test)'`)
  expect(change.page).toMatch(/^http:.*\/ui\/flags\/new-checkout\?namespace=default&env=production$/)

  for (const { json } of responses) expect(await run(...wordsOf(json.command))).toMatchObject({ code: 0 })
  const weights = [
    { variation: 'on', weight: 1_000 },
    { variation: 'off', weight: 9_000 },
  ]
  const guards = [{ event: 'error', against: 'off' }]
  expect(await read()).toMatchObject({
    flags: [
      {
        key: 'new-checkout',
        environments: { production: { enabled: false, fallthrough: { rollout: { weights, guards } } } },
      },
      { key: 'size', type: 'number', enabled: false, description: '--on', variations: { small: 10 } },
    ],
  })
})

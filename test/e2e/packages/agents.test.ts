import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { startNodeWithFlags } from './client-program.ts'
import { emptyProject, install, run } from './empty-project.ts'

const program = join(import.meta.dirname, '../../../src/main.ts')

/** Changes a flag over HTTP, which cannot ask the user, and over standard input and output, which can. */
const client = (url: string) => `
import { Client } from '@modelcontextprotocol/sdk/client/index.js'
import { StdioClientTransport } from '@modelcontextprotocol/sdk/client/stdio.js'
import { StreamableHTTPClientTransport } from '@modelcontextprotocol/sdk/client/streamableHttp.js'
import { ElicitRequestSchema } from '@modelcontextprotocol/sdk/types.js'

const env = { ...process.env, FLAGS_URL: '${url}' }
for (const transport of [
  new StreamableHTTPClientTransport(new URL('${url}/mcp')),
  new StdioClientTransport({ command: process.execPath, args: ['${program}', 'mcp'], env }),
]) {
  const client = new Client({ name: 'older', version: '1.0.0' }, { capabilities: { elicitation: {} } })
  client.setRequestHandler(ElicitRequestSchema, () => ({ action: 'accept', content: { flag: 'greeting' } }))
  await client.connect(transport)
  const input = { key: 'greeting', patch: { enabled: false }, reason: 'a test' }
  const { content } = await client.callTool({ name: 'change_flag', arguments: input })
  console.log((await client.listTools()).tools.length, JSON.parse(content[0].text).state)
  await client.close()
}
`

test('the clients of most agents, which have the previous package of the protocol, use the tools', async () => {
  const folder = emptyProject()
  await install(folder, '@modelcontextprotocol/sdk@1.32.3')
  writeFileSync(join(folder, 'agent.js'), client(await startNodeWithFlags()))
  const { code, out, err } = await run(folder, process.execPath, 'agent.js')
  expect([code, out, err]).toEqual([0, '11 undefined\n11 Off\n', ''])
})

import type { Command } from 'commander'
import manifest from '../../../package.json' with { type: 'json' }
import { parseJson } from '../../base/json/parse-json.ts'
import { CommandError, RejectedError } from '../../cli/command-error.ts'
import { addConnectionOptions, openSession, type SessionOptions } from '../../cli/connection/session.ts'
import type { Terminal } from '../../cli/output/terminal.ts'
import { type AgentApi, ApiRejection } from './api.ts'

const help = `
Create a key that can change only one environment, store it as a profile, and add the server to your agent:
  flags-mesh keys create agent --role write --environment staging
  flags-mesh login http://127.0.0.1:8080 --name agent --no-use
  claude mcp add flags -- flags-mesh mcp --profile agent

With keys that are not restricted to environments, you confirm each change.`

/** `mcp`: lets AI agents use the flags with the Model Context Protocol. */
export function addMcpCommand(program: Command, _start: unknown, env: NodeJS.ProcessEnv, terminal: Terminal): void {
  const command = program
    .command('mcp')
    .description('run a Model Context Protocol (MCP) server for AI agents over stdio')
    .option('--read-only', 'offer only read-only tools')
    .addHelpText('after', help)
  addConnectionOptions(command, 'namespace', 'environment').action(async () => {
    const options: SessionOptions & { readonly readOnly?: boolean } = command.optsWithGlobals()
    const { api, namespace, environment } = await openSession(options, env, terminal)
    if (process.stdin.isTTY)
      terminal.err('Waiting for an agent on standard input. To set one up, see flags-mesh mcp --help.\n')
    // The first session has shown the warnings.
    const quiet = { ...terminal, err: () => undefined }
    const { serveAgent } = await import('./serve-stdio.ts')
    await serveAgent({
      openApi: () => agentApi(api.url, async () => (await openSession(options, env, quiet)).api),
      version: manifest.version,
      readOnly: options.readOnly ?? false,
      defaults: { namespace, environment },
    })
  })
}

type Client = Awaited<ReturnType<typeof openSession>>['api']

/** Opens a client for each tool call, because an agent can outlive its user's session. */
function agentApi(url: string, open: () => Promise<Client>): AgentApi {
  let opening: Promise<Client> | undefined
  return {
    url,
    async request({ body, ...asked }) {
      try {
        opening ??= open()
        const client = await opening
        const response = await client.open({
          ...asked,
          proposes: false,
          ...(body !== undefined && { body: JSON.stringify(body) }),
        })
        const warning = response.headers.get('flags-warning')
        return { ...(parseJson(await response.text()) as object), ...(warning && { warning }) }
      } catch (error) {
        if (error instanceof RejectedError) {
          const { status, code, detail, faults } = error
          throw new ApiRejection({ status, code, detail, ...(faults.length > 0 && { errors: faults }) })
        }
        if (error instanceof CommandError) throw new ApiRejection({ detail: error.message })
        throw error
      }
    },
  }
}

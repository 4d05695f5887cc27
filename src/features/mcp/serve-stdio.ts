import { randomBytes } from 'node:crypto'
import { finished } from 'node:stream/promises'
import { serveStdio } from '@modelcontextprotocol/server/stdio'
import { type AgentServerDeps, createAgentServer } from './server.ts'

/** Serves MCP over standard input and output until the client closes the input. */
export async function serveAgent(deps: Omit<AgentServerDeps, 'caller' | 'signingKeys'>): Promise<void> {
  // Only this process receives its confirmations.
  const signingKeys = [randomBytes(32)]
  serveStdio(() => createAgentServer({ ...deps, signingKeys, caller: '' }))
  await finished(process.stdin, { writable: false })
}

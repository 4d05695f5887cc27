import { createMcpHandler } from '@modelcontextprotocol/server'
import { type AgentServerDeps, createAgentServer } from './server.ts'

/** Answers an MCP request over HTTP. No request depends on an earlier one, so any node can answer it. */
export function handleHttp(request: Request, body: unknown, deps: AgentServerDeps): Promise<Response> {
  // A subscription would never end, and this server sends no notifications.
  const handler = createMcpHandler(() => createAgentServer(deps), { maxSubscriptions: 0, logger: {} })
  return handler.fetch(request, { parsedBody: body })
}

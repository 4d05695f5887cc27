import { Client, StreamableHTTPClientTransport } from '@modelcontextprotocol/client'
import type { App } from '../../../src/http/types.ts'
import { revisions } from '../../conformance/contracts/model-context-protocol.ts'

export { revisions as protocols }
export type Protocol = (typeof revisions)[number]

/** What the user answers to a question. */
export type UserResponse =
  | { readonly action: 'accept'; readonly content: { readonly flag: string } }
  | { readonly action: 'decline' | 'cancel' }

/** The response of a tool: its text, and the parsed JSON. */
export interface ToolResponse {
  readonly isError: boolean
  readonly text: string
  // biome-ignore lint/suspicious/noExplicitAny: tests compare the properties
  readonly json: any
}

export interface Agent {
  readonly client: Client
  /** The questions that the user received. */
  readonly questions: string[]
  use(tool: string, input?: object): Promise<ToolResponse>
}

interface AgentOptions {
  readonly protocol?: Protocol
  /** Without it, the client declares that it cannot ask. */
  readonly answer?: (question: string) => UserResponse
}

/** Creates an MCP client with a user who answers questions. */
export function createAgent({ protocol = '2026-07-28', answer }: AgentOptions = {}): Agent {
  const client = new Client(
    { name: 'test-agent', version: '1.0.0' },
    {
      capabilities: answer ? { elicitation: {} } : {},
      versionNegotiation: { mode: protocol === '2026-07-28' ? { pin: protocol } : 'legacy' },
    },
  )
  const questions: string[] = []
  if (answer) {
    client.setRequestHandler('elicitation/create', async ({ params }) => {
      questions.push(params.message)
      return answer(params.message)
    })
  }
  return {
    client,
    questions,
    async use(name, input = {}) {
      const { content, isError = false } = await client.callTool({ name, arguments: { ...input } })
      const [first] = content
      const text = first?.type === 'text' ? first.text : ''
      return { isError, text, json: text.startsWith('{') ? JSON.parse(text) : undefined }
    },
  }
}

/** Runs before each request, and can replace its body and headers. */
type Intercept = (body: string, headers: Headers) => Promise<string | undefined>

/** Sends the requests of a client to the apps in turn, as a load balancer does. */
export function transportTo(
  apps: readonly App[],
  key?: string,
  intercept: Intercept = async () => undefined,
): StreamableHTTPClientTransport {
  let turn = 0
  return new StreamableHTTPClientTransport(new URL('http://127.0.0.1:8080/mcp'), {
    requestInit: { headers: key === undefined ? {} : { authorization: `Bearer ${key}` } },
    async fetch(_url, { method = 'GET', headers: given, body: sent } = {}) {
      const headers = new Headers(given)
      const text = typeof sent === 'string' ? sent : undefined
      const body = text === undefined ? undefined : ((await intercept(text, headers)) ?? text)
      const app = apps[turn++ % apps.length] as App
      const {
        statusCode,
        headers: responseHeaders,
        rawPayload,
      } = await app.inject({
        method: method as 'POST',
        url: '/mcp',
        headers: Object.fromEntries(headers),
        ...(body !== undefined && { payload: body }),
        remoteAddress: '192.0.2.7',
      })
      const isEmpty = [202, 204, 304].includes(statusCode)
      return new Response(isEmpty ? null : new Uint8Array(rawPayload), {
        status: statusCode,
        headers: Object.entries(responseHeaders).map(([name, value]) => [name, String(value)]),
      })
    },
  })
}

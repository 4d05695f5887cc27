import {
  type CallToolResult,
  CLIENT_CAPABILITIES_META_KEY,
  CLIENT_INFO_META_KEY,
  type ClientCapabilities,
  type Implementation,
  type InputRequiredResult,
  type McpServer,
  type ServerContext,
} from '@modelcontextprotocol/server'
import { describeSettings } from '../../authoring/description/settings-text.ts'
import { classifyPatches } from '../../authoring/edits/switch-patches.ts'
import { clusterNow } from '../../base/cluster-clock.ts'
import { reasonCharactersMax } from '../../base/limits.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { type AgentApi, ApiRejection, flagPath, segmentPath } from './api.ts'
import {
  askForConfirmation,
  explainUnconfirmable,
  findRejection,
  isAnswered,
  type PlannedWrite,
  type PlannedWrites,
  previewWrite,
} from './confirmation.ts'
import { describeOverride } from './describe-override.ts'
import { requestWithImpact } from './request-with-impact.ts'
import type { WritingTool } from './tool.ts'
import { toToolError, toToolResult } from './tool-result.ts'

interface Call {
  readonly api: AgentApi
  readonly writes: PlannedWrites
  readonly server: McpServer
  readonly context: ServerContext
}

/**
 * Prepares a change, asks the user, and writes it after their confirmation. Keys that are restricted to environments
 * need none, and the node rejects those without the role `write`. Throws ApiRejection.
 */
export async function runWritingTool(tool: WritingTool, input: object, call: Call): Promise<ToolResult> {
  const { api, writes, server, context } = call
  const confirmed = context.mcpReq.requestState<PlannedWrite>()
  if (confirmed) {
    const { inputResponses } = context.mcpReq
    if (!isAnswered(inputResponses)) return askForConfirmation(confirmed, await writes.sign(confirmed, context), api)
    const rejection = findRejection(inputResponses, confirmed)
    return rejection === undefined
      ? written(confirmed, api)
      : toToolError({
          detail: `${rejection} Nothing was changed. Do not repeat the call. Ask the user how to continue.`,
        })
  }
  const client = identifyClient(server, context)
  const { role, environments } = await api.request({ method: 'GET', path: '/whoami' })
  const mayWrite = role === 'write' || role === 'admin'
  const plan = await tool.plan(withEnvironment(tool, input, environments), api)
  const planned = signedBy(client.name, { ...plan, override: await describeOverride(plan.flag, plan.request, api) })
  if (environments || !mayWrite) return written(planned, api)
  const obstacle = explainUnconfirmable(planned, client.canAsk)
  if (obstacle === undefined) return askForConfirmation(planned, await writes.sign(planned, context), api)
  const { impact } = await previewWrite(planned, api)
  const detail = `${obstacle} Nothing was changed. Ask the user to run the command or to use the dashboard.`
  return toToolError({ detail, impact, command: planned.command, page: buildDashboardUrl(planned, api) })
}

type ToolResult = CallToolResult | InputRequiredResult

/** Adds the environment of a key that can change only one. */
function withEnvironment(tool: WritingTool, input: object, environments: unknown): never {
  const isOnly = Array.isArray(environments) && environments.length === 1 && 'environment' in tool.input.shape
  return { ...(isOnly && { environment: environments[0] }), ...input } as never
}

interface Client {
  readonly name: string | undefined
  /** True if the client can show a form to the user. */
  readonly canAsk: boolean
}

/** The description of a client in each request of protocol 2026-07-28. */
interface Envelope {
  readonly [CLIENT_CAPABILITIES_META_KEY]?: ClientCapabilities
  readonly [CLIENT_INFO_META_KEY]?: Implementation
}

/** Older clients describe themselves once per connection. */
function identifyClient({ server }: McpServer, { mcpReq }: ServerContext): Client {
  const envelope: Envelope = mcpReq.envelope ?? {}
  const { elicitation } = envelope[CLIENT_CAPABILITIES_META_KEY] ?? server.getClientCapabilities() ?? {}
  const name = (envelope[CLIENT_INFO_META_KEY] ?? server.getClientVersion())?.name
  // Without modes, a client supports forms.
  const canAsk = elicitation !== undefined && (elicitation.form !== undefined || elicitation.url === undefined)
  return { name, canAsk }
}

/** Adds the client to the reason, because the audit log has only the name of the key. */
function signedBy(client: string | undefined, planned: PlannedWrite): PlannedWrite {
  const { query = {} } = planned.request
  const author = client === undefined ? '' : `, by ${client.slice(0, 100)}`
  const reason = `${query.reason ?? ''}`.slice(0, reasonCharactersMax - author.length) + author
  return { ...planned, request: { ...planned.request, query: { ...query, reason } } }
}

/** Returns the URL of the page where the user can make the change. */
function buildDashboardUrl({ kind, flag, request: { method, query = {} } }: PlannedWrite, { url }: AgentApi): string {
  const { namespace = 'default', environment = 'default' } = query
  const path = kind === 'segment' ? segmentPath(flag) : method === 'POST' ? '/flags' : flagPath(flag)
  return `${url}/ui${path}?${new URLSearchParams({ namespace, env: environment })}`
}

/** Sends a change to the node, and returns its effect. Proposes it if other people must approve it. */
async function written({ kind, effect, request, override }: PlannedWrite, api: AgentApi): Promise<CallToolResult> {
  try {
    const isSwitchOff = request.method === 'PATCH' && classifyPatches([request.body]) === 'switch-off'
    const response = await (isSwitchOff ? api.request(request) : requestWithImpact(api, request))
    const { impact, warning, warnings } = response
    if (kind === 'segment') return toToolResult({ done: effect, impact, warning, warnings })
    const flag = response as unknown as Flag
    const { key, version, fallthrough } = flag
    const { environment } = request.query ?? {}
    const state = describeSettings(flag, 'default', clusterNow())
    const guards = fallthrough && 'rollout' in fallthrough ? fallthrough.rollout.guards : undefined
    const events = guards?.map(({ event }) => `"${event}"`).join(' and ')
    const next = events && `Check that applications report ${events} with POST /track. The guard needs these events.`
    return toToolResult({ key, environment, impact, state, guards, version, override, warning, warnings, next })
  } catch (error) {
    if (!(error instanceof ApiRejection && error.problem.code === 'APPROVAL_REQUIRED')) throw error
    const response = await requestWithImpact(api, { ...request, query: { ...request.query, propose: 'true' } })
    const { id, url, required, key, version, warning, impact } = response
    // The retry may reach another node, or the protection may be gone, in which case the change has been made.
    if (url === undefined) return toToolResult({ key, version, warning })
    const detail =
      'Nothing has changed yet. The change is proposed, because this environment needs approvals. Give the URL to the user.'
    return toToolResult({ detail, impact, proposal: id, url, approvalsNeeded: required, warning })
  }
}

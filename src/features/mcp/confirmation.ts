import {
  createRequestStateCodec,
  type InputRequiredResult,
  inputRequired,
  inputResponse,
  type ServerContext,
} from '@modelcontextprotocol/server'
import { z } from 'zod'
import { printable } from '../../base/text/printable.ts'
import { toFlagPatch } from '../../evaluation/model/effective-settings.ts'
import { type AgentApi, type AgentRequest, flagPath } from './api.ts'
import { requestWithImpact } from './request-with-impact.ts'

/** A prepared request, which the node receives only after the user has seen it. */
export interface PlannedWrite {
  /** Absent for a flag. */
  readonly kind?: 'segment'
  /** Key of the flag or segment. The user enters it to confirm. */
  readonly flag: string
  /** The effect, such as `Change new-checkout in staging`. */
  readonly effect: string
  /** Contains the version that the user saw, so that the node writes exactly this change. */
  readonly request: AgentRequest
  /** The same change as a command, for users whose client cannot ask. */
  readonly command: string
  /** See `describeOverride`. */
  readonly override?: string | undefined
}

/** Maximum characters of a change in a question. Users do not read longer ones. */
const shownCharactersMax = 4_000
const question = 'confirm'

/** Signs planned writes, so that a different node than the one that asked can accept the confirmation. */
export interface PlannedWrites {
  sign(planned: PlannedWrite, context: ServerContext): Promise<string>
  /** Throws for a text that no node of the mesh has signed for this caller in the last ten minutes. */
  verify(state: string, context: ServerContext): Promise<PlannedWrite>
}

/** The first key signs, and any of them verifies. Only `caller` can use the signed writes. */
export function createPlannedWrites(keys: readonly Uint8Array[], caller: string): PlannedWrites {
  const codecs = keys.map((key) => createRequestStateCodec<PlannedWrite>({ key, bind: () => caller }))
  return {
    sign: (planned, context) => (codecs[0] as (typeof codecs)[number]).mint(planned, context),
    verify: (state, context) => Promise.any(codecs.map((codec) => codec.verify(state, context))),
  }
}

/** Returns the reason why the user cannot confirm the change in this client, if there is one. */
export function explainUnconfirmable({ request }: PlannedWrite, canAsk: boolean): string | undefined {
  if (!canAsk) return 'This client cannot ask the user for a confirmation.'
  const { length } = JSON.stringify(request.body)
  return length > shownCharactersMax ? 'The change is too long for a confirmation.' : undefined
}

/** Asks the user to confirm a change. `state` is the signed change. */
export async function askForConfirmation(
  planned: PlannedWrite,
  state: string,
  api: AgentApi,
): Promise<InputRequiredResult> {
  const { flag, effect, request } = planned
  const { reason } = request.query ?? {}
  const { impact, warnings } = await previewWrite(planned, api)
  const lines = [
    `${effect}?`,
    ...impact,
    JSON.stringify(request.body),
    ...(planned.override ? [`Warning: ${planned.override}`] : []),
    ...warnings.map(({ path, message }) => `Warning: ${path} ${message}`),
    ...(reason === undefined ? [] : [`Reason: ${reason}`]),
    ...(request.method === 'PATCH' ? [await affected(planned, api)] : []),
    `Enter ${flag} to confirm.`,
  ]
  const message = lines.map(printable).join('\n')
  const requestedSchema = z.object({
    flag: z.string().meta({ title: planned.kind === 'segment' ? 'Segment key' : 'Flag key' }),
  })
  return inputRequired({
    inputRequests: { [question]: inputRequired.elicit({ message, requestedSchema }) },
    requestState: state,
  })
}

interface Warning {
  readonly path: string
  readonly message: string
}

/** Validates a change without storing it. Throws ApiRejection, so that users see only valid changes. */
export async function previewWrite(
  { kind, flag, request }: PlannedWrite,
  api: AgentApi,
): Promise<{ readonly impact: readonly string[]; readonly warnings: readonly Warning[] }> {
  const { method, body, query = {} } = request
  const { namespace, environment } = query
  const draft = method === 'PATCH' ? { key: flag, patch: toFlagPatch(environment, body) } : { flag: body }
  const preview: AgentRequest =
    kind === 'segment'
      ? { ...request, query: { ...query, dryRun: 'true' } }
      : { method: 'POST', path: '/whatif', query: { namespace }, body: { ...draft, contexts: [] } }
  const answer = await requestWithImpact(api, preview)
  return { impact: answer.impact ?? [], warnings: (answer.warnings ?? []) as readonly Warning[] }
}

/** Returns the evaluations that the change can affect. Other environments inherit the settings of `default`. */
async function affected({ flag, request }: PlannedWrite, api: AgentApi): Promise<string> {
  const { namespace, environment } = request.query ?? {}
  const query = { namespace, environment: environment === 'default' ? undefined : environment }
  const { evaluations, clients } = await api.request({ method: 'GET', path: `${flagPath(flag)}/usage`, query })
  const names = Array.isArray(clients) && clients.length > 0 ? ` by ${clients.map(String).join(', ')}` : ''
  return `Affected: clients evaluated the flag ${evaluations} times in the last 7 days${names}.`
}

/** False if a client retries the request without the user's answer. The server then asks again. */
export function isAnswered(responses: Record<string, unknown> | undefined): boolean {
  return inputResponse(responses, question).kind !== 'missing'
}

/** Returns why the user did not confirm the change, or undefined if they did. Every answer is final. */
export function findRejection(
  responses: Record<string, unknown> | undefined,
  { flag }: PlannedWrite,
): string | undefined {
  const response = inputResponse(responses, question)
  if (response.kind !== 'elicit' || response.action !== 'accept') return 'The user declined this change.'
  const entered = response.content?.flag
  return typeof entered === 'string' && entered.trim() === flag
    ? undefined
    : `The user did not confirm this change with the key ${flag}.`
}

import { setTimeout as delay } from 'node:timers/promises'
import { InvalidArgumentError } from 'commander'
import { isInEffect } from '../base/is-in-effect.ts'
import { isProduction } from '../base/production.ts'
import { clientName } from '../base/text/client-name.ts'
import { printable } from '../base/text/printable.ts'
import type { ApiResponse } from '../schemas/responses.ts'
import { CommandError, RejectedError } from './command-error.ts'
import { buildApiPath, reportTimeoutMs } from './connection/api-client.ts'
import { readDeclaredEnvironments } from './connection/read-environments.ts'
import type { Session } from './connection/session.ts'
import { formatAgo } from './output/format-ago.ts'

type Receipt = ApiResponse<'reach'>
type ClientList = NonNullable<Receipt['lost' | 'withoutEnvironment']>

const askEveryMs = 200
const readMsMax = 60_000
export const defaultTimeoutMs = 30_000
/** Rejected because of too many requests. Higher ones report that the node cannot answer now. */
const tooManyRequests = 429
const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000 }

interface Change {
  readonly environment: string | undefined
  /** The state that the change gave the switch. undefined for other changes. */
  readonly enabled: boolean | undefined
  /** True if other environments keep the other state. */
  readonly isPartial: boolean
  /** The flags that now leave applications with the default in their code, which may well be on. */
  readonly keysWithoutOffValue?: readonly string[]
  /** When the command sent the change, in monotonic time. */
  readonly sinceMs: number
  readonly timeoutMs: number
}

/** Parses a time such as `30s`. Throws InvalidArgumentError. */
export function parseTimeout(text: string): number {
  const [, digits, unit = 's'] = /^(\d{1,6})(ms|s|m)?$/.exec(text) ?? []
  if (digits === undefined) throw new InvalidArgumentError('It must be a time, such as 30s or 2m.')
  return Number(digits) * (unitMs[unit] ?? 0)
}

/**
 * Waits until a flag change is in effect everywhere, and prints how far it has got. `answer` is the write's response.
 * Throws CommandError on timeout, or if a later write or a scheduled step reverts the switch.
 */
export async function printReceipt(
  session: Session,
  response: unknown,
  { keys, ...change }: Change & { readonly keys: readonly string[] },
): Promise<void> {
  const isOne = keys.length === 1
  const all: Receipt[] = []
  let lines = ''
  let areConfirmed = true
  for (const key of keys) {
    const version = isOne ? (response as { readonly version?: string }).version : undefined
    const { reach, text, isConfirmed } = await awaitReceipt(session, { ...change, key, version })
    all.push(reach)
    areConfirmed &&= isConfirmed
    lines += isOne ? text : `${key}:\n${text}`
  }
  await session.print({ ...(response as object), reach: isOne ? all[0] : all }, () => lines)
  const reverted = all.flatMap((reach) => revertedText(reach, change.enabled) ?? [])
  if (reverted.length > 0) throw new CommandError(reverted.join(' '))
  if (!areConfirmed)
    throw new CommandError(
      `The change is stored, but some nodes or clients did not confirm it within ${change.timeoutMs / 1_000} s.`,
    )
  if (change.enabled === false && change.isPartial) await reportClientsStillOn(session, all)
  if (change.enabled === false) reportClientsWithoutEnvironment(session, all)
}

/** Such a client most likely runs in production, so it does not fail a switch-off in other environments. */
function reportClientsWithoutEnvironment(session: Session, receipts: readonly Receipt[]): void {
  const keys = receipts.flatMap(({ key, withoutEnvironment }) => (withoutEnvironment ? key : []))
  if (keys.length === 0) return
  const message = `Clients without an environment still serve ${keys.join(', ')}. Run the command again with -e default, then give them an environment`
  if (isProduction(receipts[0]?.switch?.environment ?? '')) throw new CommandError(`${message}.`)
  session.warn(message)
}

/** After `init`, turning a flag off in `default` reaches no declared environment. Fails if it has reached nobody. */
async function reportClientsStillOn(session: Session, receipts: readonly Receipt[]): Promise<void> {
  for (const { key, clients, switch: { clientsOn = 0 } = {} } of receipts) {
    if (clientsOn === 0 || (await readDeclaredEnvironments(session)).length === 0) continue
    const message = `${key} is still on in ${clientsOn} of ${clients.total} connected clients. Name their environment with -e`
    if (clientsOn === clients.confirmed) throw new CommandError(`${message}.`)
    session.warn(message)
  }
}

interface Awaited extends Change {
  readonly key: string
  /** undefined for the current version. */
  readonly version: string | undefined
}

/**
 * Waits until a version is in effect on all nodes and in all clients, or until the timeout, and shows the progress on a
 * terminal. Returns the last state.
 */
async function awaitReceipt(
  session: Session,
  awaited: Awaited,
): Promise<{ reach: Receipt; text: string; isConfirmed: boolean }> {
  const { terminal } = session
  const { sinceMs, timeoutMs } = awaited
  const times = new Times(sinceMs)
  let version = awaited.version
  let drawn = 0
  for (;;) {
    const reach = await read(session, { ...awaited, version })
    version = reach.version
    const text = describe(reach, awaited, times)
    // The node learns of a later write a moment after the node that has made it.
    const isReplaced = nodesAgainst(reach, awaited.enabled) > 0 && reach.switch?.replacedBy !== undefined
    const isConfirmed = isInEffect(reach)
    // The default is shorter than the time that clients get after a restore.
    const isExtended = timeoutMs === defaultTimeoutMs && reach.reconnectingForMs !== undefined
    const isOver = isConfirmed || isReplaced || (performance.now() - sinceMs >= timeoutMs && !isExtended)
    if (terminal.watched) {
      if (drawn > 0) terminal.err(`\x1b[${drawn}A\x1b[J`)
      const lines = isOver ? [] : text.trimEnd().split('\n')
      drawn = lines.length
      // A wrapped line would take two rows.
      for (const line of lines) terminal.err(`${line.slice(0, (terminal.columns || 80) - 1)}\n`)
    }
    if (isOver) return { reach, text, isConfirmed }
    await delay(askEveryMs)
  }
}

/** Returns the number of nodes that have the change, and at which the switch has the other state. */
function nodesAgainst({ switch: result }: Receipt, enabled: boolean | undefined): number {
  return enabled === undefined ? 0 : ((enabled ? result?.nodesOff : result?.nodesOn) ?? 0)
}

/** Returns a sentence if the switch is not as the change left it, or if a schedule ends a switch-off. */
function revertedText(reach: Receipt, enabled: boolean | undefined): string | undefined {
  const { key, nodes, switch: result } = reach
  if (!result) return undefined
  const { environment, next, replacedBy } = result
  const against = nodesAgainst(reach, enabled)
  if (against === 0)
    return enabled === false && next?.enabled
      ? `${key} is off, but a schedule turns it on in ${environment} at ${next.at}. Run the command again to cancel the schedule.`
      : undefined
  const state = enabled ? 'off' : 'on'
  const found = `${key} is ${state} in ${environment} at ${against} of ${nodes.total} nodes`
  if (!replacedBy) return `${found}, because of another write. See flags-mesh history ${key}.`
  const { actor, at, reason, version } = replacedBy
  const why = reason === undefined ? '' : `: “${printable(reason)}”`
  return `${found}. ${printable(actor)} turned it ${state} after this change, at ${at} (version ${version})${why}.`
}

/** Asks again after a failure until the timeout, because nodes can end and restart in an incident. */
async function read(
  { api, namespace }: Session,
  { key, version, environment, sinceMs, timeoutMs }: Awaited,
): Promise<Receipt> {
  const path = buildApiPath('flags', key, 'reach')
  for (;;) {
    try {
      const leftMs = Math.ceil(sinceMs + timeoutMs - performance.now())
      const query = { namespace, version, environment }
      return (await api.request({
        method: 'GET',
        path,
        query,
        timeoutMs: Math.min(Math.max(leftMs, reportTimeoutMs), readMsMax),
      })) as Receipt
    } catch (error) {
      if (!(error instanceof CommandError)) throw error
      const status = error instanceof RejectedError ? error.status : undefined
      const isLasting = status !== undefined && status < tooManyRequests
      if (isLasting || performance.now() - sinceMs >= timeoutMs) {
        const reason = status === 404 ? 'The node does not support --wait. Update it.' : error.message
        throw new CommandError(`The flag was changed, but its effect is unknown. ${reason}`)
      }
    }
    await delay(askEveryMs)
  }
}

/** Remembers when a count last increased. */
class Times {
  readonly #sinceMs: number
  readonly #last = new Map<string, { readonly count: number; readonly tookMs: number }>()

  constructor(sinceMs: number) {
    this.#sinceMs = sinceMs
  }

  /** Returns the milliseconds until `count` was reached, `agoMs` before this answer. */
  of(what: string, count: number, agoMs = 0): number {
    const before = this.#last.get(what)
    if (before?.count === count) return before.tookMs
    const tookMs = Math.max(0, Math.round(performance.now() - agoMs - this.#sinceMs))
    this.#last.set(what, { count, tookMs })
    return tookMs
  }
}

const counted = new Intl.NumberFormat('en')

function describe(reach: Receipt, { enabled, isPartial, keysWithoutOffValue }: Change, times: Times): string {
  const { nodes, clients, lost, withoutEnvironment, waitingFor, switch: result } = reach
  const share = (count: number, total: number) => `${counted.format(count)} of ${counted.format(total)}`
  const state = enabled === undefined ? 'changed' : enabled ? 'on' : 'off'
  const place = isPartial ? ' in default' : ''
  const nodesState = enabled ? `confirmed${place} by` : `${state}${place} on`
  const reached = nodes.reached - nodesAgainst(reach, enabled)
  const { clientsOn } = result ?? {}
  const isKnown = enabled !== undefined && clientsOn !== undefined
  const confirmed = !isKnown ? clients.confirmed : enabled ? clientsOn : clients.confirmed - clientsOn
  // Nodes of earlier releases do not know which clients belong to the other environments.
  const clientsState = (isPartial && !isKnown) || keysWithoutOffValue?.includes(reach.key) ? 'received' : state
  const lines = [
    [`${nodesState} ${share(reached, nodes.total)} nodes`, times.of('nodes', reached, nodes.servedForMs)],
    [`${clientsState} in ${share(confirmed, clients.total)} connected clients`, times.of('clients', confirmed)],
  ] as const
  const width = Math.max(...lines.map(([text]) => text.length))
  const rows = lines.map(([text, tookMs]) => `${text.padEnd(width)}  ${`${tookMs} ms`.padStart(8)}\n`)
  if (withoutEnvironment && enabled === false)
    rows.push(
      `still on in ${countClients(withoutEnvironment)} with no environment: ${nameClients(withoutEnvironment)}\n`,
    )
  if (lost)
    rows.push(
      `lost contact with ${countClients(lost)}, which may have exited or may still serve the old value: ${nameClients(lost)}\n`,
    )
  const { formerClients = [] } = waitingFor
  const missing = [
    ...waitingFor.nodes.map(
      ({ name, reason }) =>
        `node ${printable(name)} and its clients (${reason === 'earlier version' ? 'does not have the change' : reason})`,
    ),
    ...waitingFor.clients.map(clientText),
    ...formerClients.map(
      ({ node, count, forMs }) =>
        `${counted.format(count)} former client${count === 1 ? '' : 's'} of node ${printable(node)} (stopped or restarted, unknown for ${Math.ceil(forMs / 1_000)} more s)`,
    ),
  ]
  const named = formerClients.reduce((sum, { count }) => sum + count, waitingFor.clients.length)
  const hidden = clients.total - clients.confirmed - named
  if (hidden > 0) missing.push(`${counted.format(hidden)} more clients`)
  if (reach.reconnectingForMs !== undefined)
    missing.push(`clients to reconnect after the restore (${Math.ceil(reach.reconnectingForMs / 1_000)} more s)`)
  return `${rows.join('')}${missing.length > 0 ? `waiting for: ${missing.join(', ')}\n` : ''}`
}

function countClients({ count }: ClientList): string {
  return `${counted.format(count)} client${count === 1 ? '' : 's'}`
}

function nameClients({ count, clients }: ClientList): string {
  const names = clients.map(clientText)
  if (count > names.length) names.push(`${counted.format(count - names.length)} more`)
  return names.join(', ')
}

function clientText(client: Receipt['waitingFor']['clients'][number]): string {
  const { kind, lastSeenMs, pollsEveryMs } = client
  if (kind === 'flagd provider') return `${printable(clientName(client))} (${kind}, which cannot confirm changes)`
  const polls = pollsEveryMs === undefined ? '' : `, polls every ${Math.round(pollsEveryMs / 1_000)} s`
  return `${printable(clientName(client))} (${kind}, last seen ${formatAgo(lastSeenMs)}${polls})`
}

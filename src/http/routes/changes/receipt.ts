import { z } from 'zod'
import { FlagsError, flagNotFound } from '../../../base/errors.ts'
import { clientsNamedMax } from '../../../base/limits.ts'
import { nodeTime } from '../../../base/node-time.ts'
import { runAtOnce } from '../../../base/pauses/steps.ts'
import type { Permissions } from '../../../catalog/audit-log/permissions.ts'
import type { Catalog } from '../../../catalog/ports.ts'
import { returnStepMs } from '../../../counters/client-census.ts'
import { isOnAt } from '../../../evaluation/compile/time/schedule.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../../../evaluation/model/model.ts'
import { isOlder } from '../../../evaluation/model/version-order.ts'
import type { ReceiptQuestion } from '../../../receipts/receipt.ts'
import { readRestoreMarker } from '../../../replica/restore-marker.ts'
import { type NodeReceipt, nodeReceipt, type receipt } from '../../../schemas/receipt.ts'
import { reading } from '../../access/access.ts'
import { addWarning } from '../../add-warning.ts'
import { earlierMembersWarning } from '../../earlier-members.ts'
import { missing } from '../../openapi/operation.ts'
import { listOtherNodes } from '../../other-nodes.ts'
import type { MeshMember } from '../../ports.ts'
import { environment, keyParams, namespace } from '../../schemas.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'

type Receipt = z.infer<typeof receipt>
/** A node with its response. undefined if it is silent. */
type Asked = readonly [member: Pick<MeshMember, 'name' | 'url' | 'state'>, answer: NodeReceipt | undefined]

/** Number of writes in which the route looks for a later change of the switch. */
const laterWritesMax = 20
/** Time that the last census of a node may need after the node has left. Earlier releases can omit it. */
const lastCensusMs = 10_000

const receiptQuery = z.strictObject({
  namespace,
  environment: environment.unwrap().optional().describe('Only clients in this environment. Default: all clients'),
  version: z.string().min(1).optional().describe('The ETag of the flag after a change. Default: the current version'),
})

/** Adds `GET /flags/:key/reach`, which reports the nodes and clients that are using a version of a flag. */
export function receiptRoute(
  app: App,
  {
    catalog,
    census,
    clients,
    node,
    askNode,
    reachHere,
  }: Pick<RouteServices, 'askNode' | 'catalog' | 'census' | 'clients' | 'node' | 'reachHere'>,
): void {
  async function ask(member: MeshMember, question: ReceiptQuestion): Promise<Asked> {
    if (member.state === 'dead') return [member, undefined]
    const response = nodeReceipt.safeParse(await askNode?.(member.address, question))
    return [member, response.data]
  }

  /** Returns the nodes that have just left, and whose clients are not known yet. */
  function findUncounted(memberIds: readonly string[]): readonly Asked[] {
    const left = node
      .members()
      .filter(({ state, stateMs }) => state === 'left' && (stateMs ?? lastCensusMs) < lastCensusMs)
    const uncounted = left.filter(({ id }) => !memberIds.includes(id) && census?.hasFinalCensus(id) === false)
    return uncounted.map((member) => [member, undefined])
  }

  /** Returns the clients of stopped nodes that have not returned to another one. */
  async function findAbsent(question: ReceiptQuestion, memberIds: readonly string[]) {
    const stopped = census?.ofStopped(question, nodeTime.wallMs(), memberIds) ?? []
    const absent = stopped.map(async (former) => ({ ...(await clients.withoutReturned(former)), node: former.node }))
    return (await Promise.all(absent)).filter(({ count }) => count > 0)
  }

  app.route({
    method: 'GET',
    url: '/flags/:key/reach',
    config: {
      access: reading,
      operation: {
        tag: 'Flags',
        summary: 'Check which nodes and clients have a flag version',
        errorResponses: missing,
        responses: { 200: 'reach' },
      },
    },
    schema: { params: keyParams, querystring: receiptQuery },
    async handler(
      { params: { key }, query: { namespace, environment, version: asked }, permissions },
      reply,
    ): Promise<Receipt> {
      addWarning(reply, earlierMembersWarning(node, 'receipts') ?? earlierMembersWarning(node, 'cutOffClients'))
      const version =
        asked ?? catalog.flags.get(namespace, key)?.version ?? catalog.flags.history(namespace, key, 1)[0]?.version
      if (version === undefined) throw flagNotFound(key)
      const question = { key, namespace, version, ...selectEnvironment(environment, permissions.environments) }
      const others = listOtherNodes(node)
      const memberIds = [node.id, ...others.map(({ id }) => id)]
      const uncounted = findUncounted(memberIds)
      // First, so that the counts of the nodes include every client that has returned.
      const stopped = await findAbsent(question, memberIds)
      const all = await Promise.all([
        reachHere(question).then((response): Asked => [{ name: node.name, url: node.url, state: 'alive' }, response]),
        ...others.map((member) => ask(member, question)),
        ...uncounted,
      ])
      const restoredMs = readRestoreMarker(catalog.registers.collection)?.restoredWallMs ?? 0
      const sinceRestoreMs = Math.abs(nodeTime.wallMs() - restoredMs)
      return {
        key,
        namespace,
        version,
        ...summarizeReceipts(all, [...stopped, ...findReplaced(all, memberIds)], permissions),
        ...(sinceRestoreMs < returnStepMs && { reconnectingForMs: Math.ceil(returnStepMs - sinceRestoreMs) }),
        switch: describeSwitch(catalog, question, all, permissions.authors),
      }
    },
  })
}

/**
 * Returns the clients of crashed nodes that were replaced or removed. Any node's report counts, because a replacement
 * never saw its predecessor go down.
 */
function findReplaced(all: readonly Asked[], memberIds: readonly string[]) {
  const reports = all.flatMap(([, response]) => response?.crashed ?? []).filter(({ id }) => !memberIds.includes(id))
  const longestWaits = new Map(reports.sort((a, b) => a.forMs - b.forMs).map(({ id, ...former }) => [id, former]))
  return [...longestWaits.values()]
}

/** Other environments inherit from `default`, so it stands for all clients, unless the caller may not see them. */
function selectEnvironment(
  named: string | undefined,
  allowed: readonly string[] | undefined,
): Pick<ReceiptQuestion, 'environment'> {
  const environment = named ?? defaultEnvironment
  if (allowed?.includes(environment) === false)
    throw new FlagsError('FORBIDDEN', `Name one of these environments: ${allowed.join(', ')}.`)
  return allowed || environment !== defaultEnvironment ? { environment } : {}
}

/** Returns the switch at the nodes that have the version, and what has changed it or will change it. */
function describeSwitch(
  { flags, log }: Catalog,
  { key, namespace, version, environment = defaultEnvironment }: ReceiptQuestion,
  all: readonly Asked[],
  showsAuthors: boolean,
): Receipt['switch'] {
  const reached = all.flatMap(([, response]) => (response?.hasVersion ? response : []))
  const nodesWith = (state: boolean) => reached.filter(({ enabled }) => enabled === state).length
  const clientsOn = reached.reduce((sum, { confirmedOn = Number.NaN }) => sum + confirmedOn, 0)
  const isOn = (flag: unknown, atMs: number) =>
    !!flag && isOnAt(getEffectiveSettings(flag as FlagDefinition, environment), atMs)
  const flag = flags.get(namespace, key)
  const nowMs = nodeTime.wallMs()
  const steps = flag ? getEffectiveSettings(flag, environment).switchSchedule : []
  const later = flags.history(namespace, key, laterWritesMax).find((entry) => {
    if (!isOlder(version, entry.version)) return false
    const { before, after } = runAtOnce(log.readDefinitions(entry))
    return isOn(before, Date.parse(entry.at)) !== isOn(after, Date.parse(entry.at))
  })
  return {
    environment,
    nodesOn: nodesWith(true),
    nodesOff: nodesWith(false),
    ...(!Number.isNaN(clientsOn) && { clientsOn }),
    next: steps.find(({ at, enabled }) => Date.parse(at) > nowMs && enabled !== isOn(flag, nowMs)),
    replacedBy: later && {
      version: later.version,
      at: later.at,
      ...(showsAuthors ? { actor: later.actor.name, reason: later.reason } : { actor: 'Someone' }),
    },
  }
}

function summarizeReceipts(
  all: readonly Asked[],
  stopped: NonNullable<Receipt['waitingFor']['formerClients']>,
  permissions: Permissions,
): Pick<Receipt, 'nodes' | 'clients' | 'lost' | 'waitingFor' | 'withoutEnvironment'> {
  const responses = all.flatMap(([, response]) => response ?? [])
  const sum = (count: (one: NodeReceipt) => number) => responses.reduce((total, one) => total + count(one), 0)
  const confirmed = sum((one) => one.confirmed)
  const expected = sum((one) => one.expected)
  const unknown = sum((one) => one.unknown) + stopped.reduce((total, { count }) => total + count, 0)
  const restarted = all.flatMap(([{ name }, response]) => (response?.former ? { ...response.former, node: name } : []))
  const formerClients = [...restarted, ...stopped]
  const served = responses.filter(({ hasVersion }) => hasVersion)
  const servedForMs = Math.min(...served.map((one) => one.servedForMs ?? Number.POSITIVE_INFINITY))
  const expectedInMs = Math.max(...responses.map((one) => one.expectedInMs))
  const lost = sum((one) => one.lost?.count ?? 0)
  const stillOn = permissions.environments ? 0 : sum((one) => one.withoutEnvironment?.count ?? 0)
  const cutOffMs = responses.flatMap((one) => one.lost?.lastCutOffMs ?? [])
  const lastCutOffMs = cutOffMs.length > 0 ? Math.min(...cutOffMs) : undefined
  const nameClients = (select: (one: NodeReceipt) => NodeReceipt['missing']) =>
    all
      .flatMap(([{ name }, response]) =>
        response ? select(response).map((client) => ({ ...client, node: name })) : [],
      )
      .slice(0, clientsNamedMax)
      // A client that sends no name goes by that of its API key.
      .map((client) => (permissions.authors ? client : { ...client, name: undefined }))
  return {
    nodes: {
      total: all.length,
      reached: served.length,
      ...(servedForMs < Number.POSITIVE_INFINITY && { servedForMs }),
    },
    clients: {
      total: confirmed + expected + unknown,
      confirmed,
      expected,
      ...(expected > 0 && { expectedBy: new Date(nodeTime.wallMs() + expectedInMs).toISOString() }),
      unknown,
    },
    ...(lost > 0 && { lost: { count: lost, lastCutOffMs, clients: nameClients((one) => one.lost?.clients ?? []) } }),
    ...(stillOn > 0 && {
      withoutEnvironment: { count: stillOn, clients: nameClients((one) => one.withoutEnvironment?.clients ?? []) },
    }),
    waitingFor: {
      nodes: all.flatMap(([{ name, url, state }, response]) =>
        response?.hasVersion ? [] : [{ name, url, reason: response ? 'earlier version' : explainSilence(state) }],
      ),
      clients: nameClients((one) => one.missing),
      ...(formerClients.length > 0 && { formerClients }),
    },
  }
}

function explainSilence(state: MeshMember['state']): 'unreachable' | 'no answer' {
  return state === 'dead' ? 'unreachable' : 'no answer'
}

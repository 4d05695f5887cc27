import { rights } from '../../http/rights.ts'
import { authorName, type Caller, restrictedCallers, rightsOf } from '../../support/generators/callers.ts'
import type { Outcome } from '../../support/generators/driver.ts'
import { environments, flagKeys, namespaces, segmentKeys } from '../../support/generators/names.ts'
import { describeStep, isRequest, type Request, type Step } from '../../support/generators/steps.ts'
import { placeOf } from '../state.ts'
import type { Transition } from '../transition.ts'
import type { World } from '../world.ts'

export function seesEnvironment(caller: Caller, environment: string): boolean {
  return rightsOf(caller).environments?.includes(environment) ?? true
}

function seesNamespace(caller: Caller, namespace: string): boolean {
  return rightsOf(caller).namespaces?.includes(namespace) ?? true
}

/** The reads of flags, history and settings. Streams do not end, and check 7 covers evaluations. */
const reads = rights
  .filter(({ what }) => /^(Read flags|Read the rules of|Read reports|Manage API keys)/.test(what))
  .flatMap(({ requests }) => Object.keys(requests))
  .flatMap((request) => (request.startsWith('GET ') && !request.endsWith('stream') ? request.slice(4) : []))

/** Reads for each step, which select them by chance. */
const readsPerStep = 4

/** Checks that a restricted key changes and learns nothing outside of its restriction, and that it can read. */
export async function* checkRestrictions(transition: Transition): AsyncIterable<string> {
  const { world, step, outcome, differences, pick } = transition
  const { caller } = step
  const outside = differences.filter(
    ({ namespace, environment }) =>
      !seesNamespace(caller, namespace) ||
      // A name for which no flag has settings is only another name of `default`.
      (!seesEnvironment(caller, environment) &&
        world.bed.catalog.ruleset.environment(namespace, environment) === environment),
  )
  if (outside.length > 0) yield `changed flags outside of its restriction: ${outside.map(placeOf)}`
  const mayWrite = ['write', 'admin'].includes(rightsOf(caller).role)
  if (!mayWrite && differences.length > 0) yield `changed flags without the role: ${differences.map(placeOf)}`
  yield* leaksOf(step, outcome)
  // A malformed request changes nothing, so the owner can repeat it.
  if (isRequest(step) && outcome.status === 400 && (await isValid(world, step)))
    yield `is rejected as malformed only for this key: ${outcome.out}`

  const path = isRequest(step) ? step.path : step.argv.join(' ')
  const isProposing = path.includes('proposals') || (isRequest(step) && step.query?.emergency !== undefined)
  const chosen = Array.from({ length: readsPerStep }, () => pick(reads) as string)
  for (const route of isProposing ? ['/proposals', ...chosen] : chosen) {
    const read = await world.driver.resolve(readOf(route, transition))
    const response = await world.driver.run(read)
    if (response.status >= 500) yield `GET ${route} crashed: ${response.out}`
    for (const leak of leaksOf(read, response)) yield `GET ${route} ${leak}`
    if (response.status === 400 && (await isValid(world, read)))
      yield `GET ${route} is rejected as malformed: ${read.caller} ${response.out}`
  }
}

function readOf(route: string, { pick }: Transition): Request {
  const caller = pick(restrictedCallers) as Caller
  const kind = route.startsWith('/segments') ? 'segments' : 'flags'
  const key = pick(kind === 'flags' ? flagKeys : segmentKeys) as string
  const path = route
    .replace(':key', key)
    .replace(':version', `{{version:shop:${kind}:${key}:0}}`)
    .replace(':id', '{{proposal:0}}')
  const hasNamespace = !/^\/(keys|mesh|proposals\/)/.test(route)
  const query = {
    ...(hasNamespace && { namespace: 'shop' }),
    ...(route === '/reports/changes' && { since: '2020-01-01T00:00:00Z' }),
  }
  return { caller, method: 'GET', path, query }
}

async function isValid({ driver }: World, read: Request): Promise<boolean> {
  return (await driver.run({ ...read, caller: 'owner' })).status !== 400
}

/** Yields the hidden names in a result that the caller has not sent itself. */
function* leaksOf(step: Step, { out, err }: Outcome): Iterable<string> {
  const { caller } = step
  // Overrides are not secret, because every environment's ruleset includes them.
  const [sent, received] = [describeStep(step), `${out} ${err}`.replaceAll(/:override:[\w-]+/g, '')]
  const hidden = [
    ...namespaces.filter((name) => !seesNamespace(caller, name)),
    // Every environment inherits from `default`.
    ...environments.slice(1).filter((name) => !seesEnvironment(caller, name)),
  ]
  const context = (at: number) => `${caller} in ${received.slice(Math.max(0, at - 120), at + 80)}`
  const leaked = hidden.find((name) => received.includes(name) && !sent.includes(name))
  if (leaked) yield `reveals a hidden name: ${leaked} to ${context(received.indexOf(leaked))}`
  // Approvers need to know the author. A key sees only proposals within its environments.
  if (!rightsOf(caller).environments || sent.includes('proposals') || received.includes('/ui/proposals/')) return
  const author = [...received.matchAll(/author-\w+/g)].find(([name]) => name !== authorName(caller))
  if (author) yield `reveals an author: ${author[0]} to ${context(author.index)}`
}

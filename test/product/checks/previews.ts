import { isDeepStrictEqual } from 'node:util'
import { withoutProvenance } from '../../../src/catalog/model/resource-change.ts'
import { rightsOf } from '../../support/generators/callers.ts'
import type { Outcome } from '../../support/generators/driver.ts'
import { contexts } from '../../support/generators/names.ts'
import { isRequest, type Request, type Step } from '../../support/generators/steps.ts'
import { placeOf } from '../state.ts'
import type { Transition } from '../transition.ts'
import type { World } from '../world.ts'

/** The results of other forms of a step, from before it ran. */
export interface Previews {
  /** The same request or command as a dry run. */
  readonly dryRun?: Outcome
  /** The change of a single flag as the dry run of a batch or an import. */
  readonly otherWay?: Outcome
  readonly whatIf?: Outcome
}

interface Report {
  readonly code?: string
  readonly fault?: string
  readonly plan?: string
  readonly approvals?: readonly object[]
  readonly warnings?: readonly { readonly code: string }[]
  readonly changes?: readonly {
    readonly kind?: string
    readonly key: string
    readonly change: string
    readonly after?: object
  }[]
  readonly results?: readonly { readonly after: { readonly variation?: string } }[]
}

const commandsWithDryRun = /^(?:apply|import|copy|undo|environments copy) /

/** Runs the previews of a step. */
export async function previewsOf(world: World, step: Step): Promise<Previews> {
  const { run } = world.driver
  if (!isRequest(step)) {
    const hasDryRun = commandsWithDryRun.test(step.argv.join(' '))
    return hasDryRun ? { dryRun: await run({ ...step, argv: [...step.argv, '--dry-run'] }) } : {}
  }
  const { method, path, query = {}, body } = step
  const dry = (request: Partial<Request>) => run({ ...step, query: { ...query, dryRun: 'true' }, ...request })
  if (/^\/import|\/rename$|^\/users\/remove/.test(path) || (method === 'PATCH' && path === '/flags'))
    return { dryRun: await dry({}) }
  if (path === '/undo') return { dryRun: await run({ ...step, body: { ...(body as object), dryRun: true } }) }
  const key = flagIn(step)
  if (key === undefined || query.propose || query.emergency || query.hold) return {}
  if (method === 'DELETE') return { otherWay: await dry({ method: 'PATCH', path: '/flags', body: { [key]: null } }) }
  const { namespace, environment } = query
  const ask = (draft: object) =>
    run({ ...step, method: 'POST', path: '/whatif', query: { namespace, environment }, body: { ...draft, contexts } })
  if (method === 'PUT') {
    if (environment !== undefined) return {}
    const otherWay = await dry({ method: 'POST', path: '/import', body: { flags: [body] } })
    return { otherWay, whatIf: await ask({ flag: body }) }
  }
  const patch =
    environment === undefined || environment === 'default' ? body : { environments: { [environment]: body } }
  return { otherWay: await dry({ path: '/flags', body: { [key]: body } }), whatIf: await ask({ key, patch }) }
}

function flagIn({ path }: Request): string | undefined {
  return /^\/flags\/([^/]+)$/.exec(path)?.[1]
}

const reportOf = ({ json }: Outcome) => (json ?? {}) as Report

/** Warnings with which previews, batches and imports accept what a single write rejects. See docs/reference/api.md. */
const obstacles = ['ENVIRONMENT_FROZEN', 'WRITE_REJECTED', 'KEPT_FOR_PAGES', 'BROKEN_FOR_PAGES', 'TOO_MANY_STEPS']

/** Returns whether a preview says that the write will succeed. */
function isClear(preview: Outcome): boolean {
  const { fault, approvals = [], warnings = [] } = reportOf(preview)
  return preview.isDone && !fault && approvals.length === 0 && !warnings.some(({ code }) => obstacles.includes(code))
}

/** A read key may preview an import, so that a pull request's job needs no write access. */
function isDeniedToReader({ step, outcome }: Transition): boolean {
  return rightsOf(step.caller).role === 'read' && `${outcome.out}${outcome.err}`.includes('requires the role write')
}

function warningCodes(outcome: Outcome): readonly string[] {
  return [...new Set((reportOf(outcome).warnings ?? []).map(({ code }) => code))].sort()
}

/** Checks that a dry run and `POST /whatif` have the result of the write. */
export function* checkPreviews(transition: Transition): Iterable<string> {
  const { step, outcome, previews, after } = transition
  const { dryRun, whatIf } = previews
  if (!isRequest(step)) {
    if (dryRun && !dryRun.isDone && outcome.isDone) yield `succeeded after a failed dry run: ${dryRun.err}`
    const [printed, [cause = '']] = [`${dryRun?.out}${dryRun?.err}`, outcome.err.split('. ')]
    const isWarned = /approval|frozen/.test(printed) || (cause !== '' && printed.includes(cause))
    if (dryRun?.isDone && !outcome.isDone && !isWarned && !isDeniedToReader(transition))
      yield `failed after a dry run without a warning: ${outcome.err}`
    return
  }
  if (dryRun) yield* compare('its dry run', dryRun, transition)
  // `POST /whatif` does not check the right to write.
  if (!whatIf || whatIf.status === 403 || reportOf(outcome).code === 'FORBIDDEN') return
  // It also lists the warnings that the flag already had.
  const isNew = ({ code }: { readonly code: string }) =>
    warningCodes(outcome).includes(code) || obstacles.includes(code)
  const json = { ...reportOf(whatIf), warnings: reportOf(whatIf).warnings?.filter(isNew) }
  yield* compare('POST /whatif', { ...whatIf, json }, transition)
  const { namespace = '', environment = 'default' } = step.query ?? {}
  const served = after.served.get(placeOf({ namespace, environment, key: flagIn(step) as string }))
  const [shown, real] = [reportOf(whatIf).results?.map((one) => one.after), served?.evaluations]
  const variations = (results: typeof shown | typeof real) => results?.map(({ variation }) => variation).join()
  if (outcome.isDone && whatIf.isDone && variations(shown) !== variations(real))
    yield `serves other variations than POST /whatif: ${variations(real)} and ${variations(shown)}`
}

/** Checks that a batch or an import has the result of the single write, and that a repeated import succeeds. */
export async function* checkOtherWays(transition: Transition): AsyncIterable<string> {
  const { world, step, outcome, previews } = transition
  const { otherWay } = previews
  // `PUT` asks to turn its flag on, and an import does not.
  const isPut = isRequest(step) && step.method === 'PUT'
  const meetsStop =
    isPut && otherWay && warningCodes(otherWay).some((code) => /^(STOP_HOLDS|SWITCH_OFF_ENDED)$/.test(code))
  if (otherWay && !meetsStop) yield* compare('a batch or an import', otherWay, transition)
  const plan = previews.dryRun && reportOf(previews.dryRun).plan
  if (plan === undefined || !outcome.isDone) return
  const root = world.bed.catalog.root()
  const repeated = await world.driver.run(step, { 'if-match': `"${plan}"` })
  if (!repeated.isDone) yield `fails for a second job with the same plan: ${repeated.out}`
  if (world.bed.catalog.root() !== root) yield `writes again for a second job: ${repeated.out}`
}

function* compare(name: string, preview: Outcome, transition: Transition): Iterable<string> {
  const { world, step, outcome } = transition
  if (isDeniedToReader(transition)) return
  const hasObstacle = warningCodes(outcome).some((code) => obstacles.includes(code))
  if (isClear(preview) !== (outcome.isDone && !hasObstacle))
    yield `has another status than ${name}: ${outcome.out.slice(0, 400)} and ${preview.out.slice(0, 400)}`
  if (!outcome.isDone || !preview.isDone) return
  const [real, shown] = [warningCodes(outcome), warningCodes(preview)]
  if (outcome.status !== 204 && real.join() !== shown.join())
    yield `has other warnings than ${name}: ${real} and ${shown}: ${outcome.out.slice(0, 400)}`
  const { namespace = '' } = (step as Request).query ?? {}
  // Restricted keys see only a part of a definition.
  if (step.caller !== 'owner') return
  for (const { kind = 'flag', key, change, after } of reportOf(preview).changes ?? []) {
    // A large preview has the whole definitions only for its first changes.
    if (kind !== 'flag' || (!after && change !== 'deleted')) continue
    const flag = world.bed.catalog.ruleset.flag(namespace, key)
    const stored = JSON.parse(JSON.stringify(flag ? withoutProvenance(flag) : {}))
    if (!isDeepStrictEqual(stored, after ?? {}))
      yield `stores another flag than ${name}: ${JSON.stringify(stored)} and ${JSON.stringify(after)}`
  }
}

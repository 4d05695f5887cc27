import type { Impact } from '../src/authoring/impact/impact.ts'
import { type UsualCompany, usualCompany } from '../test/support/usual-company.ts'
import { send, startGuardedNode } from './support/company-node.ts'
import { publish, spread, tenth } from './support/report.ts'

/* Times whole dry runs over HTTP, with and without `impact=true`, on a node with the generated company's flags. */

type Edit = readonly [method: string, path: string, body: object]

const company = usualCompany()
const on = { variation: 'on' }

function listOrdinaryEdits({ namespace, key, environments }: UsualCompany['flags'][number]): readonly Edit[] {
  const query = `?namespace=${namespace}&environment=production`
  const rules = environments.production?.rules ?? []
  const addRule = (attribute: string, op: string, value: unknown) => ({
    rules: [...rules, { if: { attribute, op, values: [value] }, serve: on }],
  })
  const patches = [
    { enabled: false },
    { switchSchedule: [{ at: new Date(Date.now() + 86_400_000).toISOString(), enabled: false }] },
    { rules: rules.slice(1) },
    { overrides: { user: { ann: 'off', bob: 'on' } } },
    addRule('country', 'in', 'DE'),
    addRule('email', 'endsWith', '@staff.example'),
    addRule('appVersion', 'semverGt', '4.2.0'),
  ]
  return [
    ...patches.map((patch): Edit => ['PATCH', `/flags/${key}${query}`, patch]),
    ['POST', `/flags/${key}/rollout${query}`, { percentage: 25 }],
    ['PATCH', `/flags?namespace=${namespace}`, { [key]: null }],
  ]
}

/** Creates a namespace in which every flag uses one segment, and returns an edit of that segment. */
async function createSharedSegment(flagCount: number): Promise<Edit> {
  const { flags, segments } = usualCompany({ flags: flagCount, namespaces: 1 })
  const namespace = `shared-by-${flagCount}`
  for (const { environments } of flags)
    for (const { rules } of Object.values(environments)) rules?.push({ if: { segment: 'customers-0' }, serve: on })
  const move = (resource: object) => ({ ...resource, namespace })
  await send(node, 'POST', '/import', { flags: flags.map(move), segments: segments.map(move) })
  return ['POST', `/segments/customers-0/users?namespace=${namespace}`, { add: ['ann'] }]
}

async function time(method: string, path: string, body?: object): Promise<{ ms: number; impact?: Impact }> {
  const startMs = performance.now()
  const response = await send(node, method, path, body)
  return { ...response, ms: performance.now() - startMs }
}

async function measure(edits: readonly Edit[]) {
  const [plainMs, withImpactMs]: [number[], number[]] = [[], []]
  let complete = 0
  for (const [method, path, body] of edits) {
    plainMs.push((await time(method, `${path}&dryRun=true`, body)).ms)
    const { ms, impact } = await time(method, `${path}&dryRun=true&impact=true`, body)
    withImpactMs.push(ms)
    if (impact?.complete) complete++
  }
  return {
    edits: edits.length,
    plainMs: spread(plainMs),
    withImpactMs: spread(withImpactMs),
    completePercent: tenth((100 * complete) / edits.length),
  }
}

async function measureWhileEvaluating(edits: readonly Edit[]) {
  const latenciesMs: number[] = []
  let isRunning = true
  const measured = measure(edits).finally(() => {
    isRunning = false
  })
  const path = `/flags/${company.flags[0]?.key}/evaluate?namespace=team-0&environment=production&user_id=ann`
  while (isRunning) latenciesMs.push((await time('GET', path)).ms)
  return { ...(await measured), evaluationMs: spread(latenciesMs) }
}

const node = await startGuardedNode()
await send(node, 'POST', '/import', { flags: company.flags, segments: company.segments })
publish('impact', {
  flag: await measure(company.flags.slice(0, 200).flatMap(listOrdinaryEdits)),
  segment: await measure(Array(10).fill(await createSharedSegment(100))),
  largeSegment: await measureWhileEvaluating(Array(3).fill(await createSharedSegment(5_000))),
})
node.child.kill()

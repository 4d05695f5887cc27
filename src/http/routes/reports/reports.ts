import { z } from 'zod'
import { unlinkOverrides } from '../../../authoring/edits/repoint-segments.ts'
import { confinedToMax, reportedChangesMax } from '../../../base/limits.ts'
import { nodeTime } from '../../../base/node-time.ts'
import { mapInSteps } from '../../../base/pauses/steps.ts'
import { yieldEvery } from '../../../base/pauses/yield-every.ts'
import type { LogEntry } from '../../../catalog/audit-log/log-entry.ts'
import type { Permissions } from '../../../catalog/audit-log/permissions.ts'
import type { Catalog } from '../../../catalog/ports.ts'
import { isOnAt } from '../../../evaluation/compile/time/schedule.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import { readOwnSettings, viewInEnvironment } from '../../../evaluation/model/environment-view.ts'
import type { EnvironmentSettings, Flag } from '../../../evaluation/model/model.ts'
import { canonicalJson } from '../../../evaluation/model/values/canonical-json.ts'
import { overviewing } from '../../access/access.ts'
import { instant, key } from '../../schemas.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'
import { summarizeEntry } from '../../views/log-entry-view.ts'

const someNamespace = key.optional().describe('Default: all namespaces')

const diffQuery = z.strictObject({
  namespace: someNamespace,
  environments: z
    .string()
    .transform((text) => text.split(',').map((name) => name.trim()))
    .pipe(z.array(key).min(2).max(confinedToMax))
    .meta({ pattern: '^[A-Za-z0-9._\\-/:]{1,128}(,[A-Za-z0-9._\\-/:]{1,128}){1,19}$' })
    .describe('Two or more environments, separated by commas'),
})

const changesQuery = z.strictObject({ namespace: someNamespace, since: instant.describe('Start time') })

/** Settings besides the switch that an environment can override. */
const settings = [
  'offVariation',
  'overrides',
  'rules',
  'fallthrough',
  'prerequisites',
] as const satisfies readonly (keyof EnvironmentSettings)[]

/** Adds `/reports`: the differences between environments, and the recent changes in the whole mesh. */
export function reportRoutes(app: App, { catalog, reads }: Pick<RouteServices, 'catalog' | 'reads'>): void {
  const { ruleset, log } = catalog

  app.route({
    method: 'GET',
    url: '/reports/diff',
    config: {
      access: overviewing,
      operation: { tag: 'History', summary: 'Compare environments', responses: { 200: 'diff' } },
    },
    schema: { querystring: diffQuery },
    async handler(request) {
      const { environments } = request.query
      const { permissions } = request
      const asked = permissions.namespacesAsked(request.query.namespace) ?? ruleset.namespaces()
      const namespaces = asked.filter((name) => permissions.covers({ namespaces: [name], environments }))
      if (namespaces.length === 0) permissions.checkEnvironments(environments)
      const flags = namespaces.flatMap((namespace) => ruleset.flags(namespace))
      const named = new Set(namespaces.flatMap((namespace) => [...ruleset.others(namespace).environments.keys()]))
      const missing = environments.filter((name) => name !== defaultEnvironment && !named.has(name))
      const nowMs = nodeTime.wallMs()
      const compared = await yieldEvery(mapInSteps(flags, (flag) => compare(flag, environments, nowMs)))
      const differing = compared.filter(({ differs }) => differs.length > 0)
      const switched = ({ differs }: Comparison) => differs.includes('enabled')
      return {
        environments,
        ...(missing.length > 0 && { missing }),
        switched: differing.filter(switched),
        targeted: differing.filter((comparison) => !switched(comparison)),
      }
    },
  })

  app.route({
    method: 'GET',
    url: '/reports/changes',
    config: {
      access: overviewing,
      operation: {
        tag: 'History',
        summary: 'List the flags and segments that changed since a time',
        responses: { 200: 'changes' },
      },
    },
    schema: { querystring: changesQuery },
    handler: (request) =>
      reads.history.run(async () => {
        const { since, namespace } = request.query
        const entries = await entriesSince(log, request.permissions, { namespace, fromMs: since })
        const byResource = Object.groupBy(entries.shown, ({ namespace, kind, key }) => `${namespace}|${kind}|${key}`)
        const resources = Object.values(byResource).map((history) => latest(history as [LogEntry, ...LogEntry[]]))
        return {
          since: new Date(since).toISOString(),
          changes: entries.shown.length,
          truncated: entries.truncated || undefined,
          by: countBy(entries.shown, ({ actor }) => actor.name),
          nodes: countBy(entries.shown, ({ node }) => node),
          resources,
          // An alias from the first release.
          things: resources,
        }
      }, request),
  })
}

interface Comparison {
  readonly namespace: string
  readonly key: string
  /** Keyed by environment. */
  readonly enabled: Readonly<Record<string, boolean>>
  readonly differs: readonly ('enabled' | 'switchSchedule' | (typeof settings)[number])[]
}

function compare(flag: Flag, environments: readonly string[], nowMs: number): Comparison {
  const views = environments.map((environment) => unlinkOverrides(viewInEnvironment(flag, environment)))
  const own = environments.map((environment) => readOwnSettings(flag.environments, environment))
  const switches = environments.map((environment) => getEffectiveSettings(flag, environment))
  const isOn = switches.map((one) => isOnAt(one, nowMs))
  const planned = switches.map(({ switchSchedule }) => switchSchedule.filter(({ at }) => Date.parse(at) > nowMs))
  // All environments inherit a setting that none of them overrides.
  const decided = settings.filter((name) => own.some((settings) => settings[name] !== undefined))
  const differs = [
    ...(differ(isOn) ? (['enabled'] as const) : []),
    ...decided.filter((name) => differ(views.map((view) => view[name]))),
    ...(differ(planned) ? (['switchSchedule'] as const) : []),
  ]
  const enabled = Object.fromEntries(environments.map((environment, i) => [environment, isOn[i] ?? false]))
  return { namespace: flag.namespace, key: flag.key, enabled, differs }
}

function differ(values: readonly unknown[]): boolean {
  return new Set(values.map((value) => canonicalJson(value ?? null))).size > 1
}

/** Returns the newest entries first, at most `reportedChangesMax`, because people read the report. */
async function entriesSince(
  log: Catalog['log'],
  permissions: Permissions,
  { namespace, fromMs }: { readonly namespace: string | undefined; readonly fromMs: number },
) {
  const namespaces = permissions.namespacesAsked(namespace)
  const { entries, nextCursor } = await log.search({ permissions, namespaces, fromMs, limit: reportedChangesMax })
  return { shown: entries.map((entry) => permissions.entry(entry)), truncated: nextCursor !== undefined }
}

function latest([newest, ...older]: readonly [LogEntry, ...LogEntry[]]): object {
  const { namespace, kind, key } = newest
  return {
    ...(namespace !== '' && { namespace }),
    kind,
    key,
    changes: older.length + 1,
    latest: summarizeEntry(newest),
  }
}

function countBy(entries: readonly LogEntry[], name: (entry: LogEntry) => string): Record<string, number> {
  const counts = new Map<string, number>()
  for (const entry of entries) counts.set(name(entry), (counts.get(name(entry)) ?? 0) + 1)
  return Object.fromEntries(counts)
}

import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { includesAll } from '../../base/confinement.ts'
import { FlagsError, flagNotFound } from '../../base/errors.ts'
import { nodeTime } from '../../base/node-time.ts'
import { yieldEvery } from '../../base/pauses/yield-every.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import { reading, readingOverview, reportingAll } from '../../http/access/access.ts'
import { permissionsWithRole } from '../../http/access/select-grants.ts'
import { warnOfEnvironment } from '../../http/evaluation/warnings.ts'
import { invalid, missing } from '../../http/openapi/operation.ts'
import { instant, key, keyParams, namespace } from '../../http/schemas.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { buildStaleReport } from './build-stale-report.ts'
import { hoursMax, readAllUsage } from './model/all-usage.ts'
import { readEnvironmentUsage } from './model/environment-usage.ts'
import { readFlagUsage } from './model/flag-usage.ts'
import type { Usage } from './model/usage.ts'
import { allUsageResponse, environmentUsageResponse, flagUsageResponse, staleFlagsResponse } from './schemas.ts'
import { listUncountedSdks } from './uncounted-sdks.ts'

const hourMs = 3_600_000
const weekMs = 604_800_000

const environment = key.optional().describe('Default: all')

const flagUsageQuery = z.strictObject({
  namespace,
  environment,
  from: instant.optional().describe('Default: a week ago'),
  to: instant.optional().describe('Default: now'),
  by: z
    .enum(['variation', 'environment', 'hour', 'hourAndVariation'])
    .default('variation')
    .describe('The property by which the counts are split'),
})

const usageQuery = z.strictObject({
  namespace: key.optional().describe('Default: all'),
  environment,
  hours: z.coerce
    .number()
    .int()
    .min(1)
    .max(hoursMax)
    .default(24)
    .describe('Number of hours, including the current one'),
})

export type UsageDeps = Pick<RouteServices, 'catalog' | 'keyUses' | 'meter'> & { readonly usage: Usage }

/** Adds the evaluation counts of the whole mesh: for one flag, for all flags, and for the environments. */
export function usageRoutes(app: App, deps: UsageDeps): void {
  flagUsageRoute(app, deps)
  allUsageRoute(app, deps)
  environmentUsageRoute(app, deps)
}

function environmentUsageRoute(app: App, { catalog: { ruleset }, usage }: UsageDeps): void {
  app.route({
    method: 'GET',
    url: '/usage/environments',
    config: {
      access: reading,
      operation: {
        tag: 'Usage',
        summary: 'Read recent evaluation counts by environment',
        responses: { 200: environmentUsageResponse },
      },
    },
    schema: { querystring: z.strictObject({ namespace, environment }) },
    async handler({ query, permissions }) {
      const counts = await yieldEvery(readEnvironmentUsage(usage, nodeTime.now(), query.namespace))
      const created = ruleset.startingOff(query.namespace)
      const names = [defaultEnvironment, ...[...ruleset.others(query.namespace).environments.keys()].sort()]
      const seen = names.filter((name) => permissions.seesEnvironment(name) && (query.environment ?? name) === name)
      return {
        environments: seen.map((name) => ({
          name,
          startsOff: created.includes(name),
          evaluations: counts.get(name) ?? 0,
        })),
      }
    },
  })
}

function flagUsageRoute(app: App, { catalog: { ruleset }, keyUses, meter, usage }: UsageDeps): void {
  app.route({
    method: 'GET',
    url: '/flags/:key/usage',
    config: {
      access: reading,
      operation: {
        tag: 'Usage',
        summary: "Read a flag's evaluation counts",
        errorResponses: { ...missing, ...invalid },
        responses: { 200: flagUsageResponse },
      },
    },
    schema: { params: keyParams, querystring: flagUsageQuery },
    async handler(request, reply) {
      const now = nodeTime.now()
      const { namespace, from: fromMs = now.wallMs - weekMs, to: toMs = now.wallMs, by } = request.query
      const { key: flag } = request.params
      if (fromMs >= toMs)
        throw new FlagsError('INVALID', 'The period is empty.', {
          faults: [{ path: 'from', message: 'must be before `to`, which is the current time by default' }],
        })
      if (!ruleset.flag(namespace, flag)) throw flagNotFound(flag)
      const { environment } = request.query
      if (environment !== undefined)
        warnOfEnvironment(reply, meter, { namespace, environment }, ruleset.environment(namespace, environment))
      const query = { namespace, flag, fromMs, toMs, by, environments: environmentsAsked(request) }
      const { evaluations, isPartial, lastEvaluatedMs, counts, clients, services } = await yieldEvery(
        readFlagUsage(usage, now, query),
      )
      const uncounted = listUncountedSdks(
        keyUses,
        ruleset,
        (scope) => scope.namespace === namespace && includesAll(query.environments, [scope.environment]),
      )
      return {
        namespace,
        key: flag,
        from: formatTime(fromMs),
        to: formatTime(toMs),
        evaluations,
        partial: isPartial || undefined,
        lastEvaluatedAt: formatTime(lastEvaluatedMs),
        counts: counts.map(({ fromMs: from, toMs: to, ...part }) =>
          from === undefined || to === undefined ? part : { from: formatTime(from), to: formatTime(to), ...part },
        ),
        clients,
        ...(uncounted.length > 0 && { uncounted }),
        ...(request.permissions.authors && services.length > 0 && { services }),
      }
    },
  })
}

function allUsageRoute(app: App, { catalog: { ruleset }, keyUses, usage }: UsageDeps): void {
  app.route({
    method: 'GET',
    url: '/usage',
    config: {
      access: readingOverview,
      operation: {
        tag: 'Usage',
        summary: 'Read recent evaluation counts for all flags',
        responses: { 200: allUsageResponse },
      },
    },
    schema: { querystring: usageQuery },
    async handler(request) {
      const now = nodeTime.now()
      const { hours } = request.query
      const fromMs = (Math.floor(now.wallMs / hourMs) - hours + 1) * hourMs
      const namespaces = request.permissions.namespacesAsked(request.query.namespace)
      const query = {
        fromMs,
        hours,
        wants: (cell: { readonly namespace: string; readonly environment: string }) =>
          (namespaces?.includes(cell.namespace) ?? true) &&
          (request.query.environment ?? cell.environment) === cell.environment &&
          request.permissions.seesScope(cell),
      }
      const { isPartial, countedSinceMs, flags, missed } = await yieldEvery(readAllUsage(usage, now, query))
      const uncounted = listUncountedSdks(keyUses, ruleset, query.wants)
      return {
        from: formatTime(fromMs),
        to: formatTime(now.wallMs),
        partial: isPartial || undefined,
        countedSince: formatTime(countedSinceMs),
        ...(uncounted.length > 0 && { uncounted }),
        flags: [...flags.values()]
          .filter(({ namespace, key }) => ruleset.flag(namespace, key) !== undefined)
          .map(({ namespace, key, evaluations, lastEvaluatedMs, hours }) => ({
            namespace,
            key,
            evaluations,
            lastEvaluatedAt: formatTime(lastEvaluatedMs || null),
            hours,
          })),
        missing: missed
          .filter(({ namespace, key }) => ruleset.flag(namespace, key) === undefined)
          .sort((a, b) => b.count - a.count)
          .map(({ lastAskedMs, ...one }) => ({ ...one, lastAskedAt: formatTime(lastAskedMs) })),
      }
    },
  })
}

/** Returns the environments that a request covers, or undefined for all. */
function environmentsAsked(request: FastifyRequest): readonly string[] | undefined {
  const { environment } = request.query as { readonly environment?: string }
  return environment === undefined ? request.permissions.environments : [environment]
}

function formatTime(ms: number): string
function formatTime(ms: number | null): string | null
function formatTime(ms: number | null): string | null {
  return ms === null ? null : new Date(ms).toISOString()
}

const staleQuery = z.strictObject({
  namespace: key.optional().describe('Default: all namespaces'),
  days: z.coerce.number().positive().max(90).default(30).describe('Length of the period in days'),
})

/**
 * Adds `GET /reports/stale`, which returns the flags that no longer decide anything, and what prevents the removal of
 * each.
 */
export function staleFlagsRoute(app: App, { catalog, usage, keyUses }: UsageDeps): void {
  app.route({
    method: 'GET',
    url: '/reports/stale',
    config: {
      access: reportingAll,
      operation: { tag: 'Usage', summary: 'List flags that you can remove', responses: { 200: staleFlagsResponse } },
    },
    schema: { querystring: staleQuery },
    async handler(request) {
      const { namespace, days } = request.query
      const report = await buildStaleReport(catalog, usage, {
        namespaces: request.permissions.namespacesAsked(namespace),
        days,
        keyUses,
      })
      const skipped = listSkippedNamespaces(request, catalog.ruleset.namespaces())
      return skipped.length > 0 ? { ...report, skipped } : report
    },
  })
}

function listSkippedNamespaces(
  { caller, permissions, url }: FastifyRequest,
  all: readonly string[],
): readonly string[] {
  // `request.query` also has the namespace that a grant implies.
  if (!caller || new URLSearchParams(url.split('?')[1]).has('namespace')) return []
  const { namespaces } = permissionsWithRole(caller, 'read') ?? permissions
  return all.filter((name) => includesAll(namespaces, [name]) && !includesAll(permissions.namespaces, [name]))
}

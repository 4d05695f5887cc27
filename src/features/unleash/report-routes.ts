import type { FastifyReply } from 'fastify'
import { z } from 'zod'
import { isObject } from '../../base/is-object.ts'
import { importedAtOnceMax, reportedTimesMax } from '../../base/limits.ts'
import { nodeTime } from '../../base/node-time.ts'
import { forEachYielding } from '../../base/pauses/yield-every.ts'
import type { Scope } from '../../base/scope.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { Json } from '../../evaluation/model/model.ts'
import type { Access } from '../../http/access/access.ts'
import { resolveRequestScope } from '../../http/access/scope.ts'
import { buildClientLabel } from '../../http/access/sender.ts'
import { type CountDeps, countReported } from '../../http/compat/count-reported.ts'
import { vendorQuery } from '../../http/compat/scope-query.ts'
import type { App } from '../../http/types.ts'
import { resultOfVariation } from './model/variant-result.ts'

export interface UnleashReportDeps extends CountDeps {
  /** The access of the API whose clients report. */
  readonly access: Access
  readonly onReport?: (scope: Scope) => void
}

interface Counts {
  readonly yes?: number
  readonly no?: number
  readonly variants?: Readonly<Record<string, number>>
}

const isTimes = (value: unknown) => Number.isInteger(value) && Number(value) >= 0 && Number(value) <= reportedTimesMax
/** PHP writes an object as a list if it is empty, or if its names are 0, 1 and so on. */
const isMap = (value: unknown): value is object => typeof value === 'object' && value !== null
function isCounts(value: unknown): value is Counts {
  if (!isObject(value)) return false
  const { yes = 0, no = 0, variants = {} } = value
  return isTimes(yes) && isTimes(no) && isMap(variants) && Object.values(variants).every(isTimes)
}
/**
 * Validated by hand, because a schema for each of thousands of entries would block the node for a third of a second.
 */
const toggles = z.custom<Readonly<Record<string, Counts>>>(
  (value) => isMap(value) && Object.values(value).every(isCounts),
  'must give each feature whole numbers: {"yes": 1, "no": 0, "variants": {"blue": 1}}',
)
/** An SDK sends no bucket when it only registers or reports its own metrics, which are ignored. */
const metricsBody = z.looseObject({ bucket: z.looseObject({ toggles }).nullish() })

/** Adds the routes where Unleash's SDKs register and report evaluation counts, which count as usage. */
export function unleashReportRoutes(app: App, { access, catalog, meter, onReport }: UnleashReportDeps): void {
  const config = { access, client: 'Unleash SDK', reports: true, undocumented: 'for the SDKs of Unleash' } as const
  const accepted = (reply: FastifyReply) => {
    onReport?.(resolveRequestScope(reply.request))
    return reply.code(202).send()
  }

  app.route({
    method: 'POST',
    url: '/register',
    config,
    schema: { querystring: vendorQuery },
    handler: (_request, reply) => accepted(reply),
  })

  app.route({
    method: 'POST',
    url: '/metrics',
    config,
    schema: { querystring: vendorQuery, body: metricsBody },
    async handler(request, reply) {
      const scope = resolveRequestScope(request)
      // A node has no more flags than one import can contain. Larger reports are truncated, because SDKs discard a
      // rejected one.
      const reported = Object.entries(request.body.bucket?.toggles ?? {}).slice(0, importedAtOnceMax)
      await forEachYielding(reported, ([key, counts]) => count(scope, key, counts, buildClientLabel(request)))
      return accepted(reply)
    },
  })

  /** Counts disabled evaluations for the off variation, and enabled ones for their variations. */
  function count(scope: Scope, key: string, { yes = 0, no = 0, variants = {} }: Counts, userAgent?: string): void {
    function* countByVariation(values: Readonly<Record<string, Json>>): Generator<readonly [string, number]> {
      const responses = Object.entries(values).map(([name, value]) => [name, resultOfVariation(name, value)] as const)
      // Keyed by name, because an SDK can report any number of variants.
      const variations = new Map(
        responses.flatMap(([name, response]) =>
          response.enabled && response.variant ? [[response.variant.name, name]] : [],
        ),
      )
      yield [responses.find(([, { enabled }]) => !enabled)?.[0] ?? '', no]
      let named = 0
      for (const [variant, times] of Object.entries(variants)) {
        const variation = variations.get(variant)
        if (variation === undefined) continue
        yield [variation, times]
        named += times
      }
      yield [
        responses.find(([, response]) => response.enabled && !response.variant)?.[0] ?? '',
        Math.max(0, yes - named),
      ]
    }
    countReported({ catalog, meter }, scope, { key, total: yes + no, countByVariation }, userAgent)
    countParents(scope, key, { yes, no }, userAgent, new Set([key]))
  }

  /**
   * The SDKs evaluate the parents of a feature with it, and do not report them. An enabled feature had satisfied
   * parents. Otherwise, their variations are unknown.
   */
  function countParents(
    scope: Scope,
    key: string,
    { yes, no }: Required<Pick<Counts, 'yes' | 'no'>>,
    userAgent: string | undefined,
    counted: Set<string>,
  ): void {
    const definition = catalog.ruleset.flag(scope.namespace, key)
    if (!definition || !catalog.ruleset.find(scope.namespace, scope.environment, key)?.isOn(nodeTime.wallMs())) return
    for (const { flag, variations } of getEffectiveSettings(definition, scope.environment).targeting.prerequisites ??
      []) {
      if (counted.has(flag)) continue
      counted.add(flag)
      const shares = variations.map((variation, i) => [variation, Math.floor((yes + i) / variations.length)] as const)
      const countByVariation = () => [...shares, ['', no] as const]
      countReported({ catalog, meter }, scope, { key: flag, total: yes + no, countByVariation }, userAgent)
      countParents(scope, flag, { yes, no }, userAgent, counted)
    }
  }
}

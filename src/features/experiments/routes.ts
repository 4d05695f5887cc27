import { FlagsError, flagNotFound } from '../../base/errors.ts'
import { explaining } from '../../http/access/access.ts'
import { warnOfEnvironment } from '../../http/evaluation/warnings.ts'
import { keyParams, scopeQuery } from '../../http/schemas.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import type { ComparisonData } from './comparison-data.ts'
import type { EndedExperiments } from './ended-experiments.ts'
import type { OutcomeTracker } from './model/outcome-tracker.ts'
import { experimentResponse } from './schemas.ts'

export type ExperimentDeps = Pick<RouteServices, 'catalog' | 'meter'> & {
  readonly comparisons: ComparisonData
  readonly tracker: OutcomeTracker
}

/** Adds `GET /flags/:key/experiment`, which returns the outcomes by variation and their statistical analysis. */
export function experimentRoute(
  app: App,
  { catalog: { ruleset }, comparisons, meter }: Omit<ExperimentDeps, 'tracker'>,
  ended: EndedExperiments,
): void {
  app.route({
    method: 'GET',
    url: '/flags/:key/experiment',
    config: {
      access: explaining,
      operation: {
        tag: 'Experiments',
        summary: 'Read the results of a running or ended experiment',
        errorResponses: { 404: 'The flag does not exist or has no experiment, and there are no final results' },
        responses: { 200: experimentResponse },
      },
    },
    schema: { params: keyParams, querystring: scopeQuery },
    async handler(request, reply) {
      const { key } = request.params
      const { namespace, environment } = request.query
      const flag = ruleset.flag(namespace, key)
      const inForce = ruleset.environment(namespace, environment)
      warnOfEnvironment(reply, meter, request.query, inForce)
      const measured = request.permissions.measured(environment, inForce)
      const [report, ...earlier] = ended.listReports(namespace, key, measured)
      const history = earlier.length > 0 && { earlier }
      if (report && 'endedAt' in report) return { ...report, ...history, warnings: [] }
      if (!flag) throw flagNotFound(key)
      if (!report)
        throw new FlagsError('NOT_FOUND', `The flag "${key}" has no experiment. Add one with PATCH {"experiment": …}.`)
      const missing = await comparisons.findMissing(flag, measured)
      const own = missing.filter(({ kind }) => kind === 'experiment')
      return { ...report, ...history, warnings: own.map(({ message }) => message) }
    },
  })
}

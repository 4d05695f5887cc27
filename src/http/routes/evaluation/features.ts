import { z } from 'zod'
import { nodeTime } from '../../../base/node-time.ts'
import type { Catalog } from '../../../catalog/ports.ts'
import type { EvaluationContext } from '../../../evaluation/model/model.ts'
import { evaluating } from '../../access/access.ts'
import { rulesetFor } from '../../access/ruleset-for.ts'
import { whenCompiled } from '../../evaluation/bulk-evaluation.ts'
import { warnOfScope } from '../../evaluation/warnings.ts'
import { WorkBudget } from '../../evaluation/work-budget.ts'
import type { EvaluationMeter } from '../../metering/evaluation-meter.ts'
import { environment, namespace } from '../../schemas.ts'
import type { App } from '../../types.ts'
import { selectionFields, selects } from '../../views/selection.ts'

/** A repeated parameter is a list. */
const attribute = z.union([z.string(), z.array(z.string())])

const featuresQuery = z.strictObject({
  namespace,
  environment,
  version: attribute.optional(),
  group: attribute.optional(),
  user: z.string().optional().describe('The targeting key'),
  ...selectionFields,
})

/** Adds `GET /features`, which returns the sorted keys of the boolean flags that are on for a context. */
export function featureRoutes(app: App, { catalog, meter }: { catalog: Catalog; meter: EvaluationMeter }): void {
  app.route({
    method: 'GET',
    url: '/features',
    config: {
      access: evaluating,
      operation: {
        tag: 'Evaluation',
        summary: 'List the boolean flags that are on for a context',
        responses: { 200: 'features' },
      },
    },
    schema: { querystring: featuresQuery },
    async handler(request, reply) {
      const { namespace, environment, user, keys, prefix, tag, ...attributes } = request.query
      await whenCompiled(catalog.ruleset, { namespace, environment })
      const ruleset = rulesetFor(catalog.ruleset, request.caller)
      warnOfScope(reply, meter, { namespace, environment }, catalog.ruleset)
      const context: EvaluationContext = user === undefined ? attributes : { ...attributes, targetingKey: user }
      const nowMs = nodeTime.wallMs()
      const work = new WorkBudget(request)
      const root = catalog.root()
      const features: string[] = []
      const isSelected = selects(ruleset, namespace, { keys, prefix, tag })
      for (const flag of ruleset.all(namespace, environment)) {
        if (flag.type !== 'boolean' || !isSelected(flag.key)) continue
        work.spendSteps(flag.steps)
        const evaluation = flag.evaluate(context, nowMs)
        meter.count(flag, evaluation, { context, nowMs, isBulk: true, ...meter.askerOf(request) })
        if (evaluation.value === true) features.push(flag.key)
        const pause = work.pause()
        if (pause) await pause
      }
      return reply.header('flags-version', root).send({ features })
    },
  })
}

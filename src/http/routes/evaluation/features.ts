import { z } from 'zod'
import type { EvaluationContext } from '../../../evaluation/model/model.ts'
import { evaluating } from '../../access/access.ts'
import { restrictRuleset } from '../../access/restrict-ruleset.ts'
import { evaluateFlags, whenCompiled } from '../../evaluation/all-flags.ts'
import type { BulkFormat } from '../../evaluation/bulk-evaluation.ts'
import { createBulkEvaluation } from '../../evaluation/bulk-evaluation.ts'
import type { ClientRoute } from '../../evaluation/client-route.ts'
import { evaluationHeaders, toEvaluationRequest } from '../../evaluation/client-route.ts'
import { scopeWarning } from '../../evaluation/warnings.ts'
import { environment, namespace } from '../../schemas.ts'
import { selectionFields } from '../../views/selection.ts'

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

const format: BulkFormat = {
  name: 'features',
  serializeFlag: ({ key }, { value }) => (value === true ? JSON.stringify(key) : undefined),
}

/** Lists the sorted keys of the boolean flags that are on for a context. */
export const featuresRoute: ClientRoute<z.infer<typeof featuresQuery>> = {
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
  handle(request, { catalog, meter }) {
    const { scope, caller } = request
    const { namespace: _namespace, environment: _environment, user, keys, prefix, tag, ...attributes } = request.query
    const context: EvaluationContext = user === undefined ? attributes : { ...attributes, targetingKey: user }
    return whenCompiled(catalog.ruleset, scope, () => {
      const root = catalog.root()
      const flags = createBulkEvaluation(restrictRuleset(catalog.ruleset, caller), scope, {
        keys,
        prefix,
        tag,
        type: 'boolean',
      })
      const asked = { ...toEvaluationRequest(request, context), isBulk: true }
      return evaluateFlags(flags, { request: asked, format, envelope: ['{"features":[', ']}'], meter }, (json) => ({
        json,
        headers: evaluationHeaders(root, scopeWarning(meter, scope, catalog.ruleset)),
      }))
    })
  },
}

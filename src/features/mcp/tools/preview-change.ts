import { z } from 'zod'
import { toFlagPatch } from '../../../evaluation/model/effective-settings.ts'
import { findEnvironment } from '../api.ts'
import { requestWithImpact } from '../request-with-impact.ts'
import { defineReadingTool, environment, key, namespace, patch } from '../tool.ts'

interface Preview {
  readonly context: object
  readonly before: object | null
  readonly after: object
  readonly changes: boolean
}

export const previewChange = defineReadingTool({
  name: 'preview_change',
  title: 'Preview a change',
  description:
    'Validates a change and returns who it affects, its warnings, and the contexts that would get another value.',
  input: z.strictObject({ key, patch, contexts: z.array(z.looseObject({})).optional(), namespace, environment }),
  list: 'results',
  async read({ key, patch, contexts = [], ...query }, api) {
    const body = { key, patch: toFlagPatch(query.environment, patch), contexts }
    const result = await requestWithImpact(api, { method: 'POST', path: '/whatif', query, body })
    const results = (result.results as Preview[]).filter(({ changes }) => changes)
    return { ...result, environment: await findEnvironment(api, query), contexts: contexts.length, results }
  },
})

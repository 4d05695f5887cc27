import { z } from 'zod'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { administeringAll, overviewing } from '../../http/access/access.ts'
import { addWarning } from '../../http/add-warning.ts'
import { noteFeature } from '../../http/earlier-members.ts'
import { invalid } from '../../http/openapi/operation.ts'
import { ackFields, key, reason } from '../../http/schemas.ts'
import type { App } from '../../http/types.ts'
import type { KeyPattern, KeyPatterns } from './key-patterns.ts'

const writeQuery = z.strictObject({ ...ackFields, reason })
const params = z.object({ namespace: key })
const body = z.strictObject({
  pattern: z.string().min(1).max(256).describe('In RE2 syntax. ^ and $ match the start and the end'),
})
const response = z.object({
  namespace: z.string(),
  pattern: z.string(),
  createdAt: z.string(),
  createdBy: z.string(),
})
const listResponse = () => z.object({ patterns: z.array(response) })

export type PatternList = z.infer<ReturnType<typeof listResponse>>

/** Adds `/key-patterns`, which sets the patterns that new flag and segment keys must match. */
export function keyPatternRoutes(app: App, keyPatterns: KeyPatterns, ruleset: Ruleset): void {
  app.route({
    method: 'GET',
    url: '/key-patterns',
    config: {
      access: overviewing,
      operation: {
        tag: 'Flags',
        summary: 'List the patterns for new keys',
        responses: { 200: listResponse },
      },
    },
    schema: { querystring: z.strictObject({ namespace: key.optional().describe('Default: all') }) },
    handler({ permissions, query }) {
      const namespaces = permissions.namespacesAsked(query.namespace)
      const seen = keyPatterns.list().filter((one) => namespaces?.includes(one.namespace) ?? true)
      return { patterns: seen.map((pattern) => permissions.authored(pattern)) }
    },
  })

  app.route({
    method: 'PUT',
    url: '/key-patterns/:namespace',
    config: {
      access: administeringAll,
      operation: {
        tag: 'Flags',
        summary: 'Require a pattern for the keys of new flags and segments',
        example: { pattern: '^[a-z]+(-[a-z0-9]+)*$' },
        errorResponses: invalid,
        responses: { 200: () => response },
      },
    },
    schema: { params, querystring: writeQuery, body },
    async handler(request, reply) {
      const { params, body } = request
      const set = await reply.runWrite((options) => keyPatterns.set(params.namespace, body.pattern, options))
      noteFeature(request, 'keyPatterns')
      const warnings = patternWarnings(set, ruleset.namespaces())
      addWarning(reply, ...warnings)
      return set
    },
  })

  app.route({
    method: 'DELETE',
    url: '/key-patterns/:namespace',
    config: {
      access: administeringAll,
      operation: {
        tag: 'Flags',
        summary: 'Remove a key pattern',
        errorResponses: { 404: 'The namespace has no pattern' },
        responses: { 204: null },
      },
    },
    schema: { params, querystring: writeQuery },
    async handler(request, reply) {
      await reply.runWrite((options) => keyPatterns.remove(request.params.namespace, options))
      return reply.code(204).send()
    },
  })
}

/** Returns why a pattern accepts other keys than its author expects: a part of the key matches, or after a typo. */
function patternWarnings({ namespace, pattern }: KeyPattern, known: readonly string[]): readonly string[] {
  // A start alone is a prefix, such as `^web-`, unless it ends with a repetition.
  const isPartial = !/^(?:\^|\\A|\.\*)/.test(pattern) || /[^\\.][+*}]$/.test(pattern)
  return [
    ...(isPartial ? ['the pattern also accepts keys that only match in part: begin with ^ and end with $'] : []),
    ...(namespace === 'default' || known.includes(namespace)
      ? []
      : [`the namespace ${encodeURI(namespace)} has no flags: check the spelling`]),
  ]
}

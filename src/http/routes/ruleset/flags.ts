import { z } from 'zod'
import { flagNotFound } from '../../../base/errors.ts'
import { pageFlagsMax } from '../../../base/limits.ts'
import type { Catalog } from '../../../catalog/ports.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { hasTag } from '../../../evaluation/model/tags.ts'
import { reading } from '../../access/access.ts'
import { ifNoneMatch, missing } from '../../openapi/operation.ts'
import { key, keyParams, namespace, pageFields } from '../../schemas.ts'
import { sendCompressed } from '../../server/response-cache.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'
import { redactFlag } from '../../views/redact-flag.ts'
import { sendRead } from '../../writes/writing.ts'
import { flagWriteRoutes } from './flag-writes.ts'
import { createAndDeleteRoutes } from './resource-writes.ts'
import { rolloutRoute } from './rollout.ts'

/** The maximum length of a search, far more than anyone types. */
export const searchCharactersMax = 200

const shownAs = key.optional().describe("Return this environment's settings")
const listQuery = z.strictObject({
  namespace,
  environment: shownAs,
  tag: z.string().optional(),
  keys: z
    .string()
    .optional()
    .describe('Only these keys, separated by commas. Ignores missing keys and returns a single page'),
  words: z
    .string()
    .max(searchCharactersMax)
    .optional()
    .describe(
      'Only flags with all of these words in key, name, description, owner or tags, or with any of them if none has all. Returns a single page',
    ),
  ...pageFields,
})
const readQuery = z.strictObject({ namespace, environment: shownAs })

type FlagDeps = Pick<RouteServices, 'catalog' | 'warningCollector'>

/** Adds `/flags`: list, read, create, delete, replace, change and roll out. */
export function flagRoutes(app: App, { catalog, warningCollector }: FlagDeps): void {
  const warn = warningCollector.ofFlag
  app.route({
    method: 'GET',
    url: '/flags',
    config: {
      access: reading,
      operation: { tag: 'Flags', summary: 'List flags', responses: { 200: 'flags' } },
    },
    schema: { querystring: listQuery },
    async handler(request, reply) {
      const { namespace, environment, keys, words, ...query } = request.query
      if (keys !== undefined) {
        const named = new Set(keys.split(','))
        const found = [...named].map((key) => catalog.flags.get(namespace, key)).filter((flag) => flag !== undefined)
        return { flags: found.map((flag) => redactFlag(request.permissions, flag, environment)) }
      }
      if (words !== undefined) {
        const { prefix = '', tag } = query
        const within = catalog.ruleset
          .flags(namespace)
          .filter((flag) => flag.key.startsWith(prefix) && (tag === undefined || hasTag(flag, tag)))
        const found = flagsWith(words, within)
        const page = found.slice(0, query.limit ?? pageFlagsMax)
        return { flags: page.map((flag) => redactFlag(request.permissions, flag, environment)), total: found.length }
      }
      const { items, nextCursor } = catalog.flags.list(namespace, query)
      return sendCompressed(request, reply, {
        flags: items.map((flag) => redactFlag(request.permissions, flag, environment)),
        nextCursor,
      })
    },
  })

  app.route({
    method: 'GET',
    url: '/flags/:key',
    config: {
      access: reading,
      operation: {
        tag: 'Flags',
        summary: 'Read a flag',
        headers: ifNoneMatch,
        errorResponses: missing,
        responses: { 200: 'flag', 304: null },
      },
    },
    schema: { params: keyParams, querystring: readQuery },
    async handler(request, reply) {
      const { namespace, environment } = request.query
      const flag = existing(catalog, namespace, request.params.key)
      return sendRead(
        request,
        reply,
        redactFlag(request.permissions, flag, environment),
        catalog.ruleset.startingOff(namespace),
      )
    },
  })

  createAndDeleteRoutes(app, 'flag', catalog.flags, warn, warningCollector)
  flagWriteRoutes(app, { catalog, warn })
  rolloutRoute(app, { catalog, warn })
}

/** Returns the flags with all words, or those with any word if there is none. */
function flagsWith(words: string, flags: readonly Flag[]): readonly Flag[] {
  const wanted = [...new Set(words.toLowerCase().split(/\s+/).filter(Boolean))]
  const texts = flags.map(buildSearchText)
  const all = flags.filter((_, i) => wanted.every((word) => texts[i]?.includes(word)))
  return all.length > 0 ? all : flags.filter((_, i) => wanted.some((word) => texts[i]?.includes(word)))
}

function existing(catalog: Catalog, namespace: string, key: string): Flag {
  const flag = catalog.flags.get(namespace, key)
  if (!flag) throw flagNotFound(key)
  return flag
}

/** Returns what a search covers, in lower case. */
export function buildSearchText({ key, name, description, owner, tags = [] }: Flag): string {
  return [key, name, description, owner, ...tags].join('\n').toLowerCase()
}

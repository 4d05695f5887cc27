import { readFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { flagDocumentSchema, segmentDocumentSchema } from '../../evaluation/model/schema.ts'
import { open } from '../access/access.ts'
import { missing } from '../openapi/operation.ts'
import type { PagePolicy } from '../server/security-headers.ts'
import type { RouteServices } from '../services.ts'
import type { App } from '../types.ts'
import { sendJson } from '../writes/writing.ts'

/** The files of swagger-ui that the page needs; the page itself is ours. */
const assets: Readonly<Record<string, string>> = {
  'swagger-ui-bundle.js': 'text/javascript; charset=utf-8',
  'swagger-ui.css': 'text/css; charset=utf-8',
}

const startScript = `SwaggerUIBundle({ url: new URL('../openapi.json', location.href).href, dom_id: '#api', deepLinking: true })`

const page = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Flags: the API</title>
<base href="docs/"><link rel="stylesheet" href="swagger-ui.css">
</head>
<body><div id="api"></div><script src="swagger-ui-bundle.js"></script><script src="start.js"></script></body>
</html>
`

/** Everything comes from this node. swagger-ui adds inline styles. */
const policy: PagePolicy = {
  useDefaults: false,
  directives: {
    defaultSrc: ["'none'"],
    baseUri: ["'self'"],
    connectSrc: ["'self'"],
    frameAncestors: ["'none'"],
    imgSrc: ["'self'", 'data:'],
    scriptSrc: ["'self'"],
    styleSrc: ["'self'", "'unsafe-inline'"],
  },
}

/** Adds `GET /openapi.json` and `GET /docs`. Creates their content on the first request. */
export function docsRoutes(
  app: App,
  { routes, version, keyed }: Pick<RouteServices, 'keyed' | 'routes' | 'version'>,
): void {
  let document: Promise<string> | undefined

  app.route({
    method: 'GET',
    url: '/openapi.json',
    config: {
      access: open,
      operation: { tag: 'Node', summary: 'Read the OpenAPI document', responses: { 200: () => z.looseObject({}) } },
    },
    async handler(_request, reply) {
      document ??= import('../openapi/document.ts').then(({ describeApi }) => describeApi(routes, { version, keyed }))
      return reply.header('content-type', 'application/json; charset=utf-8').send(await document)
    },
  })

  app.route({
    method: 'GET',
    url: '/docs',
    config: {
      access: open,
      policy,
      operation: {
        tag: 'Node',
        summary: 'Show the API documentation',
        responses: { 200: { type: 'text/html', description: 'HTML page' } },
      },
    },
    async handler(_request, reply) {
      return reply.header('content-type', 'text/html; charset=utf-8').send(page)
    },
  })

  app.route({
    method: 'GET',
    url: '/docs/:asset',
    config: {
      access: open,
      operation: {
        tag: 'Node',
        summary: 'Read an API documentation asset',
        errorResponses: missing,
        responses: { 200: { type: 'text/javascript', description: 'Script or style sheet' } },
      },
    },
    schema: { params: z.object({ asset: z.string() }) },
    async handler(request, reply) {
      const { asset } = request.params
      reply.header('cache-control', 'public, max-age=3600')
      if (asset === 'start.js') return reply.header('content-type', 'text/javascript; charset=utf-8').send(startScript)
      const type = Object.hasOwn(assets, asset) ? assets[asset] : undefined
      if (type === undefined) throw new FlagsError('NOT_FOUND', `The documentation has no file "${asset}".`)
      const path = createRequire(import.meta.url).resolve(`swagger-ui-dist/${asset}`)
      return reply.header('content-type', type).send(await readFile(path))
    },
  })
}

/**
 * Adds `GET /schema/flag.json`, which editors use to check `flags-mesh apply` files. It is built on the first request.
 */
export function schemaRoute(app: App): void {
  let schema: string | undefined

  app.route({
    method: 'GET',
    url: '/schema/flag.json',
    config: {
      access: open,
      operation: {
        tag: 'Node',
        summary: 'Read the JSON Schema for flag files',
        responses: { 200: () => z.looseObject({}) },
      },
    },
    handler(_request, reply) {
      schema ??= JSON.stringify(fileSchema())
      return sendJson(reply.header('cache-control', 'public, max-age=3600'), schema)
    },
  })
}

function fileSchema(): object {
  // Editors find this schema by the property.
  const named = { $schema: z.string().optional() }
  const flag = flagDocumentSchema.extend(named)
  const segment = segmentDocumentSchema.extend(named)
  const several = z.strictObject({
    ...named,
    flags: z.array(flag).optional(),
    segments: z.array(segment).optional(),
  })
  const file = z.union([flag, segment, several, z.array(flag)])
  return { title: 'Flags and segments', ...z.toJSONSchema(file, { io: 'input', unrepresentable: 'any' }) }
}

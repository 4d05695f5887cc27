import swagger from '@fastify/swagger'
import { fastify } from 'fastify'
import { jsonSchemaTransform, jsonSchemaTransformObject } from 'fastify-type-provider-zod'
import { z } from 'zod'
import { endStep, forEachYielding } from '../../base/pauses/yield-every.ts'
import { problem } from '../../schemas/common.ts'
import { responses } from '../../schemas/responses.ts'
import { noJsonSchema } from '../transport/no-json-schema.ts'
import { findExample } from './examples.ts'
import { type Operation, tags } from './operation.ts'
import type { CollectedRoute } from './route-collector.ts'

const openapi = '3.1.0'

/**
 * Creates the OpenAPI 3.1 document from the validation schemas. Registers the routes on a separate Fastify instance
 * that serves nothing, so that the server does not hold this data. Loaded on the first request, because it takes 100 ms
 * and most nodes never need it.
 */
export async function describeApi(
  routes: readonly CollectedRoute[],
  { version, keyed }: { readonly version: string; readonly keyed: boolean },
): Promise<string> {
  const app = fastify({ schemaController: noJsonSchema })
  app.setValidatorCompiler(() => () => true)
  app.setSerializerCompiler(() => () => '')
  await app.register(swagger, {
    openapi: {
      openapi,
      info: {
        title: 'Flags',
        version,
        description:
          'A feature-flag server with built-in clustering. All nodes accept writes and evaluate flags from memory.',
        license: { name: 'MIT', identifier: 'MIT' },
      },
      servers: [{ url: '/api/v1' }],
      tags: tags.map((name) => ({ name })),
      ...(keyed && { components: { securitySchemes } }),
    },
    transformObject: jsonSchemaTransformObject,
  })
  // As the plugin's `transform`, this would convert the schemas of all routes without a pause.
  await forEachYielding(routes, (route) => {
    const { method, url, operation } = route
    if (!operation) return
    const options = { method, url, handler: () => undefined }
    const described = { schema: describe(route, operation, keyed), url, route: options, openapiObject: { openapi } }
    app.route({ ...options, schema: jsonSchemaTransform(described).schema })
  })
  await app.ready()
  await endStep()
  const document = app.swagger() as OpenApiDocument
  await endStep()
  await app.close()
  addExamples(document, routes)
  return JSON.stringify(document)
}

const securitySchemes = {
  key: { type: 'apiKey', in: 'header', name: 'X-API-Key' },
  bearer: { type: 'http', scheme: 'bearer' },
} as const

function describe(
  { method, url, access: { role }, schema }: CollectedRoute,
  operation: Operation,
  keyed: boolean,
): object {
  const {
    body = schema.body,
    querystring = schema.querystring,
    params = schema.params ?? buildParamsSchema(url),
  } = operation
  const { tag, summary, headers } = operation
  const takes = (parameter: string) => querystring instanceof z.ZodObject && parameter in querystring.shape
  return {
    tags: [tag],
    summary,
    description:
      role === 'open'
        ? 'Requires no API key.'
        : keyed
          ? `Requires the role ${role}.`
          : `Requires the role ${role} if the node uses API keys.`,
    operationId: toOperationId(`${method} ${url}`),
    ...(keyed && { security: role === 'open' ? [] : [{ key: [] }, { bearer: [] }] }),
    ...(url.includes('/:') && { params }),
    ...(headers && { headers }),
    ...(body !== undefined && { body }),
    ...(querystring !== undefined && { querystring }),
    response: {
      ...describeResponses(operation),
      ...(takes('propose') && proposed),
      ...(takes('emergency') && { 422: problemResponse('An emergency change has no reason') }),
      ...describeErrorResponses(operation),
      default: problemResponse(anyError),
    },
  }
}

/** The response of all writes with `?propose=true`. */
const proposed = {
  202: {
    description: 'The change requires approval and was stored as a proposal',
    content: { 'application/json': { schema: responses.proposal } },
  },
}

const anyError =
  'An error. Nothing was stored, except with the code WRITE_UNCONFIRMED: the disk did not respond for 10 s, and the write can still take effect'

function problemResponse(description: string): object {
  return { description, content: { 'application/problem+json': { schema: problem } } }
}

function describeErrorResponses({ errorResponses = {} }: Operation): object {
  return Object.fromEntries(Object.entries(errorResponses).map(([status, when]) => [status, problemResponse(when)]))
}

/** Converts `GET /flags/:key` to `getFlagsKey`. */
function toOperationId(name: string): string {
  const [method = '', ...words] = name
    .toLowerCase()
    .split(/[^a-z0-9]/)
    .filter(Boolean)
  return method + words.map((word) => word.slice(0, 1).toUpperCase() + word.slice(1)).join('')
}

function buildParamsSchema(url: string): z.ZodType {
  const names = [...url.matchAll(/:(\w+)/g)].map(([, param]) => [param, z.string()] as const)
  return z.object(Object.fromEntries(names))
}

function describeResponses(operation: Operation): object {
  const described = Object.entries(operation.responses).map(([status, respond]) => {
    if (respond === null) return [status, z.null().describe('Success')]
    if (typeof respond === 'object')
      return [status, { description: respond.description, content: { [respond.type]: { schema: z.string() } } }]
    const schema = typeof respond === 'string' ? responses[respond] : respond()
    return [status, { description: 'Success', content: { 'application/json': { schema } } }]
  })
  return Object.fromEntries(described)
}

/** The part of the document that contains examples. */
interface OpenApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, DescribedOperation>>>>
}

interface DescribedOperation {
  readonly parameters?: readonly { readonly name: string; readonly in: string; example?: unknown }[]
  readonly requestBody?: { readonly content: Readonly<Record<string, { example?: unknown }>> }
}

/** Adds the examples to the parameters and bodies of the document. */
function addExamples({ paths }: OpenApiDocument, routes: readonly CollectedRoute[]): void {
  for (const { method, url, operation } of routes) {
    const described = paths[url.replace(/:(\w+)/g, '{$1}')]?.[method.toLowerCase()]
    for (const parameter of described?.parameters ?? []) {
      const example = findExample(parameter.name, url)
      if (parameter.in !== 'header' && example !== undefined) parameter.example = example
    }
    const json = described?.requestBody?.content['application/json']
    if (json && operation?.example !== undefined) json.example = operation.example
  }
}

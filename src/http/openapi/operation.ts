import { z } from 'zod'
import type { responses } from '../../schemas/responses.ts'

declare module 'fastify' {
  interface FastifyContextConfig {
    /** The description of the route in the OpenAPI document. */
    operation?: Operation
    /** The reason why the document omits the route. */
    undocumented?: string
  }
}

/** Sections of the document, in order. */
export const tags = [
  'Flags',
  'Segments',
  'Evaluation',
  'Usage',
  'Experiments',
  'Live updates',
  'OFREP',
  'History',
  'Keys',
  'People',
  'Approvals',
  'Webhooks',
  'Node',
] as const

/**
 * A response: a schema, a media type other than JSON, or null for no body. A schema is the name of one in responses.ts
 * or a function, so that nodes create schemas only if they serve the document.
 */
type ResponseSchema =
  | keyof typeof responses
  | (() => z.ZodType)
  | { readonly type: string; readonly description: string }
  | null

/** A route's OpenAPI description, apart from its validation schemas. */
export interface Operation {
  readonly tag: (typeof tags)[number]
  readonly summary: string
  /** Responses by status. */
  readonly responses: Readonly<Record<number, ResponseSchema>>
  /**
   * Errors specific to the route: status -> condition. Errors that any route can return (400, 401, 403, 413, 415, 429,
   * 500, 503) are described once, as the default.
   */
  readonly errorResponses?: Readonly<Partial<Record<404 | 409 | 412 | 422, string>>>
  readonly headers?: z.ZodType
  /** For routes whose own schema accepts anything, because the catalog validates the body with this one. */
  readonly body?: z.ZodType
  /** For routes whose own schema accepts anything, because an invalid key is not found. */
  readonly params?: z.ZodType
  /** For routes that are too frequent for schema validation. */
  readonly querystring?: z.ZodType
  /** An example body. */
  readonly example?: unknown
}

/** The body of a merge patch. */
export const patchBody = z.record(z.string(), z.unknown()).describe('A merge patch (RFC 7396). null removes a property')

export const ifMatch = z.object({
  'if-match': z
    .string()
    .meta({ pattern: '^((W/)?"[^"]*"|[^\\s",]+)$' })
    .optional()
    .describe('The expected version. The node returns 412 if the current version differs'),
})
export const ifNoneMatch = z.object({
  'if-none-match': z.string().optional().describe('The known version. The node returns 304 if it is current'),
})

export const missing = { 404: 'The key does not exist' } as const
export const exists = { 409: 'The key exists' } as const
export const stale = { 412: 'The current version does not match If-Match or If-None-Match' } as const
export const unknownEnvironment = { 422: 'The environment does not exist' } as const
export const invalid = { 422: 'The definition is invalid. `errors` lists the reasons' } as const

export const eventStream = { type: 'text/event-stream', description: 'Server-sent events, with a comment every 15 s' }

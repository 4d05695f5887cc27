/**
 * Stubs out Fastify's JSON Schema compilers. We use our own validators and serializers, and the compilers would be a
 * tenth of the code that a node loads. The bundle only contains this stub (scripts/pack/server-bundle.ts).
 */
export const noJsonSchema = { compilersFactory: { buildValidator: unasked, buildSerializer: unasked } }

function unasked(): never {
  throw new Error('no route has a JSON Schema')
}

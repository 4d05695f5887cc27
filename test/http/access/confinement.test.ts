import type { FastifyRequest } from 'fastify'
import { expect, test } from 'vitest'
import type { Confinement } from '../../../src/base/confinement.ts'
import { type Access, open, type ScopeSource } from '../../../src/http/access/access.ts'
import { confineRequest } from '../../../src/http/access/scope.ts'

type Row = readonly [
  reach: ScopeSource,
  allowed: readonly string[],
  query: Record<string, string>,
  header: string | undefined,
  /** The value in the query that the route receives, or the error message. */
  outcome: string | undefined,
]

const forbidden = (named: string, allowed: string) =>
  `The request is for the NAME ${named}, but the key is restricted to the NAME ${allowed}.`

const rows: readonly Row[] = [
  ['none', ['a'], {}, undefined, undefined],
  ['none', ['a'], { NAME: 'b' }, undefined, 'b'],
  ['whole', ['a'], { NAME: 'a' }, undefined, 'This request reads every NAME, but the key is restricted to the NAME a.'],
  ['default', ['a'], {}, undefined, 'a'],
  ['default', ['a'], { NAME: 'a' }, undefined, 'a'],
  ['default', ['a'], { NAME: 'b' }, undefined, forbidden('b', 'a')],
  ['default', ['a', 'b'], {}, undefined, `${forbidden('default', 'a, b')} Set \`NAME\` to one of them.`],
  ['default', ['a', 'default'], {}, undefined, 'default'],
  ['default', ['default', 'a'], {}, undefined, undefined],
  ['default', ['default', 'a'], { NAME: 'b' }, undefined, forbidden('b', 'default, a')],
  // The header counts only if the route reads it.
  ['default', ['a', 'b'], { NAME: 'b' }, 'c', 'b'],
  ['default', ['a'], {}, 'b', 'a'],
  ['header', ['a'], {}, 'b', forbidden('b', 'a')],
  ['header', ['a', 'b'], {}, 'b', 'b'],
  ['header', ['default', 'a'], {}, 'b', forbidden('b', 'default, a')],
  ['header', ['a', 'b'], { NAME: 'a' }, 'c', 'a'],
  ['all', ['a', 'b'], {}, undefined, undefined],
  ['all', ['a'], {}, undefined, 'a'],
  ['all', ['a', 'b'], { NAME: 'c' }, undefined, forbidden('c', 'a, b')],
]

test.each((['namespace', 'environment'] as const).flatMap((name) => rows.map((row) => [name, ...row] as const)))(
  'of a %s, by a route that reaches %s, a key for %j that asks %j and the header %s gets %s',
  (name, reach, allowed, query, header, outcome) => {
    const named = (text: string) => text.replaceAll('NAME', name)
    const request = {
      query: Object.fromEntries(Object.entries(query).map(([key, value]) => [named(key), value])),
      headers: header === undefined ? {} : { [`flags-${name}`]: header },
    }
    const access: Access = { ...open, [name]: reach }
    const confinement: Confinement = { [`${name}s`]: allowed }
    const ask = () => confineRequest(request as unknown as FastifyRequest, access, confinement)
    if (outcome?.includes(' ')) expect(ask).toThrow(named(outcome))
    else {
      ask()
      expect((request.query as Record<string, string>)[name]).toBe(outcome)
    }
  },
)

test('unrestricted keys pass, and a repeated parameter is rejected', () => {
  const request = { query: { namespace: ['a', 'b'] }, headers: {} } as unknown as FastifyRequest
  const access: Access = { ...open, namespace: 'default', environment: 'whole' }
  confineRequest(request, access, {})
  expect(() => confineRequest(request, access, { namespaces: ['a'] })).toThrow('more than once')
})

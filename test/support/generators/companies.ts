import fc from 'fast-check'
import { flag, segment } from './definitions.ts'
import { environments, flagKeys, namespaces, segmentKeys } from './names.ts'
import type { Request } from './steps.ts'

/** The requests that set up a company on an empty node, in order. */
export type Company = readonly Request[]

export const keyPattern = '^[a-z]+(-[a-z0-9]+)*$'

function put(path: string, namespace: string, body?: object): Request {
  return { caller: 'owner', method: 'PUT', path, query: { namespace }, body }
}

/** Returns a list with the requests in one of `cases`, and otherwise an empty one. */
function oneIn(cases: number, requests: fc.Arbitrary<readonly Request[]>): fc.Arbitrary<readonly Request[]> {
  return fc.oneof({ weight: cases - 1, arbitrary: fc.constant([]) }, requests)
}

function namespaceOf(namespace: string, keys: readonly string[]): fc.Arbitrary<Company> {
  const query = { namespace }
  const created = fc
    .subarray(environments.slice(1))
    .map((names) => names.map((name) => put(`/environments/${name}`, namespace)))
  const imported = fc
    .record({ flags: fc.tuple(...keys.map(flag)), segments: fc.tuple(...segmentKeys.map(segment)) })
    .map((body): Company => [{ caller: 'owner', method: 'POST', path: '/import', query, body }])
  const kept = fc.constantFrom(...keys).map((key): Company => {
    const path = `/flags/${key}/rollout`
    const bodies = [
      { percentage: 50, bucketBy: 'company' },
      { percentage: 40, keepExisting: 'assigned' },
    ]
    return bodies.map((body) => ({ caller: 'owner', method: 'POST', path, query, body }))
  })
  const pattern = { ...put(`/key-patterns/${namespace}`, namespace, { pattern: keyPattern }), query: {} }
  return fc
    .tuple(
      oneIn(2, created),
      imported,
      oneIn(3, created),
      oneIn(2, kept),
      oneIn(2, fc.constant([pattern])),
      oneIn(3, fc.constant([put('/protections/production', namespace, { approvals: 1 })])),
      oneIn(5, fc.constant([put('/freezes/canary', namespace, { until: '{{time:120}}' })])),
    )
    .map((parts) => parts.flat())
}

/**
 * A company with two namespaces. Its environments are created before the flags, after them, or only named by flags.
 * Some companies have kept users, a pattern for keys, a protection and a freeze.
 */
export const company: fc.Arbitrary<Company> = fc
  .tuple(namespaceOf(namespaces[0], flagKeys), namespaceOf(namespaces[1], flagKeys.slice(0, 2)))
  .map((parts) => parts.flat())

const init: Request = { caller: 'owner', method: 'POST', path: '/init', body: { environments: environments.slice(1) } }

/** A company that runs `init` before its first flag, after its last one, or never. */
export const companyWithInit = company.chain((all) =>
  fc.constantFrom<Company>(all, all, [init, ...all.filter(({ path }) => !path.endsWith('/rollout'))], [...all, init]),
)

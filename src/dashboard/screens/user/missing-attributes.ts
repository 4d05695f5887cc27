import type { Step } from '../../../evaluation/compile/explain/trace.ts'

const readingKinds: readonly Step['kind'][] = ['condition', 'some', 'every', 'override', 'coverage', 'rollout']

/** Returns the attributes that an evaluation needed but was not given, including those of the flags that it requires. */
export function findMissingAttributes(
  key: string,
  results: ReadonlyMap<string, { readonly steps?: readonly Step[] }>,
  given: readonly string[],
): readonly string[] {
  const names = new Set<string>()
  // The set grows while the loop runs, and visits each flag once.
  const keys = new Set([key])
  for (const one of keys)
    for (const step of results.get(one)?.steps ?? []) {
      if ((step.kind === 'prerequisite' || step.kind === 'flag') && step.subject) keys.add(step.subject)
      for (const name of listUnread(step)) names.add(name)
    }
  return [...names].filter((name) => name !== 'targetingKey' && !given.includes(name))
}

function listUnread({ kind, op, subject, actual, expected }: Step): readonly string[] {
  // An expression's step does not say what it read. Names with `$` come from the server.
  if (op === 'jsonLogic')
    return [...JSON.stringify(expected ?? null).matchAll(/"var":\[?"([^"$]{1,256})"/g)].map(([, name = '']) => name)
  // A split by several attributes names them as `a or b`.
  return readingKinds.includes(kind) && actual === undefined && subject ? subject.split(' or ') : []
}

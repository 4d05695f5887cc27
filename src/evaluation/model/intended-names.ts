import type { EvaluationContext } from './model.ts'

/** The parameters of an evaluation by GET that are not attributes, with the words of their names and frequent typos. */
const parameters: Readonly<Record<string, readonly (readonly string[])[]>> = {
  user_id: [['user', 'id'], ['targeting', 'key'], ['user']],
  namespace: [['namespace'], ['name', 'space']],
  environment: [['environment'], ['enviroment'], ['env']],
  default: [['default']],
}

/** Returns the spellings of a name: `userid`, `userId`, `UserID`, `user-id`, `USER_ID` and others. */
function listSpellings(words: readonly string[]): string[] {
  const cases = words.map((word) => [word, word.charAt(0).toUpperCase() + word.slice(1), word.toUpperCase()])
  return ['', '_', '-'].flatMap((separator) =>
    cases.reduce((starts, ends) => starts.flatMap((start) => ends.map((end) => `${start}${separator}${end}`))),
  )
}

function correctNames(): ReadonlyMap<string, string> {
  const named = Object.entries(parameters).flatMap(([name, spellings]) =>
    spellings.flatMap(listSpellings).map((spelling) => [spelling, name] as const),
  )
  return new Map(named.filter(([spelling]) => spelling !== 'targetingKey'))
}

/**
 * Maps parameter names, and variants that differ in case or separators, to the intended name. `targetingKey` is not
 * listed because it is also correct. The annotation lets bundlers drop the map from browser builds.
 */
export const intendedNames = /* @__PURE__ */ correctNames()

/** Returns the warning for an attribute whose name resembles that of a missing parameter. */
export function describeMisspelling(name: string, intended: string): string {
  return `${name} is an attribute, and ${intended} is missing`
}

/** Returns a warning if the context has an attribute such as `userId`, but no `targetingKey`. */
export function subjectWarning(context: EvaluationContext): string | undefined {
  if (context.targetingKey !== undefined) return undefined
  for (const name in context)
    if (intendedNames.get(name) === 'user_id') return describeMisspelling(name, 'targetingKey')
  return undefined
}

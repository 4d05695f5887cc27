import type { InputIssue } from './errors.ts'

/** Maps an issue in a translated definition back to its path in the original document. */
export function translateIssue(origin: string, { path, message }: InputIssue): InputIssue {
  return { path: origin, message: path === '' ? message : `(imported as ${path}) ${message}` }
}

/** The environment at the beginning of a path. Names with other characters are quoted. */
const inEnvironment = /^\(imported as environments(?:\.[^.[\]]+|\["(?:[^"\\]|\\.)*"\])\.?/

/** Removes the issues that environments of a translated definition repeat. */
export function withoutRepeated(issues: readonly InputIssue[]): InputIssue[] {
  const seen = new Set<string>()
  return issues.filter(({ path, message }) => {
    const text = `${path} ${message.replace(inEnvironment, '(imported as ')}`
    return !seen.has(text) && seen.add(text)
  })
}

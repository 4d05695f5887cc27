import type { Evaluation } from '../../evaluation/model/model.ts'
import type { CompiledFlag } from '../../evaluation/ruleset/ruleset.ts'

type Make = (flag: CompiledFlag, evaluation: Evaluation) => string

/**
 * Caches the part of a response that depends only on flag and evaluation. A compiled flag returns the same object for
 * equal evaluations, and a change replaces the flag, so no entry is ever outdated.
 */
export function memoizeTexts(make: Make): Make {
  const texts = new WeakMap<Evaluation, string>()
  return (flag, evaluation) => {
    let text = texts.get(evaluation)
    if (text === undefined) {
      text = make(flag, evaluation)
      // Errors are new objects each time.
      if (evaluation.errorCode === undefined) texts.set(evaluation, text)
    }
    return text
  }
}

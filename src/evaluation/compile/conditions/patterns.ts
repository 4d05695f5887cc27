import type { Json, Operator } from '../../model/model.ts'
import { type Compare, type Compile, CompileError } from '../compilation.ts'
import { any, compileTextTest } from './comparisons.ts'
import { readTexts } from './operands.ts'
import { some } from './operators.ts'
import { type Pattern, patternPool } from './pattern-pool.ts'
import { patternSteps } from './steps.ts'

export { patternPool }

/** Operators for regular expressions. */
export const operators = {
  matches: some(matching),
} satisfies Readonly<Partial<Record<Operator, Compile>>>

function matching(values: readonly Json[], caseInsensitive: boolean): Compare {
  const wanted = patterns(values, caseInsensitive)
  return compileTextTest(
    any(wanted, (actual: string, pattern) => pattern.test(actual)),
    wanted.length * patternSteps,
  )
}

function patterns(values: readonly Json[], caseInsensitive: boolean): Pattern[] {
  return readTexts(values).map((source, index) => {
    try {
      return patternPool.compile(source, caseInsensitive)
    } catch (error) {
      throw new CompileError(`is not a valid RE2 pattern: ${(error as Error).message}`, `.values[${index}]`)
    }
  })
}

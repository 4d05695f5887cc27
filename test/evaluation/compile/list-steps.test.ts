import { beforeEach, expect, test } from 'vitest'
import { evaluationStepsMax } from '../../../src/base/limits.ts'
import { provideAllLibraries } from '../../../src/evaluation/compile/all-libraries.ts'
import { EvaluationError } from '../../../src/evaluation/compile/compilation.ts'
import { resolveOperator } from '../../../src/evaluation/compile/conditions/operators.ts'
import { resetItemSteps } from '../../../src/evaluation/compile/deciding.ts'
import type { Json, Operator } from '../../../src/evaluation/model/model.ts'

provideAllLibraries()
beforeEach(resetItemSteps)

test.each<[op: Operator, values: Json[], stepsPerItem: number, caseInsensitive?: boolean]>([
  ['eq', ['a'], 1],
  ['eq', ['a'], 1, true],
  ['in', ['a', 'b'], 1],
  ['in', [1], 1],
  ['in', [1, 'b'], 1],
  ['startsWith', ['a', 'b'], 2],
  ['endsWith', ['a', 'b'], 2, true],
  ['contains', ['a', 'b'], 20],
  ['matches', ['a', 'b'], 200],
  ['lt', [1, 2], 2],
  ['between', [1, 2], 1],
  ['modulo', [2, 1], 1],
  ['before', ['2026-01-01', '2026-01-02'], 2],
  ['semverGt', ['1.0.0', '2.0.0'], 2],
  ['semverRange', ['1.x', '2.x'], 2],
  ['cidr', ['::1', '::2'], 2],
  ['arrayContainsAny', ['a', 'b'], 1],
])(
  '%s with the values %j takes %i steps for each item of a list, of which there may not be too many',
  (op, values, steps, fold = false) => {
    const compare = resolveOperator(op)(values, fold)
    const items = Array(evaluationStepsMax / steps).fill(null)
    expect(compare(items, 0)).toBe(false)
    // All comparisons of an evaluation share the step count.
    expect(() => compare([null], 0)).toThrow(EvaluationError)
    resetItemSteps()
    expect(() => compare([...items, null], 0)).toThrow(
      expect.objectContaining({
        code: 'PARSE_ERROR',
        details: 'the lists of this context need more than 100000 steps: use fewer items or values',
      }),
    )
  },
)

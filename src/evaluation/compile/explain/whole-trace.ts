import type { SegmentDefinition } from '../../model/model.ts'
import { readPartKeys } from '../../model/part-keys.ts'
import type { Step, Trace } from './trace.ts'

/**
 * Tests a segment's condition. A segment that is stored in parts is traced as one, because users never see the parts.
 * `whole` is the segment's path.
 */
export function testWholeSegment(
  segment: SegmentDefinition,
  whole: string,
  test: (trace: Trace) => boolean,
  trace: Trace,
): boolean {
  const parts = readPartKeys(segment)
  if (parts.length === 0) return test(trace)
  const included = new Set(parts.map((part) => `segment:${part}.included`))
  /** The condition of the segment itself follows the parts. */
  const condition = `${whole}if.any[${parts.length}]`

  function shown(step: Step): readonly Step[] {
    if (included.has(step.at)) return [{ ...step, at: `${whole}included` }]
    if (step.at.startsWith(condition)) return [{ ...step, at: `${whole}if${step.at.slice(condition.length)}` }]
    return step.at === `${whole}if` || step.at.startsWith(`${whole}if.any[`) ? [] : [step]
  }

  const steps: Step[] = []
  try {
    return test(steps)
  } finally {
    trace.push(...steps.flatMap(shown))
  }
}

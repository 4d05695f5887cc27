/** The kind of a step. */
export type StepKind =
  | 'switch'
  | 'prerequisite'
  | 'override'
  | 'rule'
  | 'condition'
  | 'all'
  | 'any'
  | 'not'
  | 'some'
  | 'every'
  | 'segment'
  | 'listed'
  | 'flag'
  | 'coverage'
  | 'rollout'
  | 'serve'
  | 'error'

/** One decision made during an evaluation. */
export interface Step {
  readonly kind: StepKind
  /** Its path in the flag, such as `rules[0].if.all[1]`, or in a segment, such as `segment:beta.if`. */
  readonly at: string
  /** The result: true or false, or the selected variation (null for none). */
  readonly outcome: boolean | string | null
  /** The attribute, flag or segment. */
  readonly subject?: string
  readonly op?: string
  /** The value in the context, or undefined. */
  readonly actual?: unknown
  /** The value in the rule. For a long list, the matching value or the first. */
  readonly expected?: unknown
  /** The number of values that are not shown. */
  readonly others?: number
  readonly details?: string
}

/**
 * Collects the steps of one evaluation. Compiled closures receive it as an optional last argument, so an explanation is
 * the evaluation itself. Without a trace, the cost is one comparison with undefined.
 */
export type Trace = Step[]

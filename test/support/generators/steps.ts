import type fc from 'fast-check'
import type { Caller } from './callers.ts'

/**
 * The evaluations that a step may change. All others must stay as they are. Flags that refer to the named flags or
 * segments may change too.
 */
export interface Effect {
  /** Undefined for all. */
  readonly namespace?: string
  /** Undefined for all, unless `segments` is set. */
  readonly flags?: readonly string[]
  readonly segments?: readonly string[]
  /** Undefined for all. `default` includes the environments that inherit one of `settings`. */
  readonly environment?: string
  /** The properties of the environment that change. Undefined for all. */
  readonly settings?: readonly string[]
  /** Targeting keys. Undefined for all. */
  readonly users?: readonly string[]
  /** The user whose individual target is in the result. Default: the first of `users`. */
  readonly targetedUser?: string
  /** The step turns `flags` off in `environment`. */
  readonly turnsOff?: boolean
  /** The step holds the flags off until a step with `turnsOn`. */
  readonly holds?: boolean
  /** The step holds the percentages of the flags, so that an undo keeps them. */
  readonly holdsPercentages?: boolean
  /** The step asks explicitly to turn flags on, which ends a stop. */
  readonly turnsOn?: boolean
  /** What must be true after a success. */
  readonly result?: Result | undefined
  /** The step deletes no flag. */
  readonly keepsFlags?: boolean
  /** The step may create this flag, in addition. */
  readonly creates?: string
  /** The step may create any flag. */
  readonly createsFlags?: boolean
}

/** What a step asks for, in the flags and the environment of its effect. */
export interface Result {
  readonly isOn?: boolean | undefined
  readonly exists?: boolean
  readonly environmentExists?: boolean
  /** Of the variation `on` in the default rule. */
  readonly percentage?: number | undefined
  /** The individual target of `users`, or null for none. */
  readonly target?: string | null
  /** Each switch that these definitions state. */
  readonly definitions?: readonly object[]
}

interface BaseStep {
  readonly caller: Caller
  /** Undefined if no evaluation may change. */
  readonly effect?: Effect | undefined
}

export interface Request extends BaseStep {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'
  readonly path: string
  readonly query?: Readonly<Record<string, string | undefined>>
  readonly body?: unknown
}

export interface CommandLine extends BaseStep {
  /** The arguments of `flags-mesh`. */
  readonly argv: readonly string[]
  /** Files by their path below `{{folder}}`. Values other than texts are written as JSON. */
  readonly files?: Readonly<Record<string, unknown>>
}

/** A request or a command, as JSON. Its texts can contain the placeholders of `placeholders.ts`. */
export type Step = Request | CommandLine

/** Generators by operation or command. Some generate a few steps, such as a key and then its alert. */
export type Generators = Readonly<Record<string, fc.Arbitrary<readonly Step[]>>>

export function isRequest(step: Step): step is Request {
  return 'method' in step
}

/** Returns the path with the query. */
export function targetOf({ path, query = {} }: Pick<Request, 'path' | 'query'>): string {
  const parameters = Object.entries(query).filter((entry): entry is [string, string] => entry[1] !== undefined)
  return parameters.length === 0 ? path : `${path}?${new URLSearchParams(parameters)}`
}

/** Returns one line for reports. */
export function describeStep(step: Step): string {
  const data = isRequest(step) ? step.body : step.files
  const action = isRequest(step) ? `${step.method} ${targetOf(step)}` : `flags-mesh ${JSON.stringify(step.argv)}`
  return `${step.caller}: ${action}${data === undefined ? '' : ` ${JSON.stringify(data)}`}`
}

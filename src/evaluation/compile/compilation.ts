import { memoize } from '../../base/cache/memoize.ts'
import type { InputIssue, IssueCause } from '../../base/errors.ts'
import type { Evaluation, EvaluationContext, EvaluationErrorCode, Json } from '../model/model.ts'
import type { Trace } from './explain/trace.ts'

/** A compiled condition. Throws EvaluationError if it reaches an invalid part. */
export type Test = (context: EvaluationContext, nowMs: number, trace: Trace | undefined) => boolean
/** A compiled serve or flag. Throws like `Test`. */
export type Evaluator = (context: EvaluationContext, nowMs: number, trace: Trace | undefined) => Evaluation

/** Thrown when an evaluation reaches an invalid part. Created at compile time to avoid a stack trace per throw. */
export class EvaluationError {
  readonly details: string
  readonly code: EvaluationErrorCode

  constructor(details: string, code: EvaluationErrorCode = 'PARSE_ERROR') {
    this.details = details
    this.code = code
  }
}

/** Thrown for parts that cannot be compiled. `within` is the path from the current part to the issue (`.values[1]`). */
export class CompileError {
  readonly message: string
  readonly within: string
  readonly cause: IssueCause | undefined

  constructor(message: string, within = '', cause?: IssueCause) {
    this.message = message
    this.within = within
    this.cause = cause
  }
}

/** Compares an attribute with the values of a condition. Undefined and null mean a missing attribute. */
export type Compare = (actual: unknown, nowMs: number) => boolean
/** Compiles the values of a condition. Throws CompileError if they are invalid. */
export type Compile = (values: readonly Json[], caseInsensitive: boolean) => Compare

/** Returns a subject's bucket in [0, 10,000). It is an integer, except with `launchdarkly`, which uses one decimal. */
export type Bucket = (subject: string) => number

/** A compiled `Bucketing`. */
export interface Buckets {
  /** Returns the subject, or undefined if the context has none. `nowMs` is for random assignments. */
  subject(context: EvaluationContext, nowMs: number): string | undefined
  readonly bucket: Bucket
  /** What a rollout serves without a subject. `firstWeight` means the bucket 0. */
  readonly withoutSubject: 'firstWeight' | 'lastWeight' | 'fallthrough'
  /** True for random assignments, whose result can change at any time. */
  readonly changesAnytime: boolean
}

/** Another flag that a condition or prerequisite refers to. */
export interface ReferencedFlag {
  /** Evaluates the flag once per evaluation. Never throws. */
  evaluateOnce(context: EvaluationContext, nowMs: number): Evaluation
  isOn(nowMs: number): boolean
  readonly changesOnSchedule: boolean
  readonly changesAnytime: boolean
}

/** A segment that a condition refers to. */
export interface SegmentTest {
  readonly test: Test
  readonly changesAnytime: boolean
}

/** Finds referenced flags and segments. Returns a string with the reason if one cannot be used. */
export interface Resolver {
  segment(key: string): SegmentTest | string
  flag(key: string): ReferencedFlag | string
}

/** Accepts every reference, to check a definition on its own. */
export const permissiveResolver: Resolver = {
  segment: () => ({ test: () => false, changesAnytime: false }),
  flag: () => ({
    evaluateOnce: () => ({ value: undefined, variation: undefined, reason: 'DEFAULT' }),
    isOn: () => true,
    changesOnSchedule: false,
    changesAnytime: false,
  }),
}

/** The input of one compilation, and what it has collected so far. */
export interface Compilation {
  readonly resolver: Resolver
  /** The key of the flag, or '' for a segment. */
  readonly flagKey: string
  readonly faults: InputIssue[]
  /** True if the result can change with time. */
  changesOnSchedule: boolean
  /** True if it can change at any time, not only at scheduled instants. */
  changesAnytime: boolean
  /** The number of compiled conditions, and the current depth. */
  conditions: number
  /** True inside a condition on the items of a list. */
  inItem: boolean
  /** True if the result depends on other flags or segments. */
  asks: boolean
  /** True if it depends on other flags. */
  asksFlags: boolean
  /** The rollouts whose exposures are recorded. See `split.ts`. */
  readonly exposing: (Pick<Buckets, 'subject' | 'changesAnytime'> & {
    readonly serve: (context: EvaluationContext, nowMs: number, trace: undefined) => Evaluation | undefined
  })[]
  /** Maximum steps of the JsonLogic expressions compiled so far. */
  jsonLogicSteps: number
}

export function createCompilation(resolver: Resolver, flagKey = ''): Compilation {
  return {
    resolver,
    flagKey,
    faults: [],
    changesOnSchedule: false,
    changesAnytime: false,
    conditions: 0,
    inItem: false,
    asks: false,
    asksFlags: false,
    exposing: [],
    jsonLogicSteps: 0,
  }
}

/** Records an issue and returns a replacement that throws PARSE_ERROR when an evaluation reaches it. */
export function createFailingPart(
  compilation: Compilation,
  path: string,
  message: string,
  cause?: InputIssue['cause'],
): () => never {
  compilation.faults.push({ path, message, cause })
  const evaluationError = new EvaluationError(`${path} ${message}`)
  return () => {
    throw evaluationError
  }
}

/** Records a reference. If its target depends on the time, so does the result. */
export function noteReference(
  compilation: Compilation,
  asked: { readonly changesOnSchedule?: boolean; readonly changesAnytime: boolean },
): void {
  compilation.asks = true
  noteClock(compilation, asked)
}

/** Records how the result changes with time. */
export function noteClock(
  compilation: Compilation,
  asked: { readonly changesOnSchedule?: boolean; readonly changesAnytime: boolean },
): void {
  if (asked.changesOnSchedule || asked.changesAnytime) compilation.changesOnSchedule = true
  if (asked.changesAnytime) compilation.changesAnytime = true
}

/** Compiles one part. Replaces an invalid part with a throwing one, so that the rest of the flag works. */
export function compilePart<Part>(compilation: Compilation, path: string, compile: () => Part): Part | (() => never) {
  try {
    return compile()
  } catch (error) {
    if (error instanceof CompileError)
      return createFailingPart(compilation, path + error.within, error.message, error.cause)
    throw error
  }
}

/** Interns a path such as `rules[0].if`, because every compiled flag keeps its paths for explanations. */
export const internPath = memoize(1_000, (path) => path)

import { isCompared } from '../../model/is-compared.ts'
import type { Evaluation, EvaluationContext, FlagDefinition, Json, Reason, Rollout, Serve } from '../../model/model.ts'
import { meansOff } from '../../model/without-subject.ts'
import {
  type Buckets,
  type Compilation,
  CompileError,
  compilePart,
  EvaluationError,
  noteClock,
  type Test,
} from '../compilation.ts'
import { compileSubject } from '../conditions/attribute.ts'
import { compileBuckets, createBucketer } from '../conditions/bucketing.ts'
import type { HideId } from '../conditions/hidden-ids.ts'
import type { Trace } from '../explain/trace.ts'
import { findLibrary, requireLibrary } from '../libraries.ts'
import { type Allocation, allocationAt, compileAllocations, endsAt, shareAt } from '../time/schedule.ts'
import { createConstantTable, type ServeTable } from './serve-table.ts'

/** Returns undefined for the fallthrough. Throws like `Test`. */
type Serving = (context: EvaluationContext, nowMs: number, trace: Trace | undefined) => Evaluation | undefined

export interface CompiledServe {
  readonly serve: Serving
  /** The same as data, if `serve` always returns a result and only the subject decides which. */
  readonly data: ServeTable | undefined
}

/** Shared by the parts of one flag. */
export interface FlagDeps {
  readonly key: string
  readonly experiment: FlagDefinition['experiment']
  readonly variations: ReadonlyMap<string, Json>
  readonly offVariation: string | undefined
  readonly hideId: HideId
}

/** The path of a serve, and the properties of its results. */
export interface ServeFrame {
  readonly at: string
  /** The reason for a fixed variation. Rollouts use SPLIT. */
  readonly reason: Reason
  readonly ruleId?: string
}

/** Creates the result for a variation. Throws CompileError if the flag does not have it. */
export function serveVariation(
  flag: FlagDeps,
  variation: string,
  reason: Reason,
  ruleId: string | undefined,
  within: string,
): Evaluation {
  const value = flag.variations.get(variation)
  if (value === undefined)
    throw new CompileError(`refers to the variation "${variation}", which does not exist`, within)
  return ruleId === undefined ? { value, variation, reason } : { value, variation, reason, ruleId }
}

/** Compiles the serve of a rule or the fallthrough. Never throws. */
export function compileServe(serve: Serve, frame: ServeFrame, flag: FlagDeps, compilation: Compilation): CompiledServe {
  const compiled = compilePart(compilation, frame.at, (): CompiledServe => {
    if ('rollout' in serve) return compileRollout(serve.rollout, frame, flag, compilation)
    if ('jsonLogic' in serve)
      return { serve: compileExpression(serve.jsonLogic, frame, flag, compilation), data: undefined }
    const evaluation = serveVariation(flag, serve.variation, frame.reason, frame.ruleId, '.variation')
    return { serve: servingOne(evaluation, frame.at), data: createConstantTable(evaluation) }
  })
  return typeof compiled === 'function' ? { serve: compiled, data: undefined } : compiled
}

function servingOne(evaluation: Evaluation, at: string): Serving {
  return (_context, _nowMs, trace) => {
    if (trace) trace.push({ kind: 'serve', at, outcome: evaluation.variation ?? null })
    return evaluation
  }
}

/**
 * Serves the variation that an expression returns. An unknown variation is an error for this context only, as in flagd,
 * because the possible results are not known in advance.
 */
function compileExpression(
  expression: Json,
  { at, ruleId }: ServeFrame,
  flag: FlagDeps,
  compilation: Compilation,
): Serving {
  const { run } = requireLibrary('jsonLogic').compile(expression, `${at}.jsonLogic`, compilation)
  const evaluations = new Map(
    [...flag.variations.keys()].map((name) => [name, serveVariation(flag, name, 'TARGETING_MATCH', ruleId, '')]),
  )
  const failed = new EvaluationError(`${at}.jsonLogic returns a variation that does not exist`, 'GENERAL')
  return (context, nowMs, trace) => {
    const result = run(context, nowMs)
    const variation = result === null || result === undefined ? null : String(result)
    if (trace) trace.push({ kind: 'serve', at, op: 'jsonLogic', expected: expression, outcome: variation })
    if (variation === null) return undefined
    const evaluation = evaluations.get(variation)
    if (!evaluation) throw failed
    return evaluation
  }
}

/** The result for one range of a rollout. */
interface Share {
  readonly variation: string
  /** Undefined if the share is invalid. `fail` then throws the reason. */
  readonly evaluation: Evaluation | undefined
  readonly fail: (() => never) | undefined
  /** The result for contexts without a subject. Created on first use, because most rollouts never need it. */
  subjectMissing: Evaluation | undefined
  /** The same while the share has all the weight. */
  forAll?: Evaluation
}

function compileShare(
  variation: string,
  at: string,
  ruleId: string | undefined,
  flag: FlagDeps,
  compilation: Compilation,
): Share {
  const result = compilePart(compilation, at, () => serveVariation(flag, variation, 'SPLIT', ruleId, '.variation'))
  const [evaluation, fail] = typeof result === 'function' ? [undefined, result] : [result, undefined]
  return { variation, evaluation, fail, subjectMissing: undefined }
}

function inRange({ evaluation, fail }: Share): Evaluation {
  return evaluation ?? (fail as () => never)()
}

function withoutSubject(share: Share): Evaluation {
  share.subjectMissing ??= { ...inRange(share), reason: 'DEFAULT', subjectMissing: true }
  return share.subjectMissing
}

function forAll(share: Share): Evaluation {
  share.forAll ??= { ...inRange(share), reason: 'DEFAULT' }
  return share.forAll
}

const lastBucket = 9_999.9
export const coverageSeed = 1

/** For explanations. */
function attributesText(bucketBy: string | readonly string[]): string {
  return [bucketBy].flat().join(' or ')
}

/**
 * Returns whether a subject participates in the rollout, or undefined if all do. Contexts without a subject
 * participate unless nobody does, because the rollout handles them.
 */
export function compileCoverage(serve: Serve, at: string, flag: FlagDeps): Test | undefined {
  if (!('rollout' in serve) || serve.rollout.coverage === undefined) return undefined
  const { coverage, bucketBy = 'targetingKey', salt = flag.key } = serve.rollout
  const read = compileSubject(bucketBy)
  const bucket = createBucketer(salt, coverageSeed)
  return (context, _nowMs, trace) => {
    const subject = read(context)
    const outcome = subject === undefined ? coverage > 0 : bucket(subject) < coverage
    if (trace) {
      trace.push({
        kind: 'coverage',
        at: `${at}.rollout.coverage`,
        subject: attributesText(bucketBy),
        actual: subject,
        expected: coverage,
        outcome,
      })
    }
    return outcome
  }
}

function compileRollout(rollout: Rollout, frame: ServeFrame, flag: FlagDeps, compilation: Compilation): CompiledServe {
  const { algorithm = 'flags' } = rollout
  const at = `${frame.at}.rollout`
  const parts = compilePart(compilation, at, () => {
    if (rollout.coverage !== undefined && algorithm !== 'flags')
      throw new CompileError(`is not available for the algorithm "${algorithm}"`, '.coverage')
    const buckets = compileBuckets(rollout, flag.key)
    const allocations = compileAllocations(rollout, ({ variation }, path) =>
      compileShare(variation, at + path, frame.ruleId, flag, compilation),
    )
    return { buckets, allocations }
  })
  if (typeof parts === 'function') return { serve: parts, data: undefined }
  const { buckets, allocations } = parts
  noteClock(compilation, buckets)
  if (allocations.length > 1) compilation.changesOnSchedule = true
  const serve = servingShares(rollout, { ...frame, offVariation: flag.offVariation }, at, buckets, allocations)
  if (isCompared(rollout, flag.experiment)) {
    compilation.exposing.push({ ...buckets, serve })
    findLibrary('splits')?.noteSplits(rollout, flag.key, buckets, allocations)
  }
  return { serve, data: plainSplit(rollout, flag.key, allocations) }
}

/** For explanations. */
const missingSubject = {
  firstWeight: 'the first weight',
  lastWeight: 'the last weight',
  fallthrough: 'the fallthrough',
}

function servingShares(
  { bucketBy = 'targetingKey', curve }: Rollout,
  { reason, offVariation }: ServeFrame & Pick<FlagDeps, 'offVariation'>,
  at: string,
  buckets: Buckets,
  allocations: readonly Allocation<Share>[],
): Serving {
  const linear = curve === 'linear'
  return (context, nowMs, trace) => {
    const index = allocations.length === 1 ? 0 : allocationAt(allocations, nowMs)
    const allocation = allocations[index] as Allocation<Share>
    const next = linear ? allocations[index + 1] : undefined
    const subject = buckets.subject(context, nowMs)
    if (subject === undefined) {
      const first = shareAt(allocation, next, 0, nowMs)
      const firstShare = allocation.shares[first] as Share
      const usual = buckets.withoutSubject === 'lastWeight' ? (allocation.shares.at(-1) as Share) : firstShare
      // If every subject gets the same share, as at 0%, then none is needed.
      const isOnly = first === shareAt(allocation, next, lastBucket, nowMs)
      // A last weight of 0 could turn on a flag at 0%, and so could the caller's default after the fallthrough.
      const canTurnOn = buckets.withoutSubject === 'fallthrough' ? reason !== 'TARGETING_MATCH' : usual !== firstShare
      const { evaluation } = firstShare
      const staysOff = canTurnOn && isOnly && evaluation && meansOff(usual.variation, evaluation, offVariation)
      if (trace) {
        const applied = staysOff ? 'the only weight' : missingSubject[buckets.withoutSubject]
        const details = `the subject is missing, so ${applied} applies`
        trace.push({ kind: 'rollout', at, subject: attributesText(bucketBy), outcome: null, details })
      }
      if (buckets.withoutSubject === 'fallthrough' && !staysOff) return undefined
      return staysOff || (isOnly && usual === firstShare) ? forAll(firstShare) : withoutSubject(usual)
    }
    const bucket = buckets.bucket(subject)
    const share = shareAt(allocation, next, bucket, nowMs)
    const evaluation = inRange(allocation.shares[share] as Share)
    if (trace) {
      const details = `bucket ${bucket} of 10,000`
      trace.push({
        kind: 'rollout',
        at,
        subject: attributesText(bucketBy),
        actual: subject,
        expected: endsAt(allocation, next, nowMs),
        outcome: evaluation.variation ?? null,
        details,
      })
    }
    return evaluation
  }
}

/** Returns the rollout as data, or undefined if it changes with time or uses another hash or attribute. */
function plainSplit(
  { bucketBy = 'targetingKey', algorithm = 'flags', salt }: Rollout,
  flagKey: string,
  allocations: readonly Allocation<Share>[],
): ServeTable | undefined {
  const [{ shares, ends } = { shares: [], ends: [] }, ...later] = allocations
  const isPlain = later.length === 0 && bucketBy === 'targetingKey' && algorithm === 'flags'
  // Not `flatMap` or `push`, which reserve memory for 16 more items.
  const evaluations = shares.map(({ evaluation }) => evaluation)
  if (!isPlain || !evaluations.every((evaluation) => evaluation !== undefined)) return undefined
  return { salt: salt ?? flagKey, ends, evaluations }
}

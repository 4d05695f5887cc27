import { conditionDepthMax, conditionsMax } from '../../../base/limits.ts'
import type { Condition } from '../../model/model.ts'
import {
  type Compilation,
  CompileError,
  compilePart,
  createFailingPart,
  EvaluationError,
  internPath,
  noteClock,
  noteReference,
  type Test,
} from '../compilation.ts'
import { requireLibrary } from '../libraries.ts'
import { compileAttribute } from './attribute.ts'
import { compileBuckets } from './bucketing.ts'
import { explainMismatch } from './explain-mismatch.ts'
import { testItems, toItems } from './items.ts'
import { readsClock, resolveOperator } from './operators.ts'
import { countConditionSteps } from './steps.ts'

/** Each kind of condition has one unique property. */
type ConditionKind =
  | 'attribute'
  | 'all'
  | 'any'
  | 'not'
  | 'some'
  | 'every'
  | 'segment'
  | 'flag'
  | 'bucket'
  | 'during'
  | 'jsonLogic'
type ConditionOf<Kind extends ConditionKind> = Extract<Condition, Readonly<Record<Kind, unknown>>>
type CompileKind<Kind extends ConditionKind> = (
  condition: ConditionOf<Kind>,
  at: string,
  compilation: Compilation,
  depth: number,
) => Test

const kinds: { readonly [Kind in ConditionKind]: CompileKind<Kind> } = {
  attribute: compileComparison,
  all: compileAll,
  any: compileAny,
  not: compileNot,
  some: (condition, ...rest) =>
    compileItems({ kind: 'some', attribute: condition.some, condition: condition.if }, ...rest),
  every: (condition, ...rest) =>
    compileItems({ kind: 'every', attribute: condition.every, condition: condition.if }, ...rest),
  segment: compileSegmentCondition,
  flag: compileFlagCondition,
  bucket: compileBucketCondition,
  during: compileDuring,
  jsonLogic: compileExpression,
}
const kindNames = Object.keys(kinds) as ConditionKind[]
/** Conditions that need more than one item of a list. */
const notOfItems: ReadonlySet<ConditionKind> = new Set(['segment', 'flag', 'bucket', 'jsonLogic'])

/** Compiles a condition at the path `at`. Never throws. Invalid parts return PARSE_ERROR. */
export function compileCondition(condition: Condition, at: string, compilation: Compilation, depth = 1): Test {
  compilation.conditions++
  if (depth > conditionDepthMax)
    return createFailingPart(compilation, at, `nests deeper than ${conditionDepthMax} levels`)
  if (compilation.conditions > conditionsMax)
    return createFailingPart(compilation, at, `exceeds the limit of ${conditionsMax} conditions per flag`)
  const kind = kindNames.find((name) => name in condition)
  if (!kind) return createFailingPart(compilation, at, `must have one of the properties ${kindNames.join(', ')}`)
  if (compilation.inItem && notOfItems.has(kind))
    return createFailingPart(
      compilation,
      `${at}.${kind}`,
      'cannot be used within a condition on list items: move it outside',
    )
  // TypeScript cannot infer that the function accepts this kind of condition.
  const compile = kinds[kind] as (condition: Condition, at: string, compilation: Compilation, depth: number) => Test
  return compilePart(compilation, at, () => compile(condition, internPath(at), compilation, depth))
}

function compileComparison(condition: ConditionOf<'attribute'>, at: string, compilation: Compilation): Test {
  const { attribute, op, values = [], caseInsensitive = false } = condition
  const read = compileAttribute(attribute)
  const compare = resolveOperator(op)(values, caseInsensitive)
  noteClock(compilation, { changesAnytime: readsClock(op, values) })
  return (context, nowMs, trace) => {
    const actual = read(context)
    const outcome = compare(actual, nowMs)
    if (trace) {
      const details = explainMismatch(op, values, actual)
      trace.push({ kind: 'condition', at, subject: attribute, op, actual, expected: values, outcome, details })
    }
    return outcome
  }
}

function compileEach(conditions: readonly Condition[], at: string, compilation: Compilation, depth: number): Test[] {
  return conditions.map((condition, index) => compileCondition(condition, `${at}[${index}]`, compilation, depth + 1))
}

function compileAll(condition: ConditionOf<'all'>, at: string, compilation: Compilation, depth: number): Test {
  const tests = compileEach(condition.all, `${at}.all`, compilation, depth)
  return (context, nowMs, trace) => {
    let outcome = true
    for (let i = 0; outcome && i < tests.length; i++) outcome = (tests[i] as Test)(context, nowMs, trace)
    if (trace) trace.push({ kind: 'all', at, outcome })
    return outcome
  }
}

function compileAny(condition: ConditionOf<'any'>, at: string, compilation: Compilation, depth: number): Test {
  const tests = compileEach(condition.any, `${at}.any`, compilation, depth)
  return (context, nowMs, trace) => {
    let outcome = false
    for (let i = 0; !outcome && i < tests.length; i++) outcome = (tests[i] as Test)(context, nowMs, trace)
    if (trace) trace.push({ kind: 'any', at, outcome })
    return outcome
  }
}

function compileNot(condition: ConditionOf<'not'>, at: string, compilation: Compilation, depth: number): Test {
  const test = compileCondition(condition.not, `${at}.not`, compilation, depth + 1)
  return (context, nowMs, trace) => {
    const outcome = !test(context, nowMs, trace)
    if (trace) trace.push({ kind: 'not', at, outcome })
    return outcome
  }
}

function compileItems(
  {
    kind,
    attribute,
    condition,
  }: { readonly kind: 'some' | 'every'; readonly attribute: string; readonly condition: Condition },
  at: string,
  compilation: Compilation,
  depth: number,
): Test {
  const read = compileAttribute(attribute)
  const outer = compilation.inItem
  compilation.inItem = true
  const test = compileCondition(condition, `${at}.if`, compilation, depth + 1)
  compilation.inItem = outer
  const holds = testItems(kind, test, countConditionSteps(condition))
  return (context, nowMs, trace) => {
    const actual = read(context)
    const items = toItems(actual)
    const outcome = holds(items, nowMs)
    if (trace) {
      const details = items.length > 0 ? undefined : 'the list is empty and counts as a missing attribute'
      trace.push({ kind, at, subject: attribute, actual, expected: condition, outcome, details })
    }
    return outcome
  }
}

function compileSegmentCondition({ segment }: ConditionOf<'segment'>, at: string, compilation: Compilation): Test {
  const asked = compilation.resolver.segment(segment)
  if (typeof asked === 'string') throw new CompileError(asked, '.segment')
  noteReference(compilation, asked)
  const { test } = asked
  return (context, nowMs, trace) => {
    const outcome = test(context, nowMs, trace)
    if (trace) trace.push({ kind: 'segment', at, subject: segment, outcome })
    return outcome
  }
}

function compileFlagCondition({ flag, variations }: ConditionOf<'flag'>, at: string, compilation: Compilation): Test {
  compilation.asksFlags = true
  const asked = compilation.resolver.flag(flag)
  if (typeof asked === 'string') throw new CompileError(asked, '.flag')
  noteReference(compilation, asked)
  const failed = new EvaluationError(`${at} requires the flag "${flag}", which returns an error`)
  return (context, nowMs, trace) => {
    const { variation, errorCode } = asked.evaluateOnce(context, nowMs)
    if (errorCode !== undefined) throw failed
    const outcome = variation !== undefined && variations.includes(variation)
    if (trace) trace.push({ kind: 'flag', at, subject: flag, actual: variation, expected: variations, outcome })
    return outcome
  }
}

function compileBucketCondition(
  { bucket: condition }: ConditionOf<'bucket'>,
  at: string,
  compilation: Compilation,
): Test {
  return compilePart(compilation, `${at}.bucket`, () => {
    const { bucketBy, below } = condition
    const buckets = compileBuckets(condition, compilation.flagKey)
    noteClock(compilation, buckets)
    return (context, nowMs, trace) => {
      const actual = buckets.subject(context, nowMs)
      const outcome =
        actual === undefined ? buckets.withoutSubject === 'firstWeight' && below > 0 : buckets.bucket(actual) < below
      if (trace)
        trace.push({ kind: 'condition', at, subject: bucketBy, op: 'bucket', actual, expected: condition, outcome })
      return outcome
    }
  })
}

function compileDuring({ during }: ConditionOf<'during'>, at: string, compilation: Compilation): Test {
  const holds = requireLibrary('timeWindows').compileWindow(during, '.during')
  noteClock(compilation, { changesAnytime: true })
  return (_context, nowMs, trace) => {
    const outcome = holds(nowMs)
    if (trace) trace.push({ kind: 'condition', at, op: 'during', expected: during, outcome })
    return outcome
  }
}

function compileExpression({ jsonLogic }: ConditionOf<'jsonLogic'>, at: string, compilation: Compilation): Test {
  const { holds } = requireLibrary('jsonLogic').compile(jsonLogic, `${at}.jsonLogic`, compilation)
  return (context, nowMs, trace) => {
    const outcome = holds(context, nowMs)
    if (trace) trace.push({ kind: 'condition', at, op: 'jsonLogic', expected: jsonLogic, outcome })
    return outcome
  }
}

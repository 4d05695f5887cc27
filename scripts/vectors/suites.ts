import { seededRandom } from '../../src/base/random.ts'
import { provideAllLibraries } from '../../src/evaluation/compile/all-libraries.ts'
import type { Condition, FlagDefinition, SegmentDefinition } from '../../src/evaluation/model/model.ts'
import { rolloutAlgorithms } from '../../src/evaluation/model/names.ts'
import { toPortableFlag } from '../../src/formats/portable/portable-definitions.ts'
import { LocalRuleset } from '../../src/sdk/ruleset/local-ruleset.ts'
import { attributeValues, type OwnOperator, operands, times } from './edge-cases.ts'
import { type Context, flagWith, Generator } from './generator.ts'
import { exactConditions, importedConditions, ordinaryContexts } from './imported-rules.ts'

interface Ruleset {
  readonly flags: readonly FlagDefinition[]
  readonly segments?: readonly SegmentDefinition[]
}

interface Input {
  readonly context: Context
  readonly nowMs: number
}

/** A ruleset with the results of all its flags for some contexts. docs/protocol.md describes the format. */
export interface Suite extends Ruleset {
  readonly name: string
  readonly results: readonly object[]
  readonly cases: readonly (Input & { readonly results: readonly number[] })[]
}

/** Yields one suite for each operator, hash and limit, and then random ones, until they have this many evaluations. */
export function* suites(seed: number, evaluationsMin: number): Iterable<Suite> {
  provideAllLibraries()
  const generator = new Generator(seededRandom(seed))
  const inputs = (count: number) => repeat(count, () => ({ context: generator.context(), nowMs: generator.time() }))
  const edgeCases = attributeValues.map((a) => ({ context: { a }, nowMs: times[0] as number }))
  const operatorFlags = (Object.keys(operands) as OwnOperator[]).flatMap((op) =>
    conditionsOf(op, generator).map((condition, index) => flagIf(`${op}-${index}`, condition)),
  )
  const hashFlags = rolloutAlgorithms.flatMap((name) =>
    repeat(5, (index) => flagWith(`${name}-${index}`, { fallthrough: { rollout: generator.rollout(name) } })),
  )
  const windowFlags = repeat(20, (index) => flagIf(`during-${index}`, generator.window()))
  const systematic = [
    suiteOf('operators', { flags: operatorFlags }, [{ context: {}, nowMs: 0 }, ...edgeCases]),
    suiteOf('hashes', { flags: hashFlags }, inputs(100)),
    suiteOf(
      'time zones',
      { flags: windowFlags },
      repeat(100, () => ({ context: {}, nowMs: generator.time() })),
    ),
    suiteOf('chains', chains(), inputs(1)),
  ]
  let evaluations = 0
  for (let index = 0; index < systematic.length || evaluations < evaluationsMin; index++) {
    const suite = systematic[index] ?? suiteOf(`order ${index}`, generator.ruleset(20), inputs(50))
    evaluations += suite.flags.length * suite.cases.length
    yield suite
  }
  yield importedSuite('imported rules', importedConditions, ordinaryContexts)
  yield importedSuite(
    'imported rules for any value',
    exactConditions,
    edgeCases.map(({ context }) => context),
  )
}

/** Pairs the rewritten rules that clients receive with the results of the original ones. */
function importedSuite(name: string, conditions: readonly Condition[], contexts: readonly Context[]): Suite {
  const flags = conditions.map((condition, index) => flagIf(`imported-${index}`, condition))
  const inputs = contexts.map((context) => ({ context, nowMs: 0 }))
  return { ...suiteOf(name, { flags }, inputs), flags: flags.map(toPortableFlag) }
}

/** Operators whose values have a syntax get one condition for each value. */
function conditionsOf(op: OwnOperator, generator: Generator): Condition[] {
  const accepted = operands[op]
  const attribute = 'a'
  if ('lists' in accepted) return accepted.lists.map((values) => ({ attribute, op, values }))
  if (['matches', 'semverRange', 'cidr'].includes(op))
    return accepted.values.map((value) => ({ attribute, op, values: [value] }))
  const drawn = repeat(3, () => generator.comparison(op, attribute))
  return op === 'in' ? [...drawn, { attribute, op, values: ['οδος', 'i̇stanbul', 'k'], caseInsensitive: true }] : drawn
}

/** Returns references around the limit of 16 links. Each link is double, which is slow without a cache. */
function chains(): Ruleset {
  const twice = (condition: Condition) => ({ all: [condition, condition] })
  const link = (index: number, condition: Condition) => (index === 0 ? { all: [] } : twice(condition))
  return {
    flags: [
      ...repeat(19, (index) =>
        flagIf(`chain-${index}`, link(index, { flag: `chain-${index - 1}`, variations: ['on'] })),
      ),
      ...[15, 16].map((index) => flagIf(`member-${index}`, { segment: `chain-${index}` })),
    ],
    segments: repeat(17, (index) => ({
      key: `chain-${index}`,
      namespace: 'default',
      if: link(index, { segment: `chain-${index - 1}` }),
    })),
  }
}

function flagIf(key: string, condition: Condition): FlagDefinition {
  return flagWith(key, { rules: [{ if: condition, serve: { variation: 'on' } }] })
}

function suiteOf(name: string, drawn: Ruleset, inputs: readonly Input[]): Suite {
  // Removes undefined properties, as a response does.
  const { flags, segments = [] }: Ruleset = JSON.parse(JSON.stringify(drawn))
  const ruleset = new LocalRuleset('default')
  ruleset.take({ flags, segments })
  const indexes = new Map<string, number>()
  const cases = inputs.map(({ context, nowMs }) => {
    // Nodes convert a numeric key when they read a request.
    const { targetingKey, ...attributes } = context
    const received = targetingKey === undefined ? attributes : { ...attributes, targetingKey: String(targetingKey) }
    const results = flags.map(({ key }) => {
      const { value, variation, reason, ruleId, errorCode, subjectMissing } =
        ruleset.find(key)?.evaluate(received, nowMs) ?? {}
      const text = JSON.stringify({ value, variation, reason, ruleId, errorCode, subjectMissing })
      if (!indexes.has(text)) indexes.set(text, indexes.size)
      return indexes.get(text) as number
    })
    return { context, nowMs, results }
  })
  return { name, flags, segments, results: [...indexes.keys()].map((text) => JSON.parse(text)), cases }
}

function repeat<Item>(count: number, create: (index: number) => Item): Item[] {
  return Array.from({ length: count }, (_, index) => create(index))
}

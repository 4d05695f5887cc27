import { isObject } from '../../base/is-object.ts'
import { copiedTextMax, referenceDepthMax } from '../../base/limits.ts'
import { parseInstant } from '../../evaluation/compile/time/instant.ts'
import { type EffectiveSettings, getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type {
  Condition,
  FlagDefinition,
  Json,
  Overrides,
  Prerequisite,
  SegmentDefinition,
  Serve,
  Targeting,
} from '../../evaluation/model/model.ts'
import { collectSegmentReferences } from '../../evaluation/model/references.ts'
import type { Variations } from '../../evaluation/model/without-subject.ts'
import { assembleSegment } from '../assemble-segment.ts'
import type { ExportSource } from '../export-source.ts'
import { Inexpressible } from '../inexpressible.ts'
import { overrideLevels } from '../override-cases.ts'
import { anyItem, comparisonLogic, type Dialect, every, isOneOf, not, some, variable } from './comparison-logic.ts'

/** What an export contains. */
export interface EnvironmentScope {
  readonly environment: string
}

/** Translates the serves of a format. `flagKey` is the key of the flag that contains the serve. */
export interface FlagDialect extends Dialect {
  /** Returns the name of a variation, or null if the fallthrough applies. Throws Inexpressible. */
  serve(serve: Serve, flagKey: string, variations: Variations): Json
  /** True at and after a time. Undefined if the format has no clock. */
  isSince?(atMs: number): Json
  /** Stores the condition of a segment once for all flags, and returns a reference. */
  share?(segment: string, condition: Json): Json
}

/** A condition and the name of a variation. Null means the default of the caller. */
export type Branch = readonly [condition: Json, variation: Json]

/** The conditions of segments without references, by dialect. All flags share them, with their text. */
const ofSegments = new WeakMap<SegmentDefinition, Map<string, Json>>()
const texts = new WeakMap<object, string>()

/** Returns the JSON of a condition. */
export function conditionText(condition: Json): string {
  return (isObject(condition) ? texts.get(condition) : undefined) ?? JSON.stringify(condition)
}

/**
 * Translates conditions and flags to JsonLogic with the same results for every context. The formats have no references
 * to other flags, so the expression contains a copy of each. Throws Inexpressible.
 */
export class FlagLogic {
  readonly #source: ExportSource
  readonly #environment: string
  readonly #dialect: FlagDialect
  /** References to flags and segments, which can be circular after a merge. Null while one is being translated. */
  readonly #copies = new Map<string, { readonly logic: Json; readonly length: number } | null>()
  #copiedText = 0
  /** The number of references that lead to the current definition. */
  #depth = 0

  constructor(source: ExportSource, environment: string, dialect: FlagDialect) {
    this.#source = source
    this.#environment = environment
    this.#dialect = dialect
  }

  condition(condition: Condition): Json {
    if ('all' in condition) return every(condition.all.map((one) => this.condition(one)))
    if ('any' in condition) return some(condition.any.map((one) => this.condition(one)))
    if ('not' in condition) return not(this.condition(condition.not))
    if ('segment' in condition) return this.#segment(condition.segment)
    if ('flag' in condition) return this.#serves(condition)
    if ('jsonLogic' in condition) return this.#expression(condition.jsonLogic)
    if ('attribute' in condition) return comparisonLogic(condition, this.#dialect)
    if ('during' in condition) throw new Inexpressible('it has weekly hours')
    throw new Inexpressible(
      'bucket' in condition ? 'it asks for a share of the subjects' : 'it tests the items of a list',
    )
  }

  /** Returns an expression of a flag. A copy in another flag would read the key of that flag. */
  #expression(jsonLogic: Json): Json {
    if (this.#depth > 0 && /"fractional"|flagKey/.test(JSON.stringify(jsonLogic)))
      throw new Inexpressible('it depends on an expression that reads the key of its flag')
    return jsonLogic
  }

  /**
   * Returns the branches before the rules of a flag: its switch, prerequisites and overrides. If the first condition is
   * true, the flag is off.
   */
  firstBranches({ variations }: FlagDefinition, settings: EffectiveSettings): Branch[] {
    const { enabled, switchSchedule, targeting } = settings
    const { offVariation = null, prerequisites = [], overrides = {} } = targeting
    // A merge of valid writes can remove a variation that is still served.
    const missing = servedNames(targeting).find((name) => !Object.hasOwn(variations, name))
    if (missing !== undefined) throw new Inexpressible(`it serves the variation "${missing}", which does not exist`)
    const isOff = switchSchedule.length === 0 ? !enabled : this.#isOff(enabled, switchSchedule)
    if (isOff === true) return [[isOff, offVariation]]
    const unmet = prerequisites.map((one): Branch => [not(this.#serves(one)), offVariation])
    return [[isOff, offVariation], ...unmet, ...overrideBranches(overrides, offVariation, this.#dialect)]
  }

  #isOff(enabled: boolean, schedule: EffectiveSettings['switchSchedule']): Json {
    const steps = schedule.toReversed().flatMap((step) => [isSince(this.#dialect, step.at), !step.enabled])
    return { if: [...steps, !enabled] }
  }

  #serves({ flag, variations, enabled }: Prerequisite): Json {
    if (enabled) throw new Inexpressible(`it depends on whether "${flag}" is on`)
    const logic = this.#copy(`flag "${flag}"`, () => {
      const definition = this.#source.flag(flag)
      if (!definition) throw new Inexpressible(`there is no flag "${flag}", which it depends on`)
      return this.#flag(definition)
    })
    return { in: [logic, [...variations]] }
  }

  /** Returns an expression with the name of the variation of a flag, or null. */
  #flag(flag: FlagDefinition): Json {
    const settings = getEffectiveSettings(flag, this.#environment)
    const { rules = [], fallthrough, offVariation } = settings.targeting
    const variations = { variations: flag.variations, offVariation }
    const first = this.firstBranches(flag, settings)
    if (first[0]?.[0] === true) return first[0][1]
    const last = fallthrough ? this.#dialect.serve(fallthrough, flag.key, variations) : null
    const branches = rules.map(({ if: condition, serve }): Branch => {
      const served = this.#dialect.serve(serve, flag.key, variations)
      const isCertain = typeof served === 'string' || last === null
      return [this.condition(condition), isCertain ? served : { if: [{ '===': [served, null] }, last, served] }]
    })
    return branchesLogic([...first, ...branches], last)
  }

  #segment(key: string): Json {
    const share = (condition: Json) =>
      typeof condition === 'object' ? (this.#dialect.share?.(key, condition) ?? condition) : condition
    const segment = assembleSegment(key, this.#source.segment)
    if (!segment) throw new Inexpressible(`there is no segment "${key}"`)
    const { flags, segments } = collectSegmentReferences(segment)
    const name = `segment "${key}"`
    if (flags.size + segments.size > 0) return share(this.#copy(name, () => this.#membership(segment)))
    // The limit of copies counts only the reference to a shared condition.
    return this.#copy(name, () => share(this.#cachedMembership(segment)))
  }

  #cachedMembership(segment: SegmentDefinition): Json {
    const { hasFlagdOperators, hasStrictIn, missingKey } = this.#dialect
    const byDialect = ofSegments.getOrInsertComputed(segment, () => new Map())
    return byDialect.getOrInsertComputed(`${hasFlagdOperators} ${hasStrictIn} ${missingKey}`, () => {
      const condition = this.#membership(segment)
      if (isObject(condition)) texts.set(condition, JSON.stringify(condition))
      return condition
    })
  }

  #membership({ included = [], excluded = [], if: condition }: SegmentDefinition): Json {
    const isListed = (ids: readonly string[]) => ids.length > 0 && isOneOf(variable('targetingKey'), ids, this.#dialect)
    const isMember = some([isListed(included), condition ? this.condition(condition) : false])
    return every([not(isListed(excluded)), isMember])
  }

  #copy(name: string, translate: () => Json): Json {
    let copy = this.#copies.get(name)
    if (copy === null) throw new Inexpressible(`the ${name} refers to itself`)
    if (!copy) {
      if (this.#depth === referenceDepthMax) throw new Inexpressible(`the ${name} ends too long a chain of references`)
      this.#copies.set(name, null)
      this.#depth++
      const logic = translate()
      this.#depth--
      copy = { logic, length: conditionText(logic).length }
      this.#copies.set(name, copy)
    }
    this.#copiedText += copy.length
    if (this.#copiedText > copiedTextMax) throw new Inexpressible('the flags and segments behind it are too large')
    return copy.logic
  }
}

function servedNames({ offVariation, overrides = {}, rules = [], fallthrough }: Targeting): string[] {
  const serves = [...rules.map(({ serve }) => serve), ...(fallthrough ? [fallthrough] : [])]
  return [
    ...(offVariation === undefined ? [] : [offVariation]),
    ...Object.values(overrides).flatMap((byValue) => Object.values(byValue)),
    ...serves.flatMap((serve) => {
      if ('variation' in serve) return [serve.variation]
      if ('jsonLogic' in serve) return []
      const steps = [serve.rollout, ...(serve.rollout.schedule ?? [])]
      return steps.flatMap(({ weights }) => weights.map(({ variation }) => variation))
    }),
  ]
}

/** Returns the variation of the first branch that matches. */
export function branchesLogic(branches: readonly Branch[], last: Json): Json {
  const possible = branches.filter(([condition]) => condition !== false)
  const certain = possible.findIndex(([condition]) => condition === true)
  const tests = certain < 0 ? possible : possible.slice(0, certain)
  const otherwise = certain < 0 ? last : (possible[certain]?.[1] ?? null)
  return tests.length === 0 ? otherwise : { if: [...tests.flat(), otherwise] }
}

export function isSince({ isSince: since }: FlagDialect, at: string): Json {
  const atMs = parseInstant(at)
  if (!since || atMs === undefined) throw new Inexpressible('it has a schedule')
  if (atMs % 1_000 !== 0) throw new Inexpressible('its schedule needs milliseconds')
  return since(atMs)
}

/** An override with the off variation wins, then the attribute with the highest priority, then the last list item. */
function overrideBranches(overrides: Overrides, offVariation: Json, dialect: Dialect): Branch[] {
  const levels = overrideLevels(overrides)
  const off = levels.flatMap(({ attribute, valuesOf }): Branch[] => {
    const values = typeof offVariation === 'string' ? valuesOf[offVariation] : undefined
    return values ? [[anyItem(attribute, (value) => isSubject(value, values, dialect)), offVariation]] : []
  })
  const others = levels.flatMap(({ attribute, valuesOf }): Branch[] => {
    const wanted = Object.entries(valuesOf).filter(([variation]) => variation !== offVariation)
    if (attribute === 'targetingKey' || wanted.length === 1)
      return wanted.map(([variation, values = []]) => [
        anyItem(attribute, (value) => isSubject(value, values, dialect)),
        variation,
      ])
    const current: Json = { var: 'current' }
    const matches = wanted.flatMap(([variation, values = []]) => [isSubject(current, values, dialect), variation])
    const lastMatch: Json = { if: [...matches, { var: 'accumulator' }] }
    const served: Json = { reduce: [{ merge: [variable(attribute)] }, lastMatch, ''] }
    return wanted.map(([variation]) => [{ '===': [served, variation] }, variation])
  })
  return [...off, ...others]
}

/** Overrides contain texts, which also match the number or boolean with that text. */
function isSubject(value: Json, texts: readonly string[], dialect: Dialect): Json {
  const others = texts.flatMap((text): Json[] => {
    if (text === 'true' || text === 'false') return [text === 'true']
    return String(Number(text)) === text && Number.isFinite(Number(text)) ? [Number(text)] : []
  })
  const isText = isOneOf(value, texts, dialect)
  return some([isText, ...others.map((other) => ({ '===': [value, other] }))])
}

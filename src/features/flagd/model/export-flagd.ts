import { isObject } from '../../../base/is-object.ts'
import { compileAllocations } from '../../../evaluation/compile/time/schedule.ts'
import { type EffectiveSettings, getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, Json, Rollout, Serve, Weight } from '../../../evaluation/model/model.ts'
import { bucketsCount } from '../../../evaluation/model/names.ts'
import { type Variations, weightWithoutSubject } from '../../../evaluation/model/without-subject.ts'
import type { ExportSource } from '../../../formats/export-source.ts'
import { exportedVariations } from '../../../formats/exported-variations.ts'
import { Inexpressible, requireSingleAttribute } from '../../../formats/inexpressible.ts'
import { variable } from '../../../formats/json-logic/comparison-logic.ts'
import {
  type Branch,
  branchesLogic,
  conditionText,
  type EnvironmentScope,
  type FlagDialect,
  FlagLogic,
  isSince,
} from '../../../formats/json-logic/flag-logic.ts'
import { isText } from '../../../formats/json-logic/is-text.ts'
import { withoutPastSteps } from '../../../formats/json-logic/past-steps.ts'
import type { FlagdFlag } from './flagd-document.ts'

/** A flag in flagd's format, and the conditions that it refers to by `$ref`. */
export interface ExportedFlagd {
  readonly flag: FlagdFlag
  readonly evaluators: Readonly<Record<string, Json>>
}

const noEvaluators: ExportedFlagd['evaluators'] = {}
const targetingKey: Json = { var: 'targetingKey' }

/**
 * Minimum characters of a condition that flags share. For each shared one, the provider for Python searches the text of
 * all flags, which takes as long as reading a short one from hundreds of flags.
 */
const sharedTextMin = 500

/**
 * Translates a flag to flagd's format with the same value for every context. Returns a text with the reason if there is
 * no equivalent. Reverses `translateFlagd`. Prerequisites and overrides become branches of the targeting. The result is
 * shorter for engines with `hasStrictIn`.
 */
export function exportFlagd(
  flag: FlagDefinition,
  { environment }: EnvironmentScope,
  source: ExportSource,
  { hasStrictIn }: Pick<FlagDialect, 'hasStrictIn'> = { hasStrictIn: false },
): ExportedFlagd | string {
  try {
    return new FlagdExport(flag, environment, source, hasStrictIn).result()
  } catch (error) {
    if (error instanceof Inexpressible) return error.message
    throw error
  }
}

class FlagdExport {
  readonly #flag: FlagDefinition
  readonly #settings: EffectiveSettings
  readonly #dialect: FlagDialect
  readonly #logic: FlagLogic
  readonly #evaluators: Record<string, Json> = {}
  /** True if the percentages of another flag decide a branch. */
  #copiesShares = false

  constructor(flag: FlagDefinition, environment: string, source: ExportSource, hasStrictIn: boolean) {
    this.#flag = { ...flag, variations: exportedVariations(flag, environment) }
    this.#settings = withoutPastSteps(getEffectiveSettings(flag, environment), source.nowMs)
    this.#dialect = this.#getDialect(hasStrictIn)
    this.#logic = new FlagLogic(source, environment, this.#dialect)
  }

  result(): ExportedFlagd {
    const { metadata, variations } = this.#flag
    const variants = sameTyped(variations)
    const settings = this.#settings
    const first = this.#logic.firstBranches(this.#flag, settings)
    const isOff = first[0]?.[0] === true
    const { rules = [], fallthrough } = isOff ? {} : settings.targeting
    const { offVariation } = settings.targeting
    const translate = (serve: Serve) => this.#serve(serve, this.#flag.key, { variations, offVariation })
    const last = fallthrough ? translate(fallthrough) : null
    const branches = rules.map(({ if: condition, serve }): Branch => {
      return [this.#logic.condition(condition), translate(serve)]
    })
    // Without a result, flagd serves the default variant.
    const hasDefault =
      typeof last === 'string' && !first.some(([condition, served]) => condition !== false && served === null)
    const targeting = branchesLogic([...first, ...(hasDefault ? branches : branches.map(otherwise(last)))], last)
    const isConstant = typeof targeting === 'string'
    const defaultVariant = isConstant ? targeting : hasDefault ? last : undefined
    const flag: FlagdFlag = {
      state: targeting === null ? 'DISABLED' : 'ENABLED',
      variants,
      ...(defaultVariant !== undefined && { defaultVariant }),
      ...(targeting !== null &&
        !isConstant && { targeting: this.#guarded(this.#shortened(targeting, defaultVariant)) }),
      ...(metadata && { metadata }),
    }
    return { flag, evaluators: Object.keys(this.#evaluators).length === 0 ? noEvaluators : this.#evaluators }
  }

  /** Omits the last result of an `if` if it is the default variant, which flagd serves without a result. */
  #shortened(targeting: Json, defaultVariant: string | undefined): Json {
    const branches = isObject(targeting) && Array.isArray(targeting.if) ? targeting.if : []
    const isDefault = defaultVariant !== undefined && branches.at(-1) === defaultVariant
    return this.#dialect.hasStrictIn && isDefault ? { if: branches.slice(0, -1) } : targeting
  }

  #guarded(targeting: Json): Json {
    return this.#copiesShares ? withKnownHash(targeting) : targeting
  }

  #getDialect(hasStrictIn: boolean): FlagDialect {
    return {
      isText,
      hasFlagdOperators: true,
      hasStrictIn,
      missingKey: null,
      isSince: (atMs) => ({ '>=': [{ var: '$flagd.timestamp' }, atMs / 1_000] }),
      share: (key, condition) => {
        const text = conditionText(condition)
        // Some providers insert evaluators by a regular expression, in which these characters have a meaning.
        if (text.length < sharedTextMin || /[\\$]/.test(text)) return condition
        this.#evaluators[`segment-${key}`] = condition
        return { $ref: `segment-${key}` }
      },
      serve: (...args) => this.#serve(...args),
    }
  }

  #serve(serve: Serve, flagKey: string, variations: Variations): Json {
    if ('variation' in serve) return serve.variation
    const isCopy = flagKey !== this.#flag.key
    if ('jsonLogic' in serve) {
      // The result can be no variation, which is an error for the other flag, and would be none here.
      if (isCopy) throw new Inexpressible(`it depends on "${flagKey}", which serves by JsonLogic`)
      return serve.jsonLogic
    }
    const { rollout } = serve
    if ((rollout.algorithm ?? 'flags') === 'flags') return servedToAll(rollout, variations)
    if (rollout.algorithm !== 'flagd')
      throw new Inexpressible(`its percentages use the algorithm "${rollout.algorithm}", and flagd has only "flagd"`)
    if (isCopy) this.#copiesShares = true
    const shares = exportShares(rollout, exportSubject(rollout, flagKey, isCopy), this.#dialect)
    return isCopy ? shares : withKnownHash(shares)
  }
}

/** Replaces the missing result of a branch with the fallthrough. */
function otherwise(last: Json): (branch: Branch) => Branch {
  return ([condition, served]) => {
    const isCertain = last === null || typeof served === 'string'
    return [condition, isCertain ? served : { if: [{ '===': [served, null] }, last, served] }]
  }
}

/** flagd supports booleans, texts, numbers and objects, and only one of them for all variants. */
function sameTyped(variations: FlagDefinition['variations']): FlagdFlag['variants'] {
  const values = Object.values(variations)
  if (values.some((value) => value === null || Array.isArray(value)))
    throw new Inexpressible('one of its values is a list or null')
  if (new Set(values.map((value) => typeof value)).size > 1) throw new Inexpressible('its values have several types')
  return variations
}

/** A finished rollout serves one variation to all users. */
function servedToAll(
  { weights, coverage = bucketsCount, schedule, bucketBy = 'targetingKey' }: Rollout,
  variations: Variations,
): Json {
  const [served, ...others] = weights.filter(({ weight }) => weight > 0)
  const withoutSubject = weightWithoutSubject(weights, variations)?.variation
  if (!served || others.length > 0 || coverage < bucketsCount || schedule)
    throw new Inexpressible('its percentages use the algorithm "flags", and flagd has only "flagd"')
  if (served.variation === withoutSubject) return served.variation
  if (bucketBy !== 'targetingKey') throw new Inexpressible('its rollout serves another variation without its attribute')
  return { if: [targetingKey, served.variation, withoutSubject as string] }
}

/** Returns the text to hash, or undefined for the default of `fractional`. */
function exportSubject({ bucketBy, salt }: Rollout, flagKey: string, isCopy: boolean): Json | undefined {
  const prefix = salt ?? flagKey
  // flagd's evaluator for JavaScript hashes other characters differently.
  if (!/^\p{ASCII}*$/u.test(prefix)) throw new Inexpressible('the text for its percentages is not ASCII')
  if (bucketBy === undefined && salt === undefined && !isCopy) return undefined
  const key = salt === undefined && !isCopy ? { var: '$flagd.flagKey' } : prefix
  return { cat: [key, variable(requireSingleAttribute(bucketBy) ?? 'targetingKey')] }
}

function exportShares(rollout: Rollout, subject: Json | undefined, dialect: FlagDialect): Json {
  const { schedule = [], bucketBy } = rollout
  if (rollout.curve === 'linear') throw new Inexpressible('its percentages change gradually')
  const fractional = (weights: readonly Weight[]): Json => {
    const shares = weightsToParts(weights, rollout.buckets).map((one): Json => [...one])
    return { fractional: subject === undefined ? shares : [subject, ...shares] }
  }
  const steps = schedule.toReversed().flatMap(({ at, weights }) => [isSince(dialect, at), fractional(weights)])
  const shares = steps.length > 0 ? { if: [...steps, fractional(rollout.weights)] } : fractional(rollout.weights)
  // Contexts without a targeting key get the fallthrough, as with the default text.
  return subject === undefined || bucketBy !== undefined ? shares : { if: [targetingKey, shares, null] }
}

/** Restores the parts from which `partsToWeights` calculated the weights, in the smallest whole numbers. */
function weightsToParts(weights: readonly Weight[], buckets = bucketsCount): [variation: string, parts: number][] {
  const { ends } = compileAllocations({ weights }, () => undefined)[0] as { readonly ends: readonly number[] }
  const borders = ends.map((end) => Math.ceil((end * buckets) / bucketsCount))
  const parts = borders.map((border, index) => border - (borders[index - 1] ?? 0))
  const divisor = parts.reduce(greatestDivisor)
  return weights.map(({ variation }, index) => [variation, (parts[index] as number) / divisor])
}

function greatestDivisor(one: number, other: number): number {
  return other === 0 ? one : greatestDivisor(other, one % other)
}

/**
 * Version 0.19 of flagd, and the providers for Go, Python and Java, hash another text. Their users would get other
 * variations than all others. A name that is no variation returns the default of the caller.
 */
function withKnownHash(served: Json): Json {
  const isKnown: Json = { fractional: [{ cat: ['hashed as text'] }, ['no', 70], ['yes', 30]] }
  return { if: [{ '===': [isKnown, 'yes'] }, served, { cat: ['this version of flagd assigns users differently'] }] }
}

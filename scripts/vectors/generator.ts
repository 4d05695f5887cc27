import { type Random, randomInteger, sample } from '../../src/base/random.ts'
import type {
  Bucketing,
  Condition,
  FlagDefinition,
  Json,
  Rollout,
  SegmentDefinition,
  Serve,
  Weight,
} from '../../src/evaluation/model/model.ts'
import { bucketsCount, rolloutAlgorithms, weekdays } from '../../src/evaluation/model/names.ts'
import { attributeValues, numbers, type OwnOperator, operands, texts, times, timeZones } from './edge-cases.ts'

export type Context = Record<string, Json>

const variations = { on: true, off: false, text: 'blue', number: 2.5, object: { limit: [1] }, nothing: null }
const variationNames = Object.keys(variations)
const attributes = ['a', 'b', 'device.os', 'group', 'targetingKey']
const users = ['user-1', 'user-2', '7', 'true', '😀', 'a', 'pro']
const clockTimes = ['00:00', '01:30', '02:00', '02:30', '03:00', '06:45', '22:00']
const hourMs = 3_600_000

/** Draws flags, segments and contexts. Some references are missing or circular, as after concurrent writes. */
export class Generator {
  readonly #random: Random
  /** The keys to which conditions can refer. */
  #flags: readonly string[] = []
  #segments: readonly string[] = []

  constructor(random: Random) {
    this.#random = random
  }

  ruleset(flagsCount: number): { flags: FlagDefinition[]; segments: SegmentDefinition[] } {
    const segmentKeys = ['staff', 'beta', 'europe', 'large']
    const flagKeys = Array.from({ length: flagsCount }, (_, index) => `flag-${index}`)
    const earlier = (keys: readonly string[], index: number) =>
      this.#chance(8) ? [...keys, 'missing'] : keys.slice(0, index)
    this.#flags = []
    const segments = segmentKeys.map((key, index) => {
      this.#segments = earlier(segmentKeys, index)
      return this.#segment(key)
    })
    const flags = flagKeys.map((key, index) => {
      this.#segments = earlier(segmentKeys, segmentKeys.length)
      this.#flags = earlier(flagKeys, index)
      return this.#flag(key)
    })
    return { flags, segments }
  }

  context(): Context {
    const context: Context = {}
    for (const name of ['a', 'b', 'device']) if (this.#chance(85)) context[name] = this.#pick(attributeValues)
    if (this.#chance(40)) context.device = { os: this.#pick(attributeValues) }
    if (this.#chance(10)) context['device.os'] = this.#pick([null, 'pro'])
    for (const name of ['group', 'version', 'sessionId'])
      if (this.#chance(30)) context[name] = this.#pick<Json>([...users, 7, true, this.#some(users, 3)])
    if (this.#chance(90))
      context.targetingKey = this.#chance(60)
        ? `user-${randomInteger(this.#random, 1e6)}`
        : this.#pick([...users, ...users, ...texts, ...numbers])
    return context
  }

  /** Returns a time at which a window or a schedule can change, or the millisecond before it. */
  time(): number {
    return this.#pick(times) + ((randomInteger(this.#random, 97) - 48) * hourMs) / 4 - randomInteger(this.#random, 2)
  }

  comparison(op: OwnOperator, attribute: string): Condition {
    const accepted = operands[op]
    const values = 'lists' in accepted ? this.#pick(accepted.lists) : this.#some(accepted.values, 3)
    return { attribute, op, values, ...(this.#chance(30) && { caseInsensitive: true }) }
  }

  window(): Condition {
    const [from, to] = [this.#maybe(80, clockTimes), this.#maybe(80, [...clockTimes, '24:00'])]
    const days = this.#chance(60) ? this.#some(weekdays, 5) : undefined
    return { during: { days, from, to, timeZone: this.#maybe(80, timeZones) } }
  }

  rollout(algorithm = this.#maybe(50, rolloutAlgorithms)): Rollout {
    const names = [...this.#some(variationNames, 3), this.#variation()]
    const weights = () => this.#weights(names, algorithm === 'launchdarkly' ? 10 : 1)
    const isOwn = (algorithm ?? 'flags') === 'flags'
    return {
      ...this.#bucketing(algorithm),
      ...(isOwn && this.#chance(20) && { bucketBy: this.#some(attributes, 3) }),
      ...(isOwn && this.#chance(30) && { coverage: randomInteger(this.#random, bucketsCount + 1) }),
      ...(this.#chance(30) && {
        schedule: this.#instants().map((at) => ({ at, weights: weights() })),
        curve: this.#maybe(70, ['linear', 'linear', 'step'] as const),
      }),
      weights: weights(),
    }
  }

  #flag(key: string): FlagDefinition {
    const targets = () => Object.fromEntries(this.#some(users, 4).map((user) => [user, this.#variation()]))
    const rules = Array.from({ length: randomInteger(this.#random, 4) }, (_, index) => ({
      ...(this.#chance(70) && { id: `rule-${index}` }),
      if: this.#condition(3),
      serve: this.#serve(),
    }))
    return {
      ...flagWith(key, { variations, rules }),
      enabled: this.#chance(90),
      offVariation: this.#chance(85) ? this.#pick(['off', this.#variation()]) : undefined,
      fallthrough: this.#chance(92) ? this.#serve() : undefined,
      ...(this.#chance(10) && { switchSchedule: this.#instants().map((at) => ({ at, enabled: this.#chance(60) })) }),
      ...(this.#chance(25) && {
        overrides: Object.fromEntries(this.#some([...attributes, 'version'], 4).map((name) => [name, targets()])),
      }),
      ...(this.#chance(15) && {
        prerequisites: this.#some(this.#flags, 2).map((flag) => ({
          flag,
          variations: sample(this.#random, variationNames, 5),
          enabled: this.#maybe(30, [true] as const),
        })),
      }),
    }
  }

  #segment(key: string): SegmentDefinition {
    const list = () => (this.#chance(60) ? this.#some(users, 3) : undefined)
    const condition = this.#chance(80) ? this.#condition(2) : undefined
    return { key, namespace: 'default', included: list(), excluded: list(), if: condition }
  }

  #condition(depth: number, isOfItem = false): Condition {
    const inner = () => this.#condition(depth - 1, isOfItem)
    const several = () => Array.from({ length: randomInteger(this.#random, 4) }, inner)
    const kinds: (() => Condition)[] = [() => this.window()]
    if (depth > 0) {
      const items = () => this.#condition(depth - 1, true)
      kinds.push(
        () => ({ all: several() }),
        () => ({ any: several() }),
        () => ({ not: inner() }),
        () => ({ some: this.#pick(attributes), if: items() }),
        () => ({ every: this.#pick(attributes), if: items() }),
      )
    }
    if (!isOfItem) {
      const bucketing = () => this.#bucketing(this.#pick(rolloutAlgorithms))
      kinds.push(() => ({ bucket: { ...bucketing(), salt: 'salt', below: this.#pick([0, 3_000, 7_000]) } }))
      if (this.#segments.length > 0) kinds.push(() => ({ segment: this.#pick(this.#segments) }))
      if (this.#flags.length > 0)
        kinds.push(() => ({ flag: this.#pick(this.#flags), variations: this.#some(variationNames, 4) }))
    }
    if (this.#chance(50)) return this.#pick(kinds)()
    const op = this.#pick(Object.keys(operands) as OwnOperator[])
    return this.comparison(op, this.#pick(isOfItem ? ['item', 'os'] : attributes))
  }

  #serve(): Serve {
    return this.#chance(55) ? { variation: this.#variation() } : { rollout: this.rollout() }
  }

  #bucketing(algorithm: Bucketing['algorithm']): Bucketing & { readonly bucketBy?: string } {
    const hasParts = ![undefined, 'flags', 'launchdarkly'].includes(algorithm)
    const special = algorithm?.startsWith('unleash') ? ['default', 'random'] : []
    return {
      algorithm,
      bucketBy: this.#maybe(40, [...attributes, ...special]),
      salt: this.#maybe(40, ['salt', 'sälz 😀']),
      buckets: hasParts ? this.#maybe(40, [3, 100, 1_000, 9_999]) : undefined,
    }
  }

  /** `precision` is 10 for weights with one decimal. */
  #weights(names: readonly string[], precision: number): Weight[] {
    const total = bucketsCount * precision
    const cuts = names
      .slice(1)
      .map(() => (this.#chance(15) ? this.#pick([0, total]) : randomInteger(this.#random, total)))
    const ends = [...cuts.sort((a, b) => a - b), total]
    return names.map((variation, i) => ({ variation, weight: ((ends[i] ?? 0) - (ends[i - 1] ?? 0)) / precision }))
  }

  #instants(): string[] {
    const distinct = new Set([this.time(), this.time(), this.time()])
    return [...distinct].sort((a, b) => a - b).map((ms) => new Date(ms).toISOString())
  }

  #variation(): string {
    return this.#chance(1) ? 'removed' : this.#pick(variationNames)
  }

  #chance(percentage: number): boolean {
    return randomInteger(this.#random, 100) < percentage
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[randomInteger(this.#random, items.length)] as Item
  }

  #maybe<Item>(percentage: number, items: readonly Item[]): Item | undefined {
    return this.#chance(percentage) ? this.#pick(items) : undefined
  }

  #some<Item>(items: readonly Item[], most: number): Item[] {
    return sample(this.#random, items, 1 + randomInteger(this.#random, most))
  }
}

/** Returns an enabled flag with these settings. It has the variations of the generator if it has a rollout. */
export function flagWith(key: string, settings: Partial<FlagDefinition>): FlagDefinition {
  const isSplit = settings.fallthrough !== undefined && 'rollout' in settings.fallthrough
  const own = isSplit ? variations : { on: true }
  return { key, namespace: 'default', type: 'json', enabled: true, variations: own, ...settings }
}

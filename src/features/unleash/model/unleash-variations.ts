import type { FlagType, Json } from '../../../evaluation/model/model.ts'
import type { UnleashFeature, UnleashVariant } from './unleash-document.ts'

/** Names of the two variations that every imported feature has. */
export const on = 'on'
export const off = 'off'

/**
 * The variations of a feature. Unleash returns whether the feature is enabled, and optionally a variant. Each
 * combination becomes one variation, with the result as its value:
 *
 * | Result in Unleash | Variation | Value without variants | Value with variants |
 * |---|---|---|---|
 * | disabled | `off` | `false` | `false` |
 * | enabled, no variant | `on` | `true` | `{name: "disabled", enabled: false, feature_enabled: true}` |
 * | enabled, variant v | `v` | | `{name: "v", payload, enabled: true, feature_enabled: true}` |
 *
 * The truth of the value equals `isEnabled`, and the value, unless false, equals `getVariant`. If a name is already
 * used by `on`, `off` or a variant with another payload, the variation is called `v#2`, `v#3` and so on. Its value
 * keeps the original name.
 */
export class UnleashVariations {
  readonly #values: Map<string, Json>
  readonly #names = new Map<string, string>()
  readonly type: FlagType

  constructor({ variants, strategies }: UnleashFeature) {
    const all = [...(strategies ?? []).flatMap((strategy) => strategy.variants ?? []), ...(variants ?? [])]
    this.type = all.length === 0 ? 'boolean' : 'json'
    const plain = all.length === 0 ? true : { name: 'disabled', enabled: false, feature_enabled: true }
    this.#values = new Map<string, Json>([
      [on, plain],
      [off, false],
    ])
    for (const variant of all) this.#add(variant)
  }

  /** Returns the variation for a variant. */
  resolveName(variant: UnleashVariant): string {
    return this.#names.get(JSON.stringify(toVariationValue(variant))) ?? on
  }

  /** Returns the variations whose variant has one of these names. */
  named(names: readonly string[]): string[] {
    return [...this.#values].flatMap(([variation, value]) => {
      const name = typeof value === 'object' && value !== null && !Array.isArray(value) ? value.name : 'disabled'
      return variation !== off && names.includes(String(name)) ? [variation] : []
    })
  }

  /** Returns all variations of the enabled feature. */
  enabled(): string[] {
    return [...this.#values.keys()].filter((variation) => variation !== off)
  }

  toJson(): { readonly [variation: string]: Json } {
    return Object.fromEntries(this.#values)
  }

  #add(variant: UnleashVariant): void {
    const result = toVariationValue(variant)
    const text = JSON.stringify(result)
    if (this.#names.has(text)) return
    let name = variant.name
    for (let next = 2; this.#values.has(name); next++) name = `${variant.name}#${next}`
    this.#names.set(text, name)
    this.#values.set(name, result)
  }
}

function toVariationValue({ name, payload }: UnleashVariant): { [property: string]: Json } {
  return { name, ...(payload ? { payload } : {}), enabled: true, feature_enabled: true }
}

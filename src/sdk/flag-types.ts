import type { Evaluation, Json } from '../evaluation/model/model.ts'

/** The type of a flag at compile time. `flags-mesh types` writes one for each flag. */
export interface FlagType {
  readonly value: unknown
  readonly variation: string
}

/** The flag types of a client that does not use generated ones. */
export type AnyFlags = Readonly<Record<string, { readonly value: Json; readonly variation: string }>>

/** Flags by key. Accepts interfaces and type aliases. */
export type FlagTypes<Flags> = { readonly [Key in keyof Flags]: FlagType }
export type KeyOf<Flags> = keyof Flags & string
export type ValueOf<Flags, Key extends keyof Flags> = Flags[Key] extends FlagType ? Flags[Key]['value'] : never
export type VariationOf<Flags, Key extends keyof Flags> = Flags[Key] extends FlagType ? Flags[Key]['variation'] : never

/** Widens `10` to `number`, because a fallback defines the type but not the value. */
type Widened<Value> = Value extends boolean
  ? boolean
  : Value extends number
    ? number
    : Value extends string
      ? string
      : Value

/** The value's type when a fallback is given. For an untyped flag, the fallback determines it. */
export type ValueWith<Value, Fallback> = Json extends Value ? Widened<Fallback> : Value

/** The result of an evaluation. In addition to evaluation errors, it can report that the client has no ruleset yet. */
export interface FlagEvaluation<Value = Json, Variation = string>
  extends Omit<Evaluation, 'value' | 'variation' | 'errorCode'> {
  /** undefined if there is neither a value nor a fallback. */
  readonly value: Value | undefined
  readonly variation: Variation | undefined
  readonly errorCode?: Evaluation['errorCode'] | 'PROVIDER_NOT_READY'
  /** Set if the variation comes from `overrides`. */
  readonly forced?: true
}

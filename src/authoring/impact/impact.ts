import type { EvaluationContext } from '../../evaluation/model/model.ts'

/** Who gets a different result after a change. */
export interface Impact {
  /** False if more users can be affected than `changes` says. The other properties give the reason. */
  readonly complete: boolean
  /** Production first, and losses before gains. */
  readonly changes: readonly ImpactChange[]
  readonly notes?: readonly ImpactNote[] | undefined
  /** Affected flags that are missing from `changes` in some environment, because the list is full. */
  readonly unlistedFlags?: number | undefined
  /** Flags that were not compared in every environment, because the budget ran out. */
  readonly uncheckedFlags?: number | undefined
}

export interface ImpactPlace {
  readonly namespace: string
  readonly key: string
  readonly environment: string
}

export interface ImpactChange extends ImpactPlace, AudienceChange {}

/** A part of an audience that gets another variation or value. Audiences can overlap. */
export interface AudienceChange {
  /** `everyone`, `everyone else` if there are exceptions, or a phrase such as `users where country is DE`. */
  readonly audience: string
  readonly except?: readonly Exception[] | undefined
  /** A context that gets this change. */
  readonly example: EvaluationContext
  /** When it does, if that depends on the time of the week. */
  readonly exampleAt?: string | undefined
  /** The variation, or null if applications use the default in their code. */
  readonly from: string | null
  readonly to: string | null
  /** A `gain` or `loss` is a change to or from the value `true`. */
  readonly effect: 'gain' | 'loss' | 'change'
  /** How the value differs, such as `limit: 10 → 20`. */
  readonly value?: string | undefined
  /** The part of the audience, from 0 to 1. */
  readonly share: number
  /** True if the share comes from a sample. */
  readonly approximate?: boolean | undefined
  /** What the whole audience gets afterward, such as `50% on`. Absent if all of it moves. */
  readonly result?: string | undefined
  /** When the difference begins, unless that is now. */
  readonly at?: string | undefined
  readonly until?: string | undefined
  /** True if the difference begins because a scheduled step no longer happens. */
  readonly canceled?: boolean | undefined
}

export interface Exception {
  readonly audience: string
  /** What these users get both before and after the change, if that is the same for all of them. */
  readonly keeps?: string | undefined
}

export interface ImpactNote extends ImpactPlace, Note {}

export interface Note {
  readonly code:
    | 'UNCHECKED' // The search could not cover some users, so the result is incomplete.
    | 'OFF' // Nobody is affected because the flag is off.
    | 'LATER_STEPS' // Percentages will change at times that are not known yet.
    | 'RESTART' // An experiment, guard or bandit starts counting again.
    | 'GUARDS' // A guard is removed or changed.
    | 'BROWSERS' // Browser keys start or stop receiving the flag.
  readonly message: string
}

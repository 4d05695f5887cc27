import { contexts } from '../../support/generators/names.ts'
import { placeOf, type Served } from '../state.ts'
import type { Transition } from '../transition.ts'
import type { World } from '../world.ts'

export type Context = (typeof contexts)[number]

/** The flags of an environment, as the node serves them. */
export interface Subject {
  readonly world: World
  readonly scope: { readonly namespace: string; readonly environment: string }
  readonly flags: readonly Served[]
  readonly pick: Transition['pick']
}

/** Yields a violation for the first flag and context for which a client has another value. */
export async function* compare(
  name: string,
  flags: readonly Served[],
  valueFor: (served: Served, context: Context) => unknown,
  asked: readonly Context[] = contexts,
): AsyncIterable<string> {
  for (const served of flags)
    for (const context of asked) {
      const [value, expected] = [await valueFor(served, context), served.evaluations[contexts.indexOf(context)]?.value]
      if (value !== expected)
        return yield `${name} disagrees with the node: ${value} instead of ${expected} for ${placeOf(served)} ${JSON.stringify([context, served.flag])}`
    }
}

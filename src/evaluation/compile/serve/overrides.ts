import type { Evaluation, EvaluationContext, Overrides } from '../../model/model.ts'
import { type Compilation, compilePart, type Evaluator } from '../compilation.ts'
import { compileAttribute, stringifySubject } from '../conditions/attribute.ts'
import type { HideId } from '../conditions/hidden-ids.ts'
import type { Trace } from '../explain/trace.ts'
import { type FlagDeps, serveVariation } from './serve.ts'

/** Returns the override for a context, or undefined. Throws EvaluationError like `Evaluator`. */
export type Override = (context: EvaluationContext, nowMs: number, trace: Trace | undefined) => Evaluation | undefined

interface Entry {
  readonly answer: Evaluator
  readonly variation: string
}

interface Entries {
  readonly of: ReadonlyMap<string, Entry>
  readonly hideId: HideId
}

/** In ascending priority. Other attributes have a lower priority and are sorted by name. */
const levelOrder = ['version', 'group', 'targetingKey']

/**
 * Compiles overrides to a list of levels, each a map from attribute value to variation. If a matching level serves the
 * off variation, it wins, because an operator turned the flag off for this group. Otherwise the last match wins. For a
 * list, each item is looked up.
 */
export function compileOverrides(
  overrides: Overrides,
  offVariation: string | undefined,
  at: string,
  flag: FlagDeps,
  compilation: Compilation,
): Override | undefined {
  const levels = Object.entries(overrides)
    .sort(([a], [b]) => levelOrder.indexOf(a) - levelOrder.indexOf(b) || (a < b ? -1 : 1))
    .map(([attribute, byValue]) => {
      const entries = Object.entries(byValue).map(([value, variation]): [string, Entry] => {
        const path = `.${attribute}[${JSON.stringify(value)}]`
        const answer = compilePart(compilation, at, () => {
          const evaluation = serveVariation(flag, variation, 'TARGETING_MATCH', undefined, path)
          return () => evaluation
        })
        return [value, { answer, variation }]
      })
      const byId: Entries = { of: new Map(entries), hideId: flag.hideId }
      return { attribute, at: `${at}.${attribute}`, read: compileAttribute(attribute), entries: byId }
    })
    .filter((level) => level.entries.of.size > 0)
  if (levels.length === 0) return undefined

  return (context, nowMs, trace) => {
    let chosen: Entry | undefined
    for (const level of levels) {
      const actual = level.read(context)
      const entry = Array.isArray(actual) ? strongest(level.entries, actual, offVariation) : look(level.entries, actual)
      const { attribute: subject } = level
      if (trace) trace.push({ kind: 'override', at: level.at, subject, actual, outcome: entry?.variation ?? null })
      if (!entry) continue
      chosen = entry
      if (entry.variation === offVariation) break
    }
    return chosen?.answer(context, nowMs, trace)
  }
}

function look({ of, hideId }: Entries, actual: unknown): Entry | undefined {
  const text = stringifySubject(actual)
  return text === undefined ? undefined : of.get(hideId ? hideId(text) : text)
}

function strongest(entries: Entries, items: readonly unknown[], offVariation: string | undefined): Entry | undefined {
  let chosen: Entry | undefined
  for (const item of items) {
    const entry = look(entries, item)
    if (!entry) continue
    chosen = entry
    if (entry.variation === offVariation) break
  }
  return chosen
}

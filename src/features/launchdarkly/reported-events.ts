import { isObject } from '../../base/is-object.ts'
import type { EvaluationContext, Json } from '../../evaluation/model/model.ts'
import { exposureEvent } from '../../evaluation/model/names.ts'
import { readEvent, type TrackedEvent } from '../../http/evaluation/tracked-events.ts'
import { contextOf } from './contexts.ts'

type ReportedEvent = Readonly<Record<string, unknown>>

/**
 * Returns the outcomes in a batch: `custom` events, and the exposures in `feature` events, which SDKs send for flags
 * with `trackEvents`. Ignores malformed ones. `variationsOf` returns the variations of a flag.
 */
export function outcomesIn(
  events: readonly ReportedEvent[],
  variationsOf: (key: string) => Readonly<Record<string, Json>>,
): TrackedEvent[] {
  const contexts = new BatchContexts(events)
  return events.flatMap((event, index) => {
    const { kind, key, metricValue, variation } = event
    const context = kind === 'custom' || kind === 'feature' ? contexts.of(event) : undefined
    if (!context) return []
    if (kind === 'custom') {
      const custom = { event: key, context }
      // SDKs also send texts and other amounts that no metric can use. The event counts without them.
      return readEvent({ ...custom, value: metricValue ?? undefined }, index) ?? readEvent(custom, index) ?? []
    }
    const served = Object.keys(variationsOf(String(key)))[Number(variation ?? -1)]
    if (served === undefined) return []
    return readEvent({ event: exposureEvent, context, exposure: { flag: key, variation: served } }, index) ?? []
  })
}

/**
 * The contexts of a batch. SDKs released before spring 2025 send only the keys of a context in most events, and newer
 * ones omit the attributes of anonymous users. The attributes are then in an earlier event of the kind `index` or
 * `identify`.
 */
class BatchContexts {
  readonly #known = new Map<string, EvaluationContext>()

  constructor(events: readonly ReportedEvent[]) {
    for (const event of events) {
      const context = event.kind === 'index' || event.kind === 'identify' ? sentContext(event) : undefined
      if (context) this.#known.set(nameOf(context), context)
    }
  }

  /** Returns undefined for an event without a context. */
  of(event: ReportedEvent): EvaluationContext | undefined {
    const own = sentContext(event)
    const known = own && this.#known.get(nameOf(own))
    if (!known) return own
    const kinds = Object.entries(own).map(([name, value]) => {
      const before = known[name]
      return [name, isObject(before) && isObject(value) ? { ...before, ...value } : value]
    })
    return { ...known, ...Object.fromEntries(kinds) }
  }
}

function sentContext({ context, user, contextKeys, userKey }: ReportedEvent): EvaluationContext | undefined {
  const sent = context ?? user
  if (isObject(sent)) return contextOf(sent)
  const keys = isObject(contextKeys) ? contextKeys : { user: userKey }
  const kinds = Object.entries(keys).filter(([, key]) => typeof key === 'string')
  if (kinds.length === 0) return undefined
  return Object.fromEntries(kinds.map(([kind, key]) => (kind === 'user' ? ['targetingKey', key] : [kind, { key }])))
}

/** Identifies a context by its keys. */
function nameOf({ targetingKey, ...others }: EvaluationContext): string {
  const kinds = Object.entries(others).flatMap(([kind, value]) => (isObject(value) ? [[kind, value.key]] : []))
  return JSON.stringify([targetingKey, ...kinds.filter(([, key]) => key !== undefined).sort()])
}

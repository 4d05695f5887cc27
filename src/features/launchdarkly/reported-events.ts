import { isObject } from '../../base/is-object.ts'
import type { EvaluationContext, Json } from '../../evaluation/model/model.ts'
import { exposureEvent } from '../../evaluation/model/names.ts'
import { readEvent, type SentOutcome } from '../../http/evaluation/tracked-events.ts'
import { convertContext } from './contexts.ts'

type ReportedEvent = Readonly<Record<string, unknown>>

/**
 * Returns the outcomes in a batch: `custom` events, and the exposures in `feature` events, which SDKs send for rollouts
 * with `trackEvents`. An unsummarized batch has all evaluations, and marks those. Ignores malformed events.
 * `findVariations` returns the variations of a flag.
 */
export function extractOutcomes(
  events: readonly ReportedEvent[],
  findVariations: (key: string) => Readonly<Record<string, Json>>,
  isUnsummarized: boolean,
): SentOutcome[] {
  const contexts = new BatchContexts(events)
  return events.flatMap((event, index) => {
    const { kind, key, metricValue, variation, trackEvents } = event
    const found = kind === 'custom' || kind === 'feature' ? contexts.of(event) : undefined
    if (!found) return []
    const { context, isPartial } = found
    if (kind === 'custom') {
      const custom = { event: key, context }
      // SDKs also send texts and other amounts that no metric can use. The event counts without them.
      const outcome = readEvent({ ...custom, value: metricValue ?? undefined }, index) ?? readEvent(custom, index)
      return outcome ? { ...outcome, isPartial } : []
    }
    const served = Object.keys(findVariations(String(key)))[Number(variation ?? -1)]
    if (served === undefined) return []
    const outcome = readEvent({ event: exposureEvent, context, exposure: { flag: key, variation: served } }, index)
    // Without the attributes, only the mark shows that a rollout has decided.
    return outcome ? { ...outcome, isPartial: isPartial && (!isUnsummarized || trackEvents === true) } : []
  })
}

interface SentContext {
  readonly context: EvaluationContext
  /** True if the SDK has omitted attributes. */
  readonly isPartial: boolean
}

/**
 * The contexts of a batch. SDKs released before spring 2025 send only the keys of a context in most events, and newer
 * ones omit the attributes of anonymous users. The attributes are then in an earlier event of the kind `index` or
 * `identify`, which can be in an earlier batch. Private attributes are in no event.
 */
class BatchContexts {
  readonly #known = new Map<string, SentContext>()

  constructor(events: readonly ReportedEvent[]) {
    for (const event of events) {
      const sent = event.kind === 'index' || event.kind === 'identify' ? sentContext(event) : undefined
      if (sent) this.#known.set(identifyContext(sent.context), sent)
    }
  }

  /** Returns undefined for an event without a context. */
  of(event: ReportedEvent): SentContext | undefined {
    const own = sentContext(event)
    const known = own && this.#known.get(identifyContext(own.context))
    if (!known) return own
    const kinds = Object.entries(own.context).map(([name, value]) => {
      const before = known.context[name]
      return [name, isObject(before) && isObject(value) ? { ...before, ...value } : value]
    })
    return { context: { ...known.context, ...Object.fromEntries(kinds) }, isPartial: own.isPartial && known.isPartial }
  }
}

function sentContext({ context, user, contextKeys, userKey }: ReportedEvent): SentContext | undefined {
  const sent = context ?? user
  if (isObject(sent)) {
    const kinds = sent.kind === 'multi' ? Object.values(sent).filter(isObject) : [sent]
    return { context: convertContext(sent), isPartial: kinds.some(isRedacted) }
  }
  const keys = isObject(contextKeys) ? contextKeys : { user: userKey }
  const kinds = Object.entries(keys).filter(([, key]) => typeof key === 'string')
  if (kinds.length === 0) return undefined
  const named = kinds.map(([kind, key]) => (kind === 'user' ? ['targetingKey', key] : [kind, { key }]))
  return { context: Object.fromEntries(named), isPartial: true }
}

/** Older SDKs list the omitted attributes in `privateAttrs`. */
function isRedacted({ _meta, privateAttrs }: ReportedEvent): boolean {
  const names = isObject(_meta) ? _meta.redactedAttributes : privateAttrs
  return Array.isArray(names) && names.length > 0
}

/** Identifies a context by its keys. */
function identifyContext({ targetingKey, ...others }: EvaluationContext): string {
  const kinds = Object.entries(others).flatMap(([kind, value]) => (isObject(value) ? [[kind, value.key]] : []))
  return JSON.stringify([targetingKey, ...kinds.filter(([, key]) => key !== undefined).sort()])
}

import type { Update } from '../../http/compat/follow-state.ts'
import { shareFrames } from '../../http/compat/share-frames.ts'
import { frameText } from '../../http/stream/sse.ts'
import type { Translation } from '../../translation/translation.ts'
import { type ServerFlag, withVersion } from './launchdarkly-format.ts'
import { type Change, getTranslationVersion, orderChanges } from './server-events.ts'

/** An event of the newer protocol (FDv2), with its data as JSON. */
export type TransferEvent = readonly [name: string, json: string]

/** Returns the events for an SDK at state `basis`: either "up to date", or all flags and segments. */
export function* transferEvents(all: Translation<ServerFlag>, basis: string | undefined): Generator<TransferEvent> {
  const items = { updated: all.items, removed: new Map() }
  const segments = { updated: all.segments, removed: new Map() }
  if (basis === all.state) yield createIntentEvent(getTranslationVersion(all), 'none')
  else
    yield* changeEvents(
      all,
      createIntentEvent(getTranslationVersion(all), 'xfer-full'),
      orderChanges({ items, segments }),
    )
}

function* changeEvents(
  all: Translation<ServerFlag>,
  first: TransferEvent,
  changes: Iterable<Change>,
): Generator<TransferEvent> {
  const version = getTranslationVersion(all)
  yield first
  for (const { kind, key, text } of changes) {
    const head = `{"version":${version},"kind":"${kind}","key":${JSON.stringify(key)}`
    if (text === undefined) yield ['delete-object', `${head}}`]
    else yield ['put-object', `${head},"object":${withVersion(text, version)}}`]
  }
  yield createTransferredEvent(all.state, version)
}

const reasons = { none: 'up-to-date', 'xfer-full': 'payload-missing', 'xfer-changes': 'stale' }

/** Returns the first event, which announces the others. */
export function createIntentEvent(target: number, intentCode: keyof typeof reasons): TransferEvent {
  const payload = { id: 'flags', target, intentCode, reason: reasons[intentCode] }
  return ['server-intent', JSON.stringify({ payloads: [payload] })]
}

/** Returns the last event. The SDK then has this state. */
export function createTransferredEvent(state: string, version: number): TransferEvent {
  return ['payload-transferred', JSON.stringify({ state, version })]
}

/** Returns the response to a poll in parts. */
export function* transferParts(events: Iterable<TransferEvent>): Generator<string> {
  let separator = '{"events":['
  for (const [name, json] of events) {
    yield `${separator}{"event":"${name}","data":${json}}`
    separator = ','
  }
  yield ']}'
}

export function encodeFrames(events: Iterable<TransferEvent>, id: string): Buffer {
  return Buffer.from([...formatEvents(events, id)].join(''))
}

function* formatEvents(events: Iterable<TransferEvent>, id: string): Generator<string> {
  for (const [name, json] of events) yield frameText(name, id, json)
}

/** Returns the events for a stream that has last received the state `sent`: each change, or all flags. */
const frameSince = shareFrames<ServerFlag>({
  all: (all) => formatEvents(transferEvents(all, undefined), all.state),
  changed: (all, changes) =>
    formatEvents(
      changeEvents(all, createIntentEvent(getTranslationVersion(all), 'xfer-changes'), orderChanges(changes)),
      all.state,
    ),
})

/** Precedes the state of an SDK that has its flags from another connection. */
const elsewhere = 'elsewhere '

/**
 * Returns a stream's next events. `basis` is the state that the SDK connected with. Its flags then come from another
 * connection, possibly to a node with higher versions, so it could ignore incremental updates. The first change
 * therefore replaces everything.
 */
export async function transferUpdate(
  all: Translation<ServerFlag>,
  sent: string,
  basis: string | undefined,
): Promise<Update> {
  const unchanged = elsewhere + all.state
  if (sent === unchanged) return { state: unchanged, frame: null }
  if (sent === '' && basis === all.state)
    return { state: unchanged, frame: encodeFrames(transferEvents(all, basis), all.state) }
  return { state: all.state, frame: await frameSince(all, sent) }
}

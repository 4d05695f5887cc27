import type { Update } from '../../http/compat/follow-state.ts'
import { sharedFrames } from '../../http/compat/shared-frames.ts'
import type { Translation } from '../../http/compat/translation-cache.ts'
import { jsonFrame } from '../../http/stream/sse.ts'
import { type ServerFlag, versioned } from './launchdarkly-format.ts'
import { type Change, changesSince, versionOf } from './server-events.ts'

/** An event of the newer protocol (FDv2), with its data as JSON. */
export type TransferEvent = readonly [name: string, json: string]

/** Returns the events for an SDK with the state `basis`: that nothing is new, or all flags and segments. */
export function* transferEvents(all: Translation<ServerFlag>, basis: string | undefined): Generator<TransferEvent> {
  if (basis === all.state) yield intentOf(versionOf(all), 'none')
  else yield* changeEvents(all, intentOf(versionOf(all), 'xfer-full'), changesSince(new Map(), all.items))
}

function* changeEvents(
  all: Translation<ServerFlag>,
  first: TransferEvent,
  changes: readonly Change[],
): Generator<TransferEvent> {
  const version = versionOf(all)
  yield first
  for (const { kind, key, text } of changes) {
    const head = `{"version":${version},"kind":"${kind}","key":${JSON.stringify(key)}`
    if (text === undefined) yield ['delete-object', `${head}}`]
    else yield ['put-object', `${head},"object":${versioned(text, version)}}`]
  }
  yield transferred(all.state, version)
}

const reasons = { none: 'up-to-date', 'xfer-full': 'payload-missing', 'xfer-changes': 'stale' }

/** Returns the first event, which announces the others. */
export function intentOf(target: number, intentCode: keyof typeof reasons): TransferEvent {
  const payload = { id: 'flags', target, intentCode, reason: reasons[intentCode] }
  return ['server-intent', JSON.stringify({ payloads: [payload] })]
}

/** Returns the last event. The SDK then has this state. */
export function transferred(state: string, version: number): TransferEvent {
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

export function framesOf(events: Iterable<TransferEvent>, id: string): Buffer {
  return Buffer.concat([...events].map(([name, json]) => jsonFrame(name, id, json)))
}

/** Returns the events for a stream that has last received the state `sent`: each change, or all flags. */
const frameSince = sharedFrames<ServerFlag>((all, sent) => {
  if (sent === all.state) return null
  const before = all.earlier.find(({ state }) => state === sent)
  if (!before) return framesOf(transferEvents(all, undefined), all.state)
  const changes = changesSince(before.items, all.items)
  return changes.length === 0
    ? null
    : framesOf(changeEvents(all, intentOf(versionOf(all), 'xfer-changes'), changes), all.state)
})

/** Precedes the state of an SDK that has its flags from another connection. */
const elsewhere = 'elsewhere '

/**
 * Returns the next events of a stream. `basis` is the state in which the SDK has connected. It then has flags from
 * another connection, possibly of a node with higher versions. It would ignore single changes, so the first change
 * replaces everything.
 */
export function transferUpdate(all: Translation<ServerFlag>, sent: string, basis: string | undefined): Update {
  const unchanged = elsewhere + all.state
  if (sent === unchanged) return { state: unchanged, frame: null }
  if (sent === '' && basis === all.state)
    return { state: unchanged, frame: framesOf(transferEvents(all, basis), all.state) }
  return { state: all.state, frame: frameSince(all, sent) }
}

import { EventParser } from '../../base/event-stream.ts'
import { isHidden } from '../../base/hidden-tab.ts'
import { send } from './client.ts'

/**
 * Milliseconds without a byte until the connection counts as lost, as after a power cut. The node sends a comment every
 * 15 seconds.
 */
const silentMsMax = 40_000

export interface StreamOptions {
  readonly namespace: string
  /** That of the last event, or ''. */
  readonly position: string
  readonly signal: AbortSignal
  readonly onOpen: () => void
  /** Receives the data of each event `flags`. The next one waits for it. */
  readonly onFlags: (data: string) => Promise<void>
}

/**
 * Reads the flags of a namespace until their stream ends, or the user hides the tab. Uses `fetch`, because EventSource
 * cannot send the header with the API key.
 */
export async function readStream({ namespace, position, signal, onOpen, onFlags }: StreamOptions): Promise<void> {
  const response = await send('/flag-stream', { query: { namespace }, headers: { 'last-event-id': position }, signal })
  onOpen()
  const parser = new EventParser()
  const reader = (response.body as ReadableStream<BufferSource>).pipeThrough(new TextDecoderStream()).getReader()
  let silence: ReturnType<typeof setTimeout> | undefined
  const read = () => {
    clearTimeout(silence)
    silence = setTimeout(() => void reader.cancel(), silentMsMax)
    return reader.read()
  }
  try {
    for (let part = await read(); !part.done; part = await read()) {
      for (const { event, data = '' } of parser.feed(part.value)) if (event === 'flags') await onFlags(data)
      // At the latest with the next comment of the node.
      if (isHidden()) void reader.cancel()
    }
  } catch {
    // The connection is lost. The caller reconnects.
  } finally {
    clearTimeout(silence)
  }
}

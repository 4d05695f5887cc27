import type { Writable } from 'node:stream'

/** The largest record of TLS. */
export const sliceBytes = 16 * 1024

/** A response, or the stream that relays it to a worker. */
type Sink = Writable & { readonly socket?: Writable | null }

/**
 * Writes a shared frame and the bytes of this stream, which `text` has in Latin-1. Calls `onFlushed` when each of them
 * has left. Without the cork, a response postpones its system call to the next tick, where the time does not count
 * towards the turn of the caller.
 */
export function writeFrame(sink: Sink, frame: Buffer, text: string, onFlushed: () => void): void {
  const { socket } = sink
  socket?.cork()
  if (frame.length > 0) sink.write(frame, onFlushed)
  if (text !== '') sink.write(text, 'latin1', onFlushed)
  socket?.uncork()
}

/** True for a connection that copies what it sends. */
export function isEncrypted({ socket }: Sink): boolean {
  return Boolean(socket && 'encrypted' in socket)
}

/**
 * Writes a frame and then a text, each slice after the previous one has left. TLS then holds one slice per stream, and
 * all streams share the frame. Calls `onSlice` after each slice with the bytes that remain, and with 0 at the end.
 */
export function writeInSlices(sink: Writable, frame: Buffer, text: string, onSlice: (bytesLeft: number) => void): void {
  const writeFrom = (start: number) => {
    const end = start + sliceBytes
    const isLast = end >= frame.length
    const slice = frame.subarray(start, end)
    sink.write(isLast ? Buffer.concat([slice, Buffer.from(text, 'latin1')]) : slice, (error) => {
      if (error || sink.writableEnded || sink.destroyed) return
      if (!isLast) writeFrom(end)
      onSlice(isLast ? 0 : frame.length - end)
    })
  }
  writeFrom(0)
}

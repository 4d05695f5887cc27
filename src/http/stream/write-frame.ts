import type { Writable } from 'node:stream'

/** The maximum size of a TLS record. */
export const sliceBytes = 16 * 1024

/** A response, or the stream that relays it to a worker. */
type Sink = Writable & { readonly socket?: Writable | null }

/**
 * Writes a shared frame and this stream's own bytes, which `text` holds as Latin-1. Calls `onFlushed` as each is
 * flushed. Without corking, the response would defer its system call to the next tick, where it would not count toward
 * the caller's time slice.
 */
export function writeFrame(sink: Sink, frame: Buffer, text: string, onFlushed: () => void): void {
  const { socket } = sink
  socket?.cork()
  if (frame.length > 0) sink.write(frame, onFlushed)
  if (text !== '') sink.write(text, 'latin1', onFlushed)
  socket?.uncork()
}

/** True for a TLS connection, which copies everything that it sends. */
export function isEncrypted({ socket }: Sink): boolean {
  return Boolean(socket && 'encrypted' in socket)
}

/**
 * Writes a frame and then a string in slices, waiting for each to flush. That way TLS only buffers one slice per
 * stream, and all streams share the frame. Calls `onSlice` after each slice with the bytes remaining, which is 0 at the
 * end.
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

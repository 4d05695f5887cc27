import type { Writable } from 'node:stream'

/** The largest record of TLS. */
export const sliceBytes = 16 * 1024

/** True for a connection that copies what it sends. */
export function isEncrypted({ socket }: Writable & { readonly socket?: object | null }): boolean {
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
    sink.write(isLast ? Buffer.concat([slice, Buffer.from(text)]) : slice, (error) => {
      if (error || sink.writableEnded || sink.destroyed) return
      if (!isLast) writeFrom(end)
      onSlice(isLast ? 0 : frame.length - end)
    })
  }
  writeFrom(0)
}

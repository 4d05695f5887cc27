import { writeSync } from 'node:fs'
import { Socket } from 'node:net'
import type { Writable } from 'node:stream'
import { ServerResponse } from '../../base/node-http.ts'

/** Maximum bytes to copy for each stream. Streams share the memory of larger data until their clients read it. */
const copiedBytesMax = 4_096
/** Has room for the size of a chunk and its line ends. */
const chunk = Buffer.alloc(copiedBytesMax + 16)

/** A connection with its file descriptor, which is undocumented. It is negative on Windows. */
type Connection = Socket & { readonly encrypted?: true; readonly _handle?: { readonly fd?: number } | null }

/**
 * Writes shared data and a text of this response in ASCII to a response that has begun. Calls `onFlushed` when data
 * that had to wait has left.
 *
 * Small chunks go directly to the operating system. With thousands of connections, `response.write` takes twice as
 * long, because the objects that it uses are not in the processor's cache.
 */
export function writeChunk(sink: Writable, data: Buffer, text: string, onFlushed: () => void): void {
  const socket = data.length + text.length <= copiedBytesMax ? idleConnectionOf(sink) : undefined
  const fd = socket?._handle?.fd ?? -1
  if (!socket || fd < 0) {
    if (data.length > 0) sink.write(data, onFlushed)
    if (text !== '') sink.write(text, onFlushed)
    return
  }
  let bytes = chunk.write(`${(data.length + text.length).toString(16)}\r\n`, 'latin1')
  chunk.set(data, bytes)
  bytes += data.length
  bytes += chunk.write(`${text}\r\n`, bytes, 'latin1')
  const written = tryWrite(fd, bytes)
  if (written < bytes) socket.write(Buffer.from(chunk.subarray(written, bytes)), onFlushed)
}

/** Returns the connection of a response in chunks and without TLS, if no earlier data waits. */
function idleConnectionOf(sink: Writable): Connection | undefined {
  if (!(sink instanceof ServerResponse && sink.chunkedEncoding) || sink.writableLength > 0) return undefined
  const socket: Connection | null = sink.socket
  // Requests without a network have another kind of stream.
  return socket instanceof Socket && !socket.encrypted ? socket : undefined
}

/** Returns 0 if the connection is full or broken. The socket then waits, or reports the error. */
function tryWrite(fd: number, bytes: number): number {
  try {
    return writeSync(fd, chunk, 0, bytes)
  } catch {
    return 0
  }
}

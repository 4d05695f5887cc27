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
 * Small chunks go directly to the operating system, in one piece. With thousands of connections, this is faster than
 * `response.write`, whose many objects are not in the processor's cache.
 */
export function writeChunk(sink: Writable, data: Buffer, text: string, onFlushed: () => void): void {
  const socket = data.length + text.length <= copiedBytesMax ? idleConnectionOf(sink) : undefined
  if (!socket) {
    if (data.length > 0) sink.write(data, onFlushed)
    if (text !== '') sink.write(text, onFlushed)
    return
  }
  let bytes = chunk.write(`${(data.length + text.length).toString(16)}\r\n`, 'latin1')
  chunk.set(data, bytes)
  bytes += data.length
  bytes += chunk.write(`${text}\r\n`, bytes, 'latin1')
  const written = tryWrite(socket, bytes)
  if (written < bytes) socket.write(Buffer.from(chunk.subarray(written, bytes)), onFlushed)
}

/** Returns the connection of a response in chunks, if no earlier data waits. */
function idleConnectionOf(sink: Writable): Connection | undefined {
  if (!(sink instanceof ServerResponse && sink.chunkedEncoding) || sink.writableLength > 0) return undefined
  const socket: Connection | null = sink.socket
  // Requests without a network have another kind of stream.
  return socket instanceof Socket ? socket : undefined
}

/** Returns 0 if the connection is encrypted, full or broken. The socket then sends the chunk, or reports the error. */
function tryWrite(socket: Connection, bytes: number): number {
  const fd = socket._handle?.fd ?? -1
  if (fd < 0 || socket.encrypted) return 0
  try {
    return writeSync(fd, chunk, 0, bytes)
  } catch {
    return 0
  }
}

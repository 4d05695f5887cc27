import { Socket } from 'node:net'

/** All connections of a thread read into this buffer. It has the size that Node.js reads at a time. */
const shared = Buffer.allocUnsafeSlow(64 * 1024)

/** Where a socket keeps its option `onread`, which servers do not offer. */
const [bufferOption, callbackOption] = ['kBuffer', 'kBufferCb'].map((name) =>
  Object.getOwnPropertySymbols(new Socket()).find(({ description }) => description === name),
)

/** A connection with its handle, which is undocumented. */
type Connection = Socket & {
  readonly encrypted?: true
  readonly _handle?: { useUserBuffer?(buffer: Buffer): void } | null
}

/**
 * Listens to the data of a connection. The bytes are valid only during the call, because connections without TLS share
 * one buffer. Node.js would allocate memory for each packet, and new memory is slow when thousands arrive together.
 */
export function onInput(socket: Connection, listener: (bytes: Buffer) => void): void {
  socket.on('data', listener)
  if (!bufferOption || !callbackOption || socket.encrypted || !socket._handle?.useUserBuffer) return
  function onRead(length: number): boolean {
    const bytes = shared.subarray(0, length)
    // The stream keeps the data of a paused connection.
    if (!socket.readableFlowing || socket.readableLength > 0) return socket.push(Buffer.from(bytes))
    listener(bytes)
    return true
  }
  Object.assign(socket, { [bufferOption]: shared, [callbackOption]: onRead })
  socket._handle.useUserBuffer(shared)
}

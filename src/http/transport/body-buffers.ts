/*
 * Buffers for large responses. New memory for each response takes longer than filling it, so a sent response leaves its
 * buffer to the next one. The garbage collector takes buffers that are not returned.
 */

const lent = new WeakSet<ArrayBufferLike>()
const smallBytes = 2_048
let spare: ArrayBufferLike | undefined

/** Returns an uninitialized buffer. */
export function borrowBuffer(length: number): Buffer {
  // Node.js has a pool for small buffers. They would only displace the spare one.
  if (length < smallBytes) return Buffer.allocUnsafe(length)
  // A slow reader must not keep much more memory than its response has.
  const fits = spare !== undefined && spare.byteLength >= length && spare.byteLength <= 2 * length
  const memory = spare && fits ? spare : Buffer.allocUnsafeSlow(Math.ceil(1.25 * length)).buffer
  if (fits) spare = undefined
  else lent.add(memory)
  return Buffer.from(memory, 0, length)
}

/** True for a large result of `borrowBuffer`, which belongs to one response. */
export function isBorrowed({ buffer }: Buffer): boolean {
  return lent.has(buffer)
}

/** Releases a borrowed buffer for the next response. Ignores other buffers. */
export function returnBuffer(bytes: Buffer): void {
  if (isBorrowed(bytes)) spare = bytes.buffer
}

/** Decodes a borrowed buffer and releases it. */
export function takeText(bytes: Buffer, encoding: 'utf8' | 'latin1' = 'utf8'): string {
  returnBuffer(bytes)
  return bytes.toString(encoding)
}

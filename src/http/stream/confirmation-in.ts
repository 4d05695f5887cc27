const requestStart = Buffer.from('POST /stream')
const [bodyStart, bodyEnd] = ['\r\n\r\n{"confirm":"', '"}']
/** More than the longest body that answers a question. */
const endBytes = 64

/**
 * Returns the text that a request to `POST /stream` confirms, without reading its headers. Returns undefined for other
 * requests, and for bodies in another form than that of the event. The text needs no API key to count, because only the
 * client of the stream knows it.
 */
export function confirmationIn(request: Buffer): string | undefined {
  for (let i = 0; i < requestStart.length; i++) if (request[i] !== requestStart[i]) return undefined
  const end = request.toString('latin1', request.length - endBytes)
  const bodyAt = end.indexOf(bodyStart)
  return bodyAt >= 0 && end.endsWith(bodyEnd) ? end.slice(bodyAt + bodyStart.length, -bodyEnd.length) : undefined
}

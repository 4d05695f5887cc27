const requestStart = Buffer.from('POST /stream')
const requestEnd = /\r\n\r\n\{"confirm":"([\d.:]+)"\}$/
/** More than the longest body that answers a question. */
const endBytes = 64

/**
 * Returns the text that a request to `POST /stream` confirms, without reading its headers. Returns undefined for other
 * requests, and for bodies in another form than that of the event. The text needs no API key to count, because only the
 * client of the stream knows it.
 */
export function confirmationIn(request: Buffer): string | undefined {
  for (let i = 0; i < requestStart.length; i++) if (request[i] !== requestStart[i]) return undefined
  return requestEnd.exec(request.toString('latin1', request.length - endBytes))?.[1]
}

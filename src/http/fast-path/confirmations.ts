import { isObject } from '../../base/is-object.ts'
import type { PageHeaders } from '../server/allow-browsers.ts'
import type { ConnectedClients } from '../stream/clients.ts'
import type { Shortcut } from './shortcuts.ts'

/*
 * The fast path of `POST /stream`. Thousands of clients confirm a change together, and checking and answering their
 * requests takes longer than counting the confirmations. So a node counts first, and processes the requests afterwards.
 */

export interface ConfirmationParts {
  readonly clients: Pick<ConnectedClients, 'answer'>
  readonly headersForPages: PageHeaders
}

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

/** Returns a function that counts the confirmation in the bytes of a request. It returns true for a new one. */
export function noticeConfirmations(clients: ConfirmationParts['clients']): (request: Buffer) => boolean {
  return (request) => {
    const confirmed = confirmationIn(request)
    return confirmed !== undefined && clients.answer(confirmed)
  }
}

/** Answers `POST /stream`. */
export function usualConfirmation({ clients, headersForPages }: ConfirmationParts): Shortcut {
  return ({ headers, body }) => {
    if (!isObject(body) || typeof body.confirm !== 'string' || Object.keys(body).length > 1) return undefined
    clients.answer(body.confirm)
    return { json: '{}', headers: headersForPages(headers.origin) }
  }
}

import { isObject } from '../../base/is-object.ts'
import type { PageHeaders } from '../server/allow-browsers.ts'
import type { ConnectedClients } from '../stream/clients.ts'
import { type FastHandler, hasOnlyScope } from './fast-router.ts'

/*
 * The fast path of `POST /stream`. Thousands of clients confirm a change together, and checking and answering their
 * requests takes longer than counting the confirmations. So a node counts first, and processes the requests afterwards.
 */

export interface ConfirmationDeps {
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
  if (bodyAt < 0 || !end.endsWith(bodyEnd)) return undefined
  const text = end.slice(bodyAt + bodyStart.length, -bodyEnd.length)
  return /^\d+:\d+$/.test(text) ? text : undefined
}

/**
 * Returns a function that counts the confirmation in the bytes of a request. For a new one, it returns the request with
 * zeros instead of its text. Clients with equal headers share this copy, which saves the memory for thousands of them.
 */
export function noticeConfirmations(clients: ConfirmationDeps['clients']): (request: Buffer) => Buffer | undefined {
  let copy = Buffer.alloc(0)
  let copyTextAt = 0
  return (request) => {
    const confirmed = confirmationIn(request)
    if (confirmed === undefined || !clients.answer(confirmed)) return undefined
    const textEnd = request.length - bodyEnd.length
    const textAt = textEnd - confirmed.length
    if (request.length !== copy.length || request.compare(copy, 0, copyTextAt, 0, textAt) !== 0) {
      copy = Buffer.from(request).fill('0', textAt, textEnd)
      copyTextAt = textAt
    }
    return copy
  }
}

/** Answers `POST /stream`. */
export function usualConfirmation({ clients, headersForPages }: ConfirmationDeps): FastHandler {
  return ({ headers, query, body }) => {
    if (!hasOnlyScope(query)) return undefined
    if (!isObject(body) || typeof body.confirm !== 'string' || Object.keys(body).length > 1) return undefined
    clients.answer(body.confirm)
    return { json: '{}', headers: { ...headersForPages(headers.origin) } }
  }
}

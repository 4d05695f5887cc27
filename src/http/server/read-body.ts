import type { IncomingMessage, ServerResponse } from 'node:http'
import type { FastifyRequest, preParsingHookHandler } from 'fastify'
import { FlagsError } from '../../base/errors.ts'
import { onClose } from '../transport/on-close.ts'
import type { SharedQuota } from '../transport/shared-quota.ts'
import type { App } from '../types.ts'

declare module 'fastify' {
  interface FastifyRequest {
    /** The response of Node.js to a request that can have a body. The body stays in memory until this closes. */
    answer: ServerResponse | null
  }
}

const endedEarly = 'The connection ended before the end of the body.'

/** Methods whose bodies are read. */
const withBody = new Set(['POST', 'PUT', 'PATCH', 'DELETE', 'REPORT'])

/** Sets `request.answer` on routes that are registered later. */
export function noteResponses(app: App): void {
  app.decorateRequest('answer', null)
  app.addHook('onRoute', (route) => {
    if (![route.method].flat().some((method) => withBody.has(method))) return
    const note: preParsingHookHandler = (request, reply, _payload, done) => {
      request.answer = reply.raw
      done()
    }
    route.preParsing = [note, ...[route.preParsing ?? []].flat()]
  })
}

/** Counts a request body against the memory budget while it is held. */
export interface BodyAccount {
  /**
   * Adds the size of a chunk. Throws the error for the client if the total is too large. The rest of the body is then
   * dropped.
   */
  add(chunk: Buffer): void
  /** Called after the response was sent or the client has disconnected. */
  close(): void
}

/** Returns the body if all of it has arrived and it is not empty. */
export function readCompleteBody(request: IncomingMessage): Buffer | null {
  const { readableLength } = request
  // Without a length, Node.js 26 returns only the first chunk.
  return readableLength === Number(request.headers['content-length']) ? request.read(readableLength) : null
}

export type BodyCallback = (error: Error | null, body?: Buffer) => void

/**
 * Reads the whole body of a request. Nearly all bodies arrive in their first chunk and are released after parsing, so
 * they need no account. For any other body, `open` creates an account with the first chunk, which closes when the
 * request is answered.
 *
 * Returns a function that stops reading, with the error for the client. Errors: TOO_LARGE beyond the limit of the
 * route, MALFORMED if the length differs from `Content-Length`, and those of the account.
 */
export function readBody(
  { headers, answer, routeOptions: { bodyLimit } }: FastifyRequest,
  payload: IncomingMessage,
  open: () => BodyAccount,
  done: BodyCallback,
): (reason: FlagsError) => void {
  const announced = headers['content-length'] === undefined ? undefined : Number(headers['content-length'])
  const chunks: Buffer[] = []
  let received: number = 0
  let account: BodyAccount | undefined
  const excess = (bytes: number) => (bodyLimit !== undefined && bytes > bodyLimit ? tooLarge(bodyLimit) : null)

  function end(error: Error | null): void {
    payload.off('data', onData).off('end', onEnd).off('error', onError)
    // Further data is read and dropped until the connection closes, as in the content type parsers of Fastify.
    if (error !== null) done(error)
    else done(null, Buffer.concat(chunks, received))
  }

  function onData(chunk: Buffer): void {
    received += chunk.length
    try {
      const rejection = excess(received)
      if (rejection) throw rejection
      if (received !== announced || account !== undefined) {
        if (account === undefined) {
          account = open()
          if (answer) onClose(answer, () => account?.close())
        }
        account.add(chunk)
      }
    } catch (error) {
      end(error as Error)
      return
    }
    chunks.push(chunk)
  }

  function onError({ code }: NodeJS.ErrnoException): void {
    const what = code?.startsWith('Z_') ? 'The body is not gzip.' : endedEarly
    end(new FlagsError('MALFORMED', what))
  }

  function onEnd(): void {
    const isWhole = announced === undefined || announced === received
    end(
      isWhole
        ? null
        : new FlagsError('MALFORMED', 'The length of the body differs from Content-Length. Send it again.'),
    )
  }

  const rejection = announced === undefined ? null : excess(announced)
  // If the request had to wait, its body has already arrived.
  const whole = rejection || !announced ? null : readCompleteBody(payload)
  if (rejection) end(rejection)
  else if (whole) done(null, whole)
  // No body was announced, and the stream emits no more events.
  else if (payload.readableEnded) onEnd()
  else payload.on('data', onData).on('end', onEnd).on('error', onError).resume()
  return end
}

function tooLarge(bytesMax: number): FlagsError {
  const advice = 'Send fewer items per request. Split a segment into several, combined with "any".'
  return new FlagsError('TOO_LARGE', `The body exceeds the limit of ${bytesMax} bytes for this route. ${advice}`)
}

/** Opens one request's account in a shared budget. */
export function openBodyAccount(budget: SharedQuota, holder: string) {
  let held = 0
  let isClosed = false
  return {
    add({ length }: { readonly length: number }): void {
      // The client has left, so nothing would release further bytes.
      if (isClosed) throw new FlagsError('MALFORMED', endedEarly)
      if (!budget.take(holder, length)) throw budget.used === held ? tooLittleMemory(held) : tooManyBodies(holder)
      held += length
    },
    close(): void {
      budget.give(holder, held)
      held = 0
      isClosed = true
    },
  }
}

function tooManyBodies(holder: string): FlagsError {
  const message = `Request memory is full for this node or for the caller ${holder}. Send less per request, or use another node.`
  return new FlagsError('OVERLOADED', message, { retryAfterSeconds: 1 })
}

function tooLittleMemory(fittingBytes: number): FlagsError {
  const fitting = fittingBytes < 1e5 ? '' : ` About ${(fittingBytes / 1e6).toFixed(1)} MB would fit.`
  const message = `This node has too little free memory for the request, so nothing was stored.${fitting} Split the request, or give the node more memory.`
  return new FlagsError('OVERLOADED', message, { retryAfterSeconds: 1 })
}

import { isUtf8 } from 'node:buffer'
import { setImmediate } from 'node:timers/promises'
import type { FastifyRequest, onSendHookHandler } from 'fastify'
import type { Warning } from '../../authoring/warnings/warning.ts'
import { FlagsError } from '../../base/errors.ts'
import { parseInSteps } from '../../base/json/parse-in-steps.ts'
import { bodyBytesMax, jsonDepthMax } from '../../base/limits.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import { yieldEvery } from '../../base/pauses/yield-every.ts'
import { decodeText } from '../../base/text/decode-text.ts'
import { findIllFormed, repairJson } from '../../evaluation/model/values/well-formed.ts'
import { parseDefinition, parseDigits } from '../../evaluation/model/values/whole-numbers.ts'
import { addWarning, toAscii, warnAfterWrites } from '../add-warning.ts'
import type { SharedQuota } from '../transport/shared-quota.ts'
import type { App } from '../types.ts'
import { noteResponses, openBodyAccount, readBody } from './read-body.ts'

/** Also matches related types such as `application/merge-patch+json`. */
const jsonMediaType = /^application\/([\w.-]+\+)?json\s*(;|$)/i

/** Accepts only JSON bodies, within the budget. An empty body counts as no body, regardless of its type. */
export function acceptJson(app: App, budget: SharedQuota): void {
  app.removeAllContentTypeParsers()
  noteResponses(app)
  warnAfterWrites(app, warnOfBody)
  app.addContentTypeParser(jsonMediaType, (request, payload, done) => {
    // The response does not depend on the body, so the node does not read it.
    if (request.is404) {
      done(null)
      return
    }
    const rejection = unreadable(request)
    if (rejection) {
      done(rejection)
      return
    }
    const account = () => openBodyAccount(budget, request.caller?.id ?? request.ip)
    readBody(request, payload, account, (error, bytes) => {
      const warn = createWarningCollector(request)
      if (error) done(error)
      else if (warn && bytes && bytes.length > bodyBytesMax)
        // Joining the chunks has already used up this iteration of the event loop.
        setImmediate()
          .then(() => yieldEvery(parseLargeDefinition(bytes, warn)))
          .then((value) => done(null, value), done)
      else attempt(() => (bytes?.length ? parseJson(bytes, warn) : undefined), done)
    })
  })
}

/** Receives warnings about a body. */
type Warn = (warning: string) => void

/** The warning about the body of a request, until its response contains it. */
const bodyWarnings = new WeakMap<FastifyRequest, string>()

/** Returns a function that notes a warning, or undefined for evaluations, whose bodies are contexts. */
function createWarningCollector(request: FastifyRequest): Warn | undefined {
  if (request.routeOptions.config.access?.role === 'evaluate') return undefined
  return (warning) => bodyWarnings.set(request, toAscii(warning))
}

/** Takes the request body's warnings for the response's `warnings` field, which more people notice than the header. */
export function takeBodyWarnings(request: FastifyRequest): readonly Warning[] {
  const message = bodyWarnings.get(request)
  bodyWarnings.delete(request)
  return message === undefined ? [] : [{ code: 'NAME_REPEATED', path: '', message }]
}

/** Adds the warning about a body to the header, unless the route has taken it. */
const warnOfBody: onSendHookHandler = (request, reply, payload, done) => {
  addWarning(reply, bodyWarnings.get(request))
  done(null, payload)
}

function attempt(work: () => unknown, done: (error: Error | null, value?: unknown) => void): void {
  let value: unknown
  try {
    value = work()
  } catch (error) {
    done(error as Error)
    return
  }
  done(null, value)
}

/**
 * Returns an error if the headers declare an encoding other than plain UTF-8. The body would otherwise look like
 * invalid JSON.
 */
function unreadable({ headers }: FastifyRequest): FlagsError | undefined {
  const coding = headers['content-encoding']?.trim().toLowerCase() ?? ''
  if (coding !== '' && coding !== 'identity') {
    return new FlagsError('UNSUPPORTED_MEDIA_TYPE', 'Send the body without Content-Encoding.')
  }
  const charset = /\bcharset="?([^";\s]+)/i.exec(headers['content-type'] ?? '')?.[1]?.toLowerCase()
  if (charset !== undefined && !['utf-8', 'utf8', 'us-ascii'].includes(charset)) {
    return new FlagsError('UNSUPPORTED_MEDIA_TYPE', 'Send the body in UTF-8, the only encoding of JSON.')
  }
  return undefined
}

/**
 * Parses JSON. Throws MALFORMED for invalid syntax, and for values that the node could not store and return unchanged:
 * bytes that are not UTF-8, numbers that overflow, unpaired surrogates, properties named `__proto__`, and excessive
 * nesting. Integers that a double cannot represent become strings of their digits. In definitions, which must not
 * contain them, they become a `bigint`. `warn` is only for definitions.
 *
 * Other bodies are contexts, which nodes do not store. They contain what users of an application enter, such as half an
 * emoji from a shortened name. One of them must not cost the events of all others in a report.
 */
export function parseJson(bytes: Buffer, warn?: Warn): unknown {
  const text = decodeBody(bytes)
  let value: unknown
  try {
    value = warn ? parseDefinition(text, warn) : parseDigits(text)
  } catch (error) {
    throw new FlagsError('MALFORMED', `Invalid JSON: ${(error as SyntaxError).message}`)
  }
  let issue = findIllFormed(value, jsonDepthMax)
  if (issue && !warn) {
    value = repairJson(value, jsonDepthMax)
    issue = findIllFormed(value, jsonDepthMax)
  }
  if (issue)
    throw new FlagsError('MALFORMED', `The body is invalid: ${issue.path} ${issue.message}.`, { faults: [issue] })
  return value
}

/** Parsing and checking this many characters takes about a millisecond. */
const pieceCharacters = 64 * 1024

/** Like `parseJson`, with pauses. Errors and warnings name a position, so they need the body in one piece. */
function* parseLargeDefinition(bytes: Buffer, warn: Warn): Steps<unknown> {
  const giveUp = () => {
    throw new SyntaxError('The piece needs an error or a warning.')
  }
  const parse = (piece: string, depth: number) => {
    const value = parseDefinition(piece, giveUp)
    return findIllFormed(value, jsonDepthMax - depth) ? giveUp() : value
  }
  try {
    return yield* parseInSteps(decodeBody(bytes), { parse, characters: pieceCharacters })
  } catch {
    return parseJson(bytes, warn)
  }
}

/** Decodes a body. Throws MALFORMED with the name of a wrong encoding. */
export function decodeBody(bytes: Buffer): string {
  // The shorter way for nearly all bodies, which begin with two ASCII characters in UTF-8.
  if (isAscii(bytes[0]) && isAscii(bytes[1]) && isUtf8(bytes)) return bytes.toString('utf8')
  const decoded = decodeText(bytes)
  if ('text' in decoded) return decoded.text
  throw new FlagsError('MALFORMED', `The body ${decoded.fault}.`)
}

/** Other encodings have a byte order mark, or a zero next to the first character. */
function isAscii(byte = 0): boolean {
  return byte > 0 && byte < 0x80
}

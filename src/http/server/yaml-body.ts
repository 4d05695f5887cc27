import { FlagsError } from '../../base/errors.ts'
import { jsonDepthMax, yamlBytesMax } from '../../base/limits.ts'
import { findIllFormed } from '../../evaluation/model/values/well-formed.ts'
import type { SharedQuota } from '../transport/shared-quota.ts'
import type { App } from '../types.ts'
import { decodeBody } from './json-body.ts'
import { openBodyAccount, readBody } from './read-body.ts'
import { type YamlNotes, YamlThreads } from './yaml-threads.ts'

/** `application/yaml` (RFC 9512) and its predecessors. */
const yamlMediaType = /^(?:application|text)\/(?:x-|vnd\.)?yaml/i
/** Maximum documents that are parsed concurrently. Each uses a thread. */
const parsedAtOnceMax = 2

/** Returns the value of a YAML document, limited to the types of JSON. Rejects with a FlagsError. */
export type ParseYaml = (bytes: Buffer) => Promise<unknown>

/** Returns a parser that uses separate threads, so that other requests do not wait. */
export function createYamlParser(): ParseYaml {
  const threads = new YamlThreads()
  return async (bytes) => {
    if (threads.busy === parsedAtOnceMax) throw busy()
    return await parseYaml(bytes, threads)
  }
}

/** Accepts YAML bodies on the routes of a scope, within the budget. */
export function acceptYaml(scope: App, budget: SharedQuota, parse: ParseYaml): void {
  scope.addContentTypeParser(yamlMediaType, (request, payload, done) => {
    const account = () => openBodyAccount(budget, request.caller?.id ?? request.ip)
    readBody(request, payload, account, (error, bytes = Buffer.alloc(0)) => {
      if (error) done(error)
      else parse(bytes).then((value) => done(null, value), done)
    })
  })
}

const notesByValue = new WeakMap<object, YamlNotes>()

/** Returns the notes on a parsed body, which are empty for JSON. */
export function getYamlNotes(body: unknown): YamlNotes {
  return notesByValue.get(body as object) ?? { ambiguous: [], lacksSegments: false, ignored: [] }
}

function busy(): FlagsError {
  return new FlagsError('OVERLOADED', 'This node is parsing other YAML documents. Retry later.', {
    retryAfterSeconds: 1,
  })
}

/** Rejects with MALFORMED or TOO_LARGE. */
async function parseYaml(bytes: Buffer, threads: YamlThreads): Promise<unknown> {
  if (bytes.length > yamlBytesMax)
    throw new FlagsError('TOO_LARGE', `YAML documents are limited to ${yamlBytesMax} bytes. Send larger ones as JSON.`)
  const { value, notes, message } = await threads.parse(decodeBody(bytes))
  if (message !== undefined) throw new FlagsError('MALFORMED', `Invalid YAML: ${message}`)
  const issue = findIllFormed(value, jsonDepthMax)
  if (issue)
    throw new FlagsError('MALFORMED', `The body is invalid: ${issue.path} ${issue.message}.`, { faults: [issue] })
  if (notes && typeof value === 'object' && value !== null) notesByValue.set(value, notes)
  return value
}

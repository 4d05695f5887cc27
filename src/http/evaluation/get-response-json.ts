import { jsonDepthMax } from '../../base/limits.ts'
import type { Evaluation, Json } from '../../evaluation/model/model.ts'
import { findIllFormed } from '../../evaluation/model/values/well-formed.ts'
import { parseDigits } from '../../evaluation/model/values/whole-numbers.ts'
import type { CompiledFlag } from '../../evaluation/ruleset/ruleset.ts'
import { preparedTexts } from './prepared-texts.ts'

/** The parts of a response that depend on the request. */
interface Asked {
  readonly userId: string | undefined
  readonly nowMs: number
}

/** Returns the JSON response of `GET /flags/:key/evaluate`. */
export function getResponseJson(flag: CompiledFlag, evaluation: Evaluation, { userId, nowMs }: Asked): string {
  return head(flag, evaluation) + tail(evaluation, userId, nowMs)
}

/** Returns the JSON response for a missing flag with the `default` of the caller. */
export function defaultResponseJson(key: string, fallback: string, { userId, nowMs }: Asked): string {
  const value = jsonOrText(fallback)
  return JSON.stringify({
    flag_id: key,
    enabled: Boolean(value),
    variation: null,
    value,
    user_id: userId ?? null,
    reason: 'DEFAULT',
    error_code: 'FLAG_NOT_FOUND',
    evaluated_at: isoTime(nowMs),
  })
}

/** Parses JSON such as `false`, `42` and `{"a":1}`. Returns anything else as text. */
function jsonOrText(text: string): Json {
  try {
    const value = parseDigits(text) as Json
    return findIllFormed(value, jsonDepthMax) ? text : value
  } catch {
    return text
  }
}

/** Returns a warning if the request lacks the user that a percentage needs. */
export function userWarning({ subjectMissing }: Evaluation): string | undefined {
  return subjectMissing && 'the percentage has no effect without user_id, or the attributes in bucketBy'
}

/** Returns `{"flag_id":…,"enabled":…,"variation":…,"value":…` without the closing brace. */
const head = preparedTexts((flag, { value, variation }) => {
  const shown = { flag_id: flag.key, enabled: Boolean(value), variation: variation ?? null, value: value ?? null }
  return JSON.stringify(shown).slice(0, -1)
})

/** Returns the members that depend on the request and the time, with the closing brace. */
function tail(evaluation: Evaluation, userId: string | undefined, nowMs: number): string {
  const user = userId === undefined ? 'null' : JSON.stringify(userId)
  return `,"user_id":${user},"reason":"${evaluation.reason}"${rare(evaluation)},"evaluated_at":"${isoTime(nowMs)}"}`
}

function rare({ ruleId, errorCode, errorDetails }: Evaluation): string {
  if (ruleId === undefined && errorCode === undefined) return ''
  const text = JSON.stringify({ rule_id: ruleId, error_code: errorCode, error_details: errorDetails })
  return `,${text.slice(1, -1)}`
}

let textOfMs = -1
let text = ''

/**
 * Formats `wallMs` as RFC 3339. Caches the last result, because many requests share a millisecond and formatting costs
 * more than an evaluation.
 */
function isoTime(wallMs: number): string {
  if (wallMs !== textOfMs) {
    textOfMs = wallMs
    text = new Date(wallMs).toISOString()
  }
  return text
}

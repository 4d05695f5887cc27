import type { z } from 'zod'
import { FlagsError, type InputIssue } from '../../../base/errors.ts'
import { isObject } from '../../../base/is-object.ts'
import { environmentsMax, flagBytesMax, jsonDepthMax, segmentBytesMax } from '../../../base/limits.ts'
import { withOffsetColon } from '../../../base/offset-colon.ts'
import { toDefinition } from '../../model/complete-flag.ts'
import { defaultEnvironment } from '../../model/effective-settings.ts'
import type { FlagDefinition, Rule, SegmentDefinition } from '../../model/model.ts'
import { type FlagDocument, flagDocumentSchema, flagKeySchema, segmentDocumentSchema } from '../../model/schema.ts'
import { toShapeIssues, withKnownNames } from '../../model/values/to-shape-issues.ts'
import { checkVariationValues } from '../../model/values/value-schema.ts'
import { findIllFormed, joinPath, withoutUndefined } from '../../model/values/well-formed.ts'
import { findLongNumber } from '../../model/values/whole-numbers.ts'
import { provideAllLibraries } from '../all-libraries.ts'
import { createCompilation, permissiveResolver } from '../compilation.ts'
import { compileDecision } from '../compile.ts'
import { compileSegment, noFlagsInSegments } from '../conditions/segment-tests.ts'
import { withFinerBuckets } from '../serve/finer-buckets.ts'
import { formatInstant, parseInstant } from '../time/instant.ts'
import { checkComparisons } from './check-comparisons.ts'
import { findNewIssues, isSwitchingOnly } from './edited-flag.ts'
import { suggestSizeReduction } from './suggest-size-reduction.ts'

provideAllLibraries()

/**
 * Validates a parsed JSON body and returns the flag. Throws FlagsError MALFORMED for a wrong shape and INVALID for
 * wrong content. Both list the path of each issue. checkReferences checks whether the segments and flags in it exist.
 *
 * Defaults: `type` is boolean. `variations` are `on` (true) and `off` (false), with `off` as the off variation and `on`
 * as the fallthrough. `enabled` is false, but true with `rolloutPercentage`. `key` is `name`, if that is a valid key.
 *
 * `held` is the flag that the body replaces, if any. Two valid writes can merge into an invalid flag. To keep it
 * editable, the function reports only issues that `held` does not have.
 */
export function parseFlag(namespace: string, input: unknown, held?: FlagDefinition): FlagDefinition {
  const body = withIsoTime(withOffsetColons(input))
  const document = held && isShapedLike(held, body) ? body : checkShape(flagDocumentSchema, keyedByName(body), 'flag')
  const issues = namespaceIssues(namespace, document)
  const sent = toDefinition(namespace, document, issues)
  const definition = held ? withFinerBuckets(sent, held) : sent
  if (!held) issues.push(...sizeIssues(document, flagBytesMax), ...flagIssues(definition))
  else {
    if (sizeIssues(document, flagBytesMax).length > 0 && !isSwitchingOnly(held, definition))
      issues.push(...sizeIssues(document, Math.max(flagBytesMax, estimateBytes(held, flagBytesMax))))
    issues.push(...findNewIssues(issuesOfEdit(definition), () => flagIssues(held)))
  }
  throwInvalid('flag', document.key, issues)
  return definition
}

/** The properties that lead to the steps of schedules. */
const scheduleHolders = new Set(['switchSchedule', 'rules', 'serve', 'fallthrough', 'rollout', 'schedule'])

/** Returns the same object unless a step has an offset without a colon, which clients and earlier nodes cannot read. */
function withOffsetColons(value: unknown, hasNames = false, depth = 0): unknown {
  if (typeof value !== 'object' || value === null || depth > 10) return value
  let result = value
  for (const [name, one] of Object.entries(value)) {
    const leadsOn = hasNames || Array.isArray(value) || name === 'environments' || scheduleHolders.has(name)
    const inner = leadsOn ? withOffsetColons(one, !hasNames && name === 'environments', depth + 1) : one
    const next = name === 'at' && typeof one === 'string' ? withOffsetColon(one) : inner
    if (next !== one) result = Array.isArray(result) ? result.with(Number(name), next) : { ...result, [name]: next }
  }
  return result
}

/** Accepts the times of schedules and conditions in `expectedUntil`, and stores them as earlier nodes require. */
function withIsoTime(body: unknown): unknown {
  if (!isObject(body) || typeof body.expectedUntil !== 'string') return body
  const isIso = flagDocumentSchema.shape.expectedUntil.safeParse(body.expectedUntil).success
  const ms = isIso ? undefined : parseInstant(withOffsetColon(body.expectedUntil))
  return ms === undefined ? body : { ...body, expectedUntil: formatInstant(ms) }
}

/** Uses `name` as the key of a flag without one, because other servers call the key `name`. */
function keyedByName(body: unknown): unknown {
  if (typeof body !== 'object' || body === null || 'key' in body || !('name' in body)) return body
  const { name, ...rest } = body
  return flagKeySchema.safeParse(name).success ? { key: name, ...rest } : body
}

/** Validates a parsed JSON body and returns the segment. Throws the errors of parseFlag. */
export function parseSegment(namespace: string, body: unknown): SegmentDefinition {
  const document = checkShape(segmentDocumentSchema, body, 'segment')
  const { key, description, included, excluded, if: condition } = document
  const definition: SegmentDefinition = { key, namespace, description, included, excluded, if: condition }
  const compilation = createCompilation({ ...permissiveResolver, ...noFlagsInSegments })
  compileSegment(definition, compilation)
  throwInvalid('segment', key, [
    ...namespaceIssues(namespace, document),
    ...sizeIssues(document, segmentBytesMax, splitSegment),
    ...compilation.faults,
  ])
  return withoutUndefined(definition)
}

/** Editors find the JSON Schema of a file by `$schema`. */
function withoutSchema(body: unknown): unknown {
  if (typeof body !== 'object' || body === null || !('$schema' in body)) return body
  const { $schema: _, ...document } = body
  return document
}

function checkShape<T extends { readonly key: string }>(schema: z.ZodType<T>, sent: unknown, kind: string): T {
  const body = withoutSchema(sent)
  const illFormed = findIllFormed(body, jsonDepthMax)
  const result = illFormed ? undefined : schema.safeParse(body, withKnownNames)
  if (result?.success) {
    const long = findLongNumber(result.data)
    if (long) throwInvalid(kind, result.data.key, [long])
    return result.data
  }
  const faults = illFormed ? [illFormed] : toShapeIssues(result?.error)
  const [first] = faults.map(({ path, message }) => `${path} ${message}`)
  throw new FlagsError('MALFORMED', `The ${kind} has the wrong shape: ${first}. Nothing was stored.`, { faults })
}

/**
 * Checks the shape of a body that replaces a flag. Skips unchanged properties, because the node checked them when it
 * read them. If concurrent writes exceeded `environmentsMax`, the flag keeps its environments and accepts no more.
 */
function isShapedLike(held: FlagDefinition, body: unknown): body is FlagDocument {
  if (typeof body !== 'object' || body === null || !('key' in body) || body.key !== held.key) return false
  return Object.entries(body).every(([name, value]) => {
    if (value === held[name as keyof FlagDefinition]) return Object.hasOwn(flagDocumentSchema.shape, name)
    if (name !== 'environments' || !held.environments || !isObject(value)) return matchesShape(name, value)
    const { environments } = held
    if (Object.keys(value).length > Math.max(environmentsMax, Object.keys(environments).length)) return false
    // One by one: together they may exceed the limit.
    return Object.entries(value).every(([key, own]) => own === environments[key] || matchesShape(name, { [key]: own }))
  })
}

function matchesShape(name: string, value: unknown): boolean {
  const { shape } = flagDocumentSchema
  if (!Object.hasOwn(shape, name)) return false
  // One level is the flag itself.
  if (findIllFormed(value, jsonDepthMax - 1) || findLongNumber(value)) return false
  return shape[name as keyof typeof shape].safeParse(value).success
}

function throwInvalid(kind: string, key: string, faults: readonly InputIssue[]): void {
  const [first] = faults
  if (!first) return
  const message = `The ${kind} "${key}" is invalid: ${first.path || 'it'} ${first.message}. Nothing was stored.`
  throw new FlagsError('INVALID', message, { faults })
}

function namespaceIssues(namespace: string, document: { readonly namespace?: string | undefined }): InputIssue[] {
  if (document.namespace === undefined || document.namespace === namespace) return []
  return [{ path: 'namespace', message: `is "${document.namespace}", but the request is for "${namespace}"` }]
}

function sizeIssues(document: object, bytesMax: number, advice?: string): InputIssue[] {
  const bytes = estimateBytes(document, bytesMax)
  if (bytes <= bytesMax) return []
  return [
    {
      path: '',
      message: `is ${bytes} bytes of JSON, and at most ${bytesMax} are allowed: ${advice ?? suggestSizeReduction(document)}`,
    },
  ]
}

const splitSegment = 'split it into several segments, and combine them with "any" in another one'

/** Returns a document's JSON size in bytes, or an upper bound if that is already within the limit. */
function estimateBytes(document: object, bytesMax: number): number {
  const most = bytesAtMost(document)
  return most <= bytesMax ? most : new TextEncoder().encode(JSON.stringify(document)).length
}

/** Returns an upper limit of the bytes of a value as JSON. Several times faster than `JSON.stringify`. */
function bytesAtMost(value: unknown): number {
  // An escaped character takes six bytes.
  if (typeof value === 'string') return 6 * value.length + 2
  if (typeof value !== 'object' || value === null) return 25
  let bytes = 2
  if (Array.isArray(value)) for (const item of value) bytes += bytesAtMost(item) + 1
  else for (const name in value) bytes += 6 * name.length + 4 + bytesAtMost((value as Record<string, unknown>)[name])
  return bytes
}

/**
 * Valid rules of edited flags, with their variations. Most edits change neither, and compiling the rules is the largest
 * part of the validation.
 */
const soundRules = new WeakMap<readonly Rule[], FlagDefinition['variations']>()

/** Issues in a flag that was made from another one. */
function issuesOfEdit(definition: FlagDefinition): InputIssue[] {
  const { rules, variations, ...rest } = definition
  if (!rules) return flagIssues(definition)
  if (soundRules.get(rules) === variations) return flagIssues({ ...rest, variations })
  const issues = flagIssues(definition)
  // The steps of all expressions of a flag are counted together.
  if (issues.length === 0 && !JSON.stringify(rules).includes('"jsonLogic"')) soundRules.set(rules, variations)
  return issues
}

/** Issues in any of the environments; what they inherit counts once. */
function flagIssues(definition: FlagDefinition): InputIssue[] {
  const environments = [defaultEnvironment, ...Object.keys(definition.environments ?? {})]
  const issues = new Map<string, InputIssue>()
  for (const environment of environments) {
    const compilation = createCompilation(permissiveResolver, definition.key)
    compileDecision(definition, environment, compilation)
    for (const issue of compilation.faults) issues.set(`${issue.path} ${issue.message}`, issue)
  }
  const ids = ruleIdIssues(definition.rules, 'rules')
  for (const [name, { rules }] of Object.entries(definition.environments ?? {}))
    ids.push(...ruleIdIssues(rules, `${joinPath('environments', name)}.rules`))
  return [...issues.values(), ...ids, ...checkComparisons(definition), ...checkVariationValues(definition)]
}

function ruleIdIssues(rules: readonly Rule[] = [], at: string): InputIssue[] {
  const seen = new Set<string | undefined>()
  return rules.flatMap(({ id }, index) => {
    const isTwice = id !== undefined && seen.has(id)
    seen.add(id)
    return isTwice ? [{ path: `${at}[${index}].id`, message: `"${id}" is the id of an earlier rule` }] : []
  })
}

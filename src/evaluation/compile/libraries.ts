import type { sha256 } from '@noble/hashes/sha2.js'
import type ipaddr from 'ipaddr.js'
import type SemVer from 'semver/classes/semver.js'
import type parseSemver from 'semver/functions/parse.js'
import type {
  Bucketing,
  FlagDefinition,
  ImportedBucketing,
  Operator,
  RolloutAlgorithm,
  SegmentDefinition,
  Targeting,
  VendorOperator,
} from '../model/model.ts'
import { walkConditions } from '../model/walk-conditions.ts'
import { type Buckets, type Compile, CompileError } from './compilation.ts'
import type { PatternPool } from './conditions/pattern-pool.ts'
import type { jsonLogic } from './vendors/json-logic.ts'

/**
 * Code that only some rules need, most of it from packages. The server loads all of it at startup (`all-libraries.ts`).
 * A client loads what its ruleset needs.
 */
export interface Libraries {
  readonly re2: Operators<'matches'> & { readonly patternPool: PatternPool }
  readonly semver: Operators<Extract<Operator, `semver${string}`>> & {
    readonly parse: typeof parseSemver
    readonly toSemver: (value: unknown) => SemVer | undefined
  }
  readonly ipaddr: Operators<'cidr' | 'notCidr'> & {
    readonly ipaddr: typeof ipaddr
    readonly toAddress: (value: unknown) => ipaddr.IPv4 | ipaddr.IPv6 | undefined
  }
  readonly jsonLogic: typeof jsonLogic
  /** For imported flags. */
  readonly foreign: Operators<VendorOperator> & {
    readonly buckets: Readonly<Record<Exclude<RolloutAlgorithm, 'flags'>, CompileImportedBuckets>>
    readonly parseLooseDate: (value: unknown) => number
  }
  readonly timeWindows: Pick<typeof import('./time/time-window.ts'), 'compileWindow' | 'listWindowChanges'>
  /** Only for private rulesets, which servers do not evaluate. */
  readonly sha256: typeof sha256
  /** Only on servers, which compare the variations of rollouts. */
  readonly splits: Pick<typeof import('./serve/split.ts'), 'noteSplits'>
  /** Returns the SHA-1 of a text in UTF-8 as hexadecimal digits. */
  readonly sha1: (text: string) => string
}
interface Operators<Name extends Operator> {
  readonly operators: Readonly<Record<Name, Compile>>
}
/** The libraries that wrap a package, along with the operators that need it. */
export type PackageName = 're2' | 'semver' | 'ipaddr'
type CompileImportedBuckets = (bucketing: ImportedBucketing, flagKey: string) => Buckets

/** Libraries that a ruleset can need. */
export type LibraryName = Exclude<keyof Libraries, 'splits'>

const provided: Partial<Libraries> = {}

export function provideLibraries(libraries: Partial<Libraries>): void {
  Object.assign(provided, libraries)
}

/** Returns undefined if the library is not loaded. */
export function findLibrary<Name extends keyof Libraries>(name: Name): Libraries[Name] | undefined {
  return provided[name]
}

/** Throws CompileError if the library is not loaded. */
export function requireLibrary<Name extends LibraryName>(name: Name): Libraries[Name] {
  const found = findLibrary(name)
  if (found === undefined) throw new CompileError(`needs the library ${name}, which was not loaded`)
  return found
}

const packages: Readonly<Partial<Record<Operator, PackageName>>> = {
  matches: 're2',
  'unleash:REGEX': 're2',
  cidr: 'ipaddr',
  notCidr: 'ipaddr',
  'unleash:IN_CIDR': 'ipaddr',
}

/** Returns the library with the package that an operator needs. */
export function findOperatorPackage(op: Operator): PackageName | undefined {
  return /semver/i.test(op) ? 'semver' : packages[op]
}

/** Returns the libraries that a segment or flag needs, across all environments. */
export function listRequiredLibraries(holder: FlagDefinition | SegmentDefinition): Set<LibraryName> {
  const names = new Set<LibraryName>()
  if (holder.idSalt !== undefined) names.add('sha256')
  const environments = 'environments' in holder ? Object.values(holder.environments ?? {}) : []
  for (const part of [holder, ...environments]) addLibraries(part, names)
  return names
}

function addLibraries(part: Targeting & Pick<SegmentDefinition, 'if'>, names: Set<LibraryName>): void {
  const bucketings: Bucketing[] = []
  for (const serve of [...(part.rules ?? []).map((rule) => rule.serve), part.fallthrough]) {
    if (serve && 'jsonLogic' in serve) names.add('jsonLogic')
    if (serve && 'rollout' in serve) bucketings.push(serve.rollout)
  }
  for (const condition of walkConditions(part)) {
    if ('jsonLogic' in condition) names.add('jsonLogic')
    if ('during' in condition) names.add('timeWindows')
    if ('bucket' in condition) bucketings.push(condition.bucket)
    if (!('op' in condition)) continue
    if (condition.op.includes(':')) names.add('foreign')
    const name = findOperatorPackage(condition.op)
    if (name) names.add(name)
  }
  for (const { algorithm = 'flags' } of bucketings) {
    if (algorithm !== 'flags') names.add('foreign')
    if (algorithm === 'launchdarkly') names.add('sha1')
  }
}

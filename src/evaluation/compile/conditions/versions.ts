import Range from 'semver/classes/range.js'
import type SemVer from 'semver/classes/semver.js'
import parse from 'semver/functions/parse.js'
import type { Json, Operator } from '../../model/model.ts'
import type { Compare, Compile } from '../compilation.ts'
import { any, compileParsedComparison } from './comparisons.ts'
import { mapOperands } from './operands.ts'
import { not, some } from './operators.ts'

export { parse }

/** Operators for semantic versions. */
export const operators = {
  semverEq: some(versioned((order) => order === 0)),
  semverNeq: not(some(versioned((order) => order === 0))),
  semverLt: some(versioned((order) => order < 0)),
  semverLte: some(versioned((order) => order <= 0)),
  semverGt: some(versioned((order) => order > 0)),
  semverGte: some(versioned((order) => order >= 0)),
  semverRange: some(inRange),
} satisfies Readonly<Partial<Record<Operator, Compile>>>

const lenientVersion = /^[vV]?(\d{1,16})(?:\.(\d{1,16})(?:\.(\d{1,16}))?)?([-+]\S+)?$/

/** The last parsed text, because many conditions read the same attribute. */
let last: { readonly text: string; readonly version: SemVer | undefined } | undefined

/** Parses a semantic version. Accepts a leading v or V. A missing minor or patch number counts as 0. */
export function toSemver(value: unknown): SemVer | undefined {
  if (typeof value !== 'string') return undefined
  if (last?.text !== value) last = { text: value, version: parseLeniently(value) }
  return last.version
}

function parseLeniently(value: string): SemVer | undefined {
  const strict = parse(value)
  if (strict) return strict
  const [, major, minor = '0', patch = '0', rest = ''] = lenientVersion.exec(value.trim()) ?? []
  return major === undefined ? undefined : (parse(`${major}.${minor}.${patch}${rest}`) ?? undefined)
}

export function readVersions(values: readonly Json[]): SemVer[] {
  return mapOperands(values, toSemver, 'a semantic version such as 1.2.3')
}

function ranges(values: readonly Json[]): Range[] {
  return mapOperands(values, toRange, 'a range of semantic versions such as ^1.2.3 or >=1.0.0 <2.0.0')
}

function toRange(value: Json): Range | undefined {
  if (typeof value !== 'string' || value.trim() === '') return undefined
  try {
    return new Range(value)
  } catch {
    return undefined
  }
}

function versioned(holds: (order: -1 | 0 | 1) => boolean): Compile {
  return (values) => {
    const holdsAny = any(readVersions(values), (actual: SemVer, value) => holds(actual.compare(value)))
    return compileParsedComparison(toSemver, holdsAny, values.length)
  }
}

function inRange(values: readonly Json[]): Compare {
  const holdsAny = any(ranges(values), (actual: SemVer, range) => range.test(actual))
  return compileParsedComparison(toSemver, holdsAny, values.length)
}

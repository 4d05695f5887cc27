import type { InputIssue } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import type { CompiledFlag } from '../../evaluation/compile/compiled-flag.ts'
import { toDefinition } from '../../evaluation/model/complete-flag.ts'
import { flagProperties } from '../../evaluation/model/flag-properties.ts'
import type {
  EnvironmentSettings,
  FlagDefinition,
  Provenance,
  SegmentDefinition,
} from '../../evaluation/model/model.ts'
import type { FlagDocument } from '../../evaluation/model/schema.ts'
import { FlagsClientError } from '../errors.ts'
import { checkRuleset, type RulesetDocument } from './ruleset-document.ts'

interface Percentage {
  readonly rolloutPercentage?: number | undefined
  readonly rollout_percentage?: number | undefined
}

/** A flag in which only the key is required, as in `flags-mesh apply` files. */
export interface ShortFlag extends Partial<Omit<FlagDefinition, 'key' | 'environments'>>, Percentage {
  readonly key: string
  readonly environments?: Readonly<Record<string, EnvironmentSettings & Percentage>> | undefined
}

/** A ruleset, or handwritten flag definitions. */
export interface BootstrapDocument extends Omit<RulesetDocument, 'flags'> {
  readonly flags: readonly ShortFlag[]
}

/** Returns the ruleset for a client of this namespace, with defaults. Throws TypeError if it is unusable. */
export function readBootstrap(document: BootstrapDocument, namespace: string): RulesetDocument {
  try {
    if (isObject(document?.flags)) throw new Error('For a snapshot, use `FlagsClient.fromSnapshot` or `FlagsSnapshot`.')
    const read = Array.isArray(document?.flags) ? document.flags.map(completed) : undefined
    const { flags, segments = [], ...ruleset } = checkRuleset({ ...document, flags: read })
    return { ...ruleset, flags: ownLast(flags, namespace), segments: ownLast(segments, namespace) }
  } catch (error) {
    throw new TypeError(`Cannot use \`bootstrap\`. ${(error as Error).message}`)
  }
}

/** An export can have the same key in several namespaces. The last definition applies. */
function ownLast<T extends { readonly namespace?: string }>(all: readonly T[], namespace: string): readonly T[] {
  const isOwn = (one: T) => (one.namespace ?? namespace) === namespace
  return [...all.filter((one) => !isOwn(one)), ...all.filter(isOwn)]
}

/** Adds the defaults of a new flag, as a node does. Throws an Error that names the first fault. */
function completed(flag: ShortFlag): ShortFlag {
  if (typeof flag?.key !== 'string') return flag
  const settings: readonly (Percentage | undefined)[] = [flag, ...Object.values(flag.environments ?? {})]
  // An empty percentage, as from a missing variable, would release the flag to all users. `findIssue` reports it.
  if ([...findMisspellings(flag)].some(({ message }) => message === noPercentage))
    return { ...flag, variations: {}, enabled: flag.enabled ?? false }
  const isShort = settings.some((one) => (one?.rolloutPercentage ?? one?.rollout_percentage) !== undefined)
  // Earlier releases accept definitions with variations and any other property, which `findIssue` reports.
  if (flag.variations && !isShort) return flag
  const issues = [...findMisspellings(flag)]
  const definition = toDefinition(flag.namespace ?? 'default', flag as FlagDocument, issues)
  const [issue] = issues
  if (issue) throw new Error(`The flag "${flag.key}" is invalid: ${issue.path} ${issue.message}.`)
  return definition
}

/** The type requires all names. */
const flagNames: Readonly<Record<keyof (FlagDefinition & Provenance & Required<Percentage>), unknown>> = {
  key: 1,
  namespace: 1,
  environments: 1,
  idSalt: 1,
  ...flagProperties,
  rolloutPercentage: 1,
  rollout_percentage: 1,
  version: 1,
  createdAt: 1,
  updatedAt: 1,
  updatedBy: 1,
}
const segmentNames: Readonly<Record<keyof (SegmentDefinition & Provenance), 1>> = {
  key: 1,
  namespace: 1,
  description: 1,
  included: 1,
  excluded: 1,
  if: 1,
  idSalt: 1,
  idsIgnoreCase: 1,
  version: 1,
  createdAt: 1,
  updatedAt: 1,
  updatedBy: 1,
}

/** Properties of results and of files for editors, which have no effect. */
const answered: ReadonlySet<string> = new Set(['$schema', 'environment', 'warnings'])

const unknownProperty = 'is not a known property'
const noPercentage = 'must be a number'

/** Yields an issue for each property that evaluation would ignore or misread. */
function* findMisspellings(definition: object, names: object = flagNames, at = ''): Generator<InputIssue> {
  for (const [name, value] of Object.entries(definition)) {
    const path = at + name
    if (!(name in names || answered.has(name))) yield { path, message: unknownProperty }
    if (name === 'enabled' && typeof value !== 'boolean') yield { path, message: 'must be true or false' }
    const isPercentage = name === 'rolloutPercentage' || name === 'rollout_percentage'
    if (isPercentage && value !== undefined && Number.isNaN(Number.parseFloat(value)))
      yield { path, message: noPercentage }
    if (name !== 'environments' || !isObject(value)) continue
    for (const [environment, own] of Object.entries(value))
      if (isObject(own)) yield* findMisspellings(own, names, `environments.${environment}.`)
  }
}

/** Returns the error for the first invalid flag, or else a warning about an unknown property. Never throws. */
export function findIssue(
  { flags, segments = [], root }: Pick<RulesetDocument, 'flags' | 'segments' | 'root'>,
  find: (key: string) => Pick<CompiledFlag, 'fault'> | undefined,
): FlagsClientError | undefined {
  // The rulesets of nodes have a root, and properties that no user writes.
  const listIssues = (definition: object, names?: object) =>
    root === undefined ? [...findMisspellings(definition, names)] : []
  for (const flag of flags) {
    const misread = listIssues(flag).filter(({ message }) => message !== unknownProperty)
    const issue = catchIssue(() => formatIssues(misread) || find(flag.key)?.fault)
    if (issue) return new FlagsClientError('MALFORMED', `The flag "${flag.key}" is invalid: ${issue}.`)
  }
  for (const [kind, definitions, names] of [
    ['flag', flags, flagNames],
    ['segment', segments, segmentNames],
  ] as const)
    for (const definition of definitions) {
      const issue = formatIssues(listIssues(definition, names))
      if (issue) return new FlagsClientError('WARNING', `In the ${kind} "${definition.key}", ${issue}.`)
    }
  return undefined
}

function formatIssues(issues: Iterable<InputIssue>): string {
  return [...issues].map(({ path, message }) => `${path} ${message}`).join(', ')
}

function catchIssue(read: () => string | undefined): string | undefined {
  try {
    return read()
  } catch (error) {
    return (error as Error).message
  }
}

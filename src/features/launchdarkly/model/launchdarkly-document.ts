import { z } from 'zod'
import type { Warning } from '../../../authoring/warnings/warning.ts'
import { FlagsError } from '../../../base/errors.ts'
import { isObject } from '../../../base/is-object.ts'
import type { Json } from '../../../evaluation/model/model.ts'
import { joinPath } from '../../../evaluation/model/values/well-formed.ts'
import { type Expected, readVendor } from '../../../formats/read-vendor.ts'

const json = z.unknown() as z.ZodType<Json>

const clause = z.object({
  attribute: z.string().nullish(),
  op: z.string(),
  values: z.array(json).nullish(),
  negate: z.boolean().nullish(),
  contextKind: z.string().nullish(),
})

const served = z.object({
  variation: z.int().nullish(),
  rollout: z
    .object({
      kind: z.string().nullish(),
      contextKind: z.string().nullish(),
      bucketBy: z.string().nullish(),
      seed: z.int().nullish(),
      variations: z.array(z.object({ variation: z.int(), weight: z.int().min(0) })).nullish(),
    })
    .nullish(),
})

const rule = served.extend({
  id: z.string().nullish(),
  _id: z.string().nullish(),
  description: z.string().nullish(),
  clauses: z.array(clause).nullish(),
})

const target = z.object({
  variation: z.int(),
  values: z.array(z.string()).nullish(),
  contextKind: z.string().nullish(),
})

/** The settings of a flag in one environment. Server SDKs and the REST API receive the same, apart from `_id`. */
const configuration = z.object({
  on: z.boolean(),
  salt: z.string().nullish(),
  offVariation: z.int().nullish(),
  prerequisites: z.array(z.object({ key: z.string(), variation: z.int() })).nullish(),
  targets: z.array(target).nullish(),
  contextTargets: z.array(target).nullish(),
  rules: z.array(rule).nullish(),
  fallthrough: served.nullish(),
})

const availability = z.object({ usingEnvironmentId: z.boolean().nullish(), usingMobileKey: z.boolean().nullish() })

const sdkFlag = configuration.extend({
  deleted: z.boolean().nullish(),
  variations: z.array(json).nullish(),
  clientSideAvailability: availability.nullish(),
  /** The earlier form of `usingEnvironmentId`. Apps then receive every flag. */
  clientSide: z.boolean().nullish(),
  migration: z.unknown().optional(),
})

const contextTarget = z.object({ contextKind: z.string().nullish(), values: z.array(z.string()).nullish() })

const segment = z.object({
  deleted: z.boolean().nullish(),
  salt: z.string().nullish(),
  unbounded: z.boolean().nullish(),
  included: z.array(z.string()).nullish(),
  excluded: z.array(z.string()).nullish(),
  includedContexts: z.array(contextTarget).nullish(),
  excludedContexts: z.array(contextTarget).nullish(),
  rules: z
    .array(
      z.object({
        clauses: z.array(clause).nullish(),
        weight: z.int().min(0).nullish(),
        bucketBy: z.string().nullish(),
        rolloutContextKind: z.string().nullish(),
      }),
    )
    .nullish(),
})

/** The response of `/sdk/latest-all`, which is also the file `ENV-data.json` in an archive of the Relay Proxy. */
const environment = z.object({
  flags: z.record(z.string(), sdkFlag),
  segments: z.record(z.string(), segment).nullish(),
})

/** What only the REST API knows of a flag. */
const description = z.object({
  name: z.string().nullish(),
  description: z.string().nullish(),
  tags: z.array(z.string()).nullish(),
  temporary: z.boolean().nullish(),
  archived: z.boolean().nullish(),
  purpose: z.string().nullish(),
  variations: z.array(z.object({ value: json, name: z.string().nullish() })),
  clientSideAvailability: availability.nullish(),
  _maintainer: z.object({ email: z.string().nullish() }).nullish(),
  _maintainerTeam: z.object({ key: z.string().nullish() }).nullish(),
})

const restFlags = z.object({
  totalCount: z.int().nullish(),
  items: z.array(description.extend({ key: z.string(), environments: z.record(z.string(), configuration) })),
})

/** The combination of both that `flags-mesh import --from launchdarkly` sends. */
const project = z.object({
  environments: z.record(z.string(), environment),
  descriptions: z.record(z.string(), description),
})

export type LdClause = z.infer<typeof clause>
export type LdServed = z.infer<typeof served>
export type LdConfiguration = z.infer<typeof configuration>
export type LdSegment = z.infer<typeof segment>
export type LdDescription = z.infer<typeof description>

/** A flag in all environments. */
export interface LdFlag {
  readonly key: string
  readonly origin: string
  readonly variations: readonly Json[]
  readonly description: Partial<LdDescription>
  /** A kind of flag without an equivalent. */
  readonly purpose: 'migration' | 'holdout' | undefined
  /** The settings by environment, and their path. */
  readonly settings: ReadonlyMap<string, { readonly configuration: LdConfiguration; readonly at: string }>
}

/** The normalized form of all input formats. A server SDK's payload has a single environment, named ''. */
export interface LdProject {
  readonly environments: readonly string[]
  readonly flags: ReadonlyMap<string, LdFlag>
  /** Segments by environment and key. Undefined if the document cannot contain segments. */
  readonly segments: ReadonlyMap<string, Readonly<Record<string, LdSegment>>> | undefined
  readonly warnings: readonly Warning[]
}

/** Reads a document. Throws FlagsError MALFORMED with the path of each issue. */
export function readLaunchDarkly(body: unknown): LdProject {
  const faults = isObject(body) ? unusableIssues(body) : []
  if (faults.length > 0) throw new FlagsError('MALFORMED', `${faults[0]?.message} Nothing was imported.`, { faults })
  const warnings: Warning[] = []
  const read = readProject(body, { kind, warnings })
  return { ...read, warnings: [...read.warnings, ...warnings] }
}

function readProject(body: unknown, expected: Expected): LdProject {
  if (isObject(body) && Array.isArray(body.items)) return projectOfRest(readVendor(restFlags, body, expected))
  if (isObject(body) && 'descriptions' in body) return combined(readVendor(project, body, expected))
  return combined({ environments: { '': readVendor(environment, body, expected) }, descriptions: {} })
}

const kind =
  'a LaunchDarkly document: {"flags": {…}, "segments": {…}} from /sdk/latest-all, or {"items": […]} from /api/v2/flags/PROJECT?summary=0'

/** Documents of LaunchDarkly that contain no rules. */
function unusableIssues(body: Readonly<Record<string, unknown>>) {
  if ('flagsState' in body) {
    const message =
      'This ldcli file contains values for one context, but no rules. Import the response of /sdk/latest-all, or use flags-mesh import --from launchdarkly.'
    return [{ path: 'flagsState', message }]
  }
  const items = Array.isArray(body.items) ? (body.items as unknown[]) : []
  const isSummary = (item: unknown) =>
    isObject(item) && Object.values(item.environments ?? {}).some((one) => isObject(one) && !('rules' in one))
  if (!items.some(isSummary)) return []
  return [{ path: 'items', message: 'The response contains no rules. Request it with summary=0.' }]
}

function readPurpose(described: LdDescription | undefined): LdFlag['purpose'] {
  const purpose = described?.purpose
  return purpose === 'migration' || purpose === 'holdout' ? purpose : undefined
}

/** Since version 20240415, the REST API responds with pages. */
function pageWarnings(read: number, all: number): readonly Warning[] {
  if (read >= all) return []
  const message = `has ${read} of ${all} flags, one page of the response: use flags-mesh import --from launchdarkly`
  return [{ code: 'DOCUMENT_INCOMPLETE', path: 'items', message }]
}

function projectOfRest({ items, totalCount }: z.infer<typeof restFlags>): LdProject {
  const environments = [...new Set(items.flatMap((item) => Object.keys(item.environments)))]
  const flags = items.map((item): [string, LdFlag] => {
    // The key says more than the position.
    const origin = joinPath('items', item.key)
    const settings = Object.entries(item.environments).map(([name, configuration]) => {
      return [name, { configuration, at: joinPath(`${origin}.environments`, name) }] as const
    })
    const flag = {
      key: item.key,
      origin,
      variations: item.variations.map(({ value }) => value),
      description: item,
      purpose: readPurpose(item),
      settings: new Map(settings),
    }
    return [item.key, flag]
  })
  const warnings = pageWarnings(items.length, totalCount ?? 0)
  return { environments, flags: new Map(flags), segments: undefined, warnings }
}

function combined({ environments, descriptions }: z.infer<typeof project>): LdProject {
  const keys = new Set(Object.values(environments).flatMap(({ flags }) => Object.keys(flags)))
  const flags = [...keys].flatMap((key): [string, LdFlag][] => {
    const origin = joinPath('flags', key)
    const found = Object.entries(environments).flatMap(([name, one]) => {
      const flag = Object.hasOwn(one.flags, key) ? one.flags[key] : undefined
      return flag && !flag.deleted
        ? [{ name, flag, at: name === '' ? origin : joinPath(`${origin}.environments`, name) }]
        : []
    })
    const [first] = found
    if (!first) return []
    const { variations, clientSide } = first.flag
    const earlier = clientSide === false ? { usingEnvironmentId: false, usingMobileKey: true } : undefined
    const clientSideAvailability = first.flag.clientSideAvailability ?? earlier
    const described = Object.hasOwn(descriptions, key) ? descriptions[key] : undefined
    const flag: LdFlag = {
      key,
      origin,
      variations: variations ?? [],
      description: described ?? { clientSideAvailability },
      purpose: found.some((one) => isObject(one.flag.migration)) ? 'migration' : readPurpose(described),
      settings: new Map(found.map(({ name, flag: configuration, at }) => [name, { configuration, at }])),
    }
    return [[key, flag]]
  })
  const segments = Object.entries(environments).map(([name, one]) => [name, one.segments ?? {}] as const)
  return { environments: Object.keys(environments), flags: new Map(flags), segments: new Map(segments), warnings: [] }
}

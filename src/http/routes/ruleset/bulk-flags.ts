import type { FastifyReply } from 'fastify'
import { z } from 'zod'
import { copied } from '../../../authoring/edits/copy-settings.ts'
import type { Warning } from '../../../authoring/warnings/warning.ts'
import { FlagsError } from '../../../base/errors.ts'
import { yieldEvery } from '../../../base/pauses/yield-every.ts'
import type { Permissions } from '../../../catalog/audit-log/permissions.ts'
import { placed } from '../../../catalog/model/broken-dependents.ts'
import { differences } from '../../../catalog/model/document-diff.ts'
import { environmentPatch } from '../../../catalog/model/environment-writes.ts'
import { type ResourceChange, withoutProvenance } from '../../../catalog/model/resource-change.ts'
import {
  environmentOfWrite,
  namedByPatch,
  removesVariation,
  requireEnvironment,
} from '../../../catalog/writes/declared-environments.ts'
import { RenamedMeanwhile } from '../../../catalog/writes/resource-store.ts'
import { type IntentOf, intentOfPatch, isSwitchOff } from '../../../catalog/writes/stops/intent.ts'
import { defaultEnvironment, patchIn } from '../../../evaluation/model/effective-settings.ts'
import { renamedTo } from '../../../evaluation/model/former-key.ts'
import type { Flag, FlagDefinition } from '../../../evaluation/model/model.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import { warnings } from '../../../schemas/common.ts'
import { requiredApprovals } from '../../../schemas/planned-changes.ts'
import { writing } from '../../access/access.ts'
import { ifMatch, invalid, stale } from '../../openapi/operation.ts'
import { key, trueOrFalse } from '../../schemas.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'
import { followRename } from '../../writes/follow-rename.ts'
import { sendChanges, writeOptions } from '../../writes/writing.ts'
import { flagPatchQuery } from './flag-writes.ts'

const count = z.int().min(0)
/** The response of routes that change several flags and segments. */
export const bulkReport = z.object({
  created: count,
  updated: count,
  unchanged: count,
  deleted: count,
  kept: z
    .array(z.object({ path: z.string(), message: z.string() }))
    .optional()
    .describe('Flags and segments with later changes, which stay as they are'),
  warnings,
  approvals: requiredApprovals,
})
const definition = z.looseObject({})
const differing = z.object({ path: z.string(), before: z.unknown().optional(), after: z.unknown().optional() })
const changedFlags = z.array(
  z.object({ key: z.string(), differs: z.array(differing), before: definition, after: definition }),
)
const report = bulkReport.extend({
  changes: changedFlags.optional().describe('Only for a dry run: the changes, deletions first'),
  changesLeftOut: count.optional().describe('Number of further changes that the answer leaves out'),
})
/** Maximum changes in the report of a dry run. */
const changesShownMax = 1_000

const bulkQuery = flagPatchQuery.extend({
  from: key
    .optional()
    .describe('Copy the settings of this environment to `environment`. The patches must be empty; {} copies all flags'),
  dryRun: trueOrFalse.describe('Return the changes without writing them'),
})
const patches = z.record(z.string(), z.record(z.string(), z.unknown()).nullable())
type Patches = ReadonlyMap<string, z.infer<typeof patches>[string]>

/** Adds `PATCH /flags`, which changes and deletes several flags in one write. */
export function bulkFlagsRoute(
  app: App,
  { catalog, warningCollector }: Pick<RouteServices, 'catalog' | 'warningCollector'>,
): void {
  app.route({
    method: 'PATCH',
    url: '/flags',
    config: {
      access: writing,
      isSwitchOff: areSwitchOffs,
      operation: {
        tag: 'Flags',
        summary: 'Change or delete several flags, all or none',
        body: patches.describe('A merge patch (RFC 7396) for each flag, by key. null deletes the flag.'),
        headers: ifMatch,
        example: { 'new-checkout': { enabled: false } },
        errorResponses: { ...stale, ...invalid },
        responses: { 200: () => report },
      },
    },
    schema: { querystring: bulkQuery, body: patches },
    preValidation: endStep,
    preHandler: endStep,
    handler: async function changeFlags(request, reply): Promise<FastifyReply> {
      const { query, view } = request
      const { namespace, from, dryRun } = query
      const environment = environmentOfWrite(catalog.ruleset, { ...query, view }, Object.values(request.body))
      const body = byCurrentKeys(request.body, (key) => followRename(reply, catalog, namespace, key))
      const ignored: Warning[] = []
      const copy = from === undefined ? undefined : copier(query, body)
      if (copy && from !== defaultEnvironment) {
        view.checkEnvironments([from as string])
        if (from !== catalog.ruleset.environment(namespace, from as string)) throw noSettings(from as string)
      }
      const to = environment ?? defaultEnvironment
      // A key sees no settings of other environments, so its copy to one of them would change nothing.
      if (copy && to !== defaultEnvironment) view.checkEnvironments([to])
      const isNew = to !== catalog.ruleset.environment(namespace, to)
      const all =
        copy && body.size === 0 ? catalog.ruleset.flags(namespace).filter((flag) => !renamedTo(flag)) : undefined
      const changed = all ? all.map(({ key }) => [key, {}] as const) : [...body]
      /** Flags that were deleted while the copy waited for their locks. */
      const gone = new Set<string>()
      const revisions = changed.map(([key, patch]) => ({
        kind: 'flag' as const,
        namespace,
        key,
        revise(held: object | undefined) {
          const current = catalog.currentKey(namespace, key)
          if (patch !== null && current !== key) throw new RenamedMeanwhile(current)
          if (all && !held) {
            gone.add(key)
            return undefined
          }
          // Throws if the flag does not exist.
          const own = copy ? {} : environmentPatch(environment, patch ?? {})
          const drafted = catalog.flags.draft(namespace, { key, patch: own }, view)
          ignored.push(...placed('flags', key, drafted.ignored))
          const changed = copy ? copy(drafted.definition, isNew) : drafted.definition
          return patch === null ? null : view.complete(held ?? {}, changed)
        },
      }))
      const intentOf = intentsOf(catalog.ruleset, { ...query, environment, view }, body)
      const options = { ...writeOptions(request, query), intentOf, change: 'updated' as const, dryRun }
      const written = await catalog.applyBatch(revisions, options).catch((error) => {
        if (!(error instanceof RenamedMeanwhile)) throw error
      })
      if (!written) return changeFlags.call(this, request, reply)
      const warnings = [...ignored, ...(written.value.warnings ?? [])]
      const report = { ...written.value, unchanged: written.value.unchanged - gone.size, warnings }
      const value = dryRun ? { ...report, ...shownChanges(written.changes, view) } : report
      return sendChanges(reply, { ...written, value }, warningCollector)
    },
  })
}

/** Throws INVALID if the mesh requires an environment that the request does not name. */
function intentsOf(
  ruleset: Ruleset,
  query: z.infer<typeof bulkQuery> & { readonly view: Permissions },
  body: Patches,
): IntentOf {
  if (query.from !== undefined) {
    const named = requireEnvironment(ruleset, query)
    return () => ({ named })
  }
  // The flags that depend on a renamed variation change in the same request.
  const isRenaming = body.values().some(removesVariation)
  const nameIn = (patch: unknown) =>
    isRenaming ? undefined : namedByPatch(ruleset, query, patchIn(query.environment, patch ?? {}))
  const named = new Map(body.entries().map(([key, patch]) => [key, nameIn(patch)]))
  return ({ key }) => ({
    ...intentOfPatch(environmentPatch(query.environment, body.get(key) ?? {}), query),
    named: named.get(key),
  })
}

function areSwitchOffs(body: unknown): boolean {
  const all = Object.values(body as z.infer<typeof patches>)
  return all.length > 0 && all.every(isSwitchOff)
}

/** Lets evaluations pass between the phases of the request, each of which takes 2 ms for 1,000 patches. */
async function endStep(): Promise<void> {
  await yieldEvery([undefined])
}

/** Moves the patches of former keys to their flags. A deletion removes only the name. */
function byCurrentKeys(body: z.infer<typeof patches>, current: (key: string) => string): Patches {
  const named = new Map<string, z.infer<typeof patches>[string]>()
  for (const sent of Object.keys(body)) {
    const patch = body[sent] ?? null
    const key = patch === null ? sent : current(sent)
    // The patch of the new key wins.
    if (key === sent || !Object.hasOwn(body, key)) named.set(key, patch)
  }
  return named
}

/** Returns the changes for the report of a dry run, the deletions first. */
function shownChanges(changes: readonly ResourceChange[], view: Permissions) {
  const isDeletion = ({ after }: ResourceChange) => after === null
  const ordered = [...changes.filter(isDeletion), ...changes.filter((one) => !isDeletion(one))]
  const left = changes.length - changesShownMax
  return {
    changes: ordered.slice(0, changesShownMax).map(({ key, ...change }) => {
      const before = view.flag(withoutProvenance(change.before as Flag))
      const after = view.flag(change.after ?? {})
      return { key, differs: differences(before, after), before, after }
    }),
    ...(left > 0 && { changesLeftOut: left }),
  }
}

/** A misspelled environment would otherwise have the settings of `default`. */
function noSettings(environment: string): FlagsError {
  const message = `names "${environment}", for which no flag has settings`
  const faults = [{ path: 'query.from', message }]
  return new FlagsError('INVALID', `query.from ${message}. Nothing was changed.`, { faults })
}

/** Returns a function that copies the settings of a flag. Throws MALFORMED for a contradictory request. */
function copier(
  { from = defaultEnvironment, environment = defaultEnvironment }: z.infer<typeof bulkQuery>,
  body: Patches,
) {
  const reject = (path: string, message: string) =>
    new FlagsError('MALFORMED', `${path} ${message}. Nothing was changed.`, { faults: [{ path, message }] })
  if (from === environment) throw reject('query.from', `must differ from the environment that changes, ${environment}`)
  const filled = body.entries().find(([, patch]) => patch === null || Object.keys(patch).length > 0)
  if (filled) throw reject(filled[0], 'must be {}, because `from` copies the settings')
  return (flag: FlagDefinition, isNew: boolean) => copied(flag, from, environment, isNew)
}

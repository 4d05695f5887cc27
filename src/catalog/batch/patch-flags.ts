import { copyToEnvironment } from '../../authoring/edits/copy-settings.ts'
import type { Warning } from '../../authoring/warnings/warning.ts'
import { FlagsError } from '../../base/errors.ts'
import type { Steps, YieldEvery } from '../../base/pauses/steps.ts'
import { defaultEnvironment, getEffectiveSettings, toFlagPatch } from '../../evaluation/model/effective-settings.ts'
import { findRenameTarget } from '../../evaluation/model/former-key.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { collectFlagReferences } from '../../evaluation/model/references.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { placed } from '../model/broken-dependents.ts'
import { environmentPatch } from '../model/environment-writes.ts'
import type { ResourceChange, Revision } from '../model/resource-change.ts'
import { namedByPatch, namedByRequest, removesVariation, resolveEnvironment } from '../writes/declared-environments.ts'
import { type FlagStore, followRename } from '../writes/flag-store.ts'
import { parseForkKey } from '../writes/links/fork-keys.ts'
import { type GetIntent, intentOfPatch } from '../writes/stops/intent.ts'
import type { ApplyBatch, BatchWritten } from '../writes/types.ts'
import type { WriteOptions } from '../writes/write-options.ts'

export interface FlagPatches {
  readonly namespace: string
  /** Merge patches by key. Null deletes the flag. */
  readonly patches: Readonly<Record<string, object | null>>
  /** Copies this environment's settings instead. The patches then only select flags, and none selects all. */
  readonly from?: string | undefined
}

export interface PatchFlagsDeps {
  readonly ruleset: Ruleset
  readonly flags: Pick<FlagStore, 'draft'>
  readonly applyBatch: ApplyBatch
  readonly yieldEvery: YieldEvery
}

type Patches = ReadonlyMap<string, object | null>
type Scope = WriteOptions & { readonly namespace: string }

interface Edits {
  readonly patches: Patches
  readonly getIntent: GetIntent
  readonly copy?: (flag: FlagDefinition) => FlagDefinition
}

/** Changes and deletes several flags in one write. Throws the errors of `applyBatch`. */
export async function patchFlags(
  { ruleset, flags, applyBatch, yieldEvery }: PatchFlagsDeps,
  { namespace, patches: sent, from }: FlagPatches,
  options: WriteOptions,
): Promise<BatchWritten> {
  const { permissions } = options
  const environment = resolveEnvironment(ruleset, options, Object.values(sent))
  const scope = { ...options, namespace, environment }
  const current = byCurrentKeys(ruleset, scope, sent)
  const { patches, getIntent, copy } =
    from === undefined
      ? await yieldEvery(planPatches(ruleset, scope, current))
      : planCopy(ruleset, scope, current, from)
  const warnings: Warning[] = []
  const revisions = [...patches].map(([key, patch]): Revision => {
    const revise = (stored: object | undefined) => {
      // Throws if the flag does not exist.
      const draft = flags.draft(
        namespace,
        { key, patch: copy ? {} : environmentPatch(environment, patch ?? {}) },
        permissions,
      )
      warnings.push(...placed('flags', key, draft.ignored))
      return patch && permissions.complete(stored ?? {}, copy?.(draft.definition) ?? draft.definition)
    }
    return { kind: 'flag', namespace, key, revise }
  })
  const written = await applyBatch(revisions, { ...options, getIntent, change: 'updated' })
  if (from !== undefined)
    warnings.push(...written.changes.flatMap((change) => warnOfCopiedForks(change, from, environment)))
  return { ...written, value: { ...written.value, warnings: [...warnings, ...(written.value.warnings ?? [])] } }
}

/** Moves the patches of former keys to their flags. A deletion removes only the name. */
function byCurrentKeys(ruleset: Ruleset, scope: Scope, sent: FlagPatches['patches']): Patches {
  const patches = new Map<string, object | null>()
  for (const [sentKey, patch] of Object.entries(sent)) {
    const key = patch === null ? sentKey : followRename(ruleset, scope.namespace, sentKey, scope)
    // The patch of the new key wins.
    if (key === sentKey || !Object.hasOwn(sent, key)) patches.set(key, patch)
  }
  return patches
}

function* planPatches(ruleset: Ruleset, scope: Scope, patches: Patches): Steps<Edits> {
  // The flags that depend on a renamed variation change in the same request.
  const changesVariations = patches.values().some(removesVariation)
  const intents = new Map<string, ReturnType<GetIntent>>()
  for (const [key, sent] of patches) {
    const patch = toFlagPatch(scope.environment, sent ?? {})
    intents.set(key, { ...intentOfPatch(patch, scope), named: namedByPatch(ruleset, scope, patch, changesVariations) })
    yield
  }
  return { patches, getIntent: ({ key }) => intents.get(key) }
}

function planCopy(ruleset: Ruleset, scope: Scope, selected: Patches, from: string): Edits {
  const { namespace, permissions, environment: to = defaultEnvironment } = scope
  const exists = (name: string) => ruleset.environment(namespace, name) === name
  if (from === to) throw rejection('MALFORMED', 'query.from', `must differ from the environment that changes, ${to}`)
  const filled = selected.entries().find(([, patch]) => patch === null || Object.keys(patch).length > 0)
  if (filled) throw rejection('MALFORMED', filled[0], 'must be {}, because `from` copies the settings')
  // A key sees no settings of other environments, so a copy from or to one of them would be wrong.
  permissions.checkEnvironments([from, to].filter((name) => name !== defaultEnvironment))
  // A misspelled environment would otherwise have the settings of `default`.
  if (!exists(from)) throw rejection('INVALID', 'query.from', `names "${from}", for which no flag has settings`)
  const named = namedByRequest(ruleset, scope)
  const isNew = !exists(to)
  const allFlags = () => ruleset.flags(namespace).filter((flag) => !findRenameTarget(flag))
  return {
    patches: selected.size > 0 ? selected : new Map(allFlags().map(({ key }) => [key, {}])),
    getIntent: () => ({ named }),
    copy: (flag) => copyToEnvironment(flag, from, to, isNew),
  }
}

/** Unlike an override, a fork goes along with the rules, so the target gets the source's members. */
function warnOfCopiedForks(
  { key, before, after }: ResourceChange,
  from: string,
  to = defaultEnvironment,
): readonly Warning[] {
  const listSegments = (flag: object | null) =>
    collectFlagReferences(getEffectiveSettings(flag as FlagDefinition, to).targeting).segments
  const [former, next] = [listSegments(before), listSegments(after)]
  const replacedForks = [...former.keys()].filter((name) => !next.has(name)).map((name) => parseForkKey(name, to))
  const foreign = [...next.keys()].filter(
    (name) => !former.has(name) && (parseForkKey(name, from) || replacedForks.includes(name)),
  )
  return placed(
    'flags',
    key,
    foreign.map((name): Warning => {
      const replaced = [...former.keys()].find((one) => parseForkKey(one, to) === name)
      const message = `points ${to} to the segment ${name}${replaced ? ` instead of ${replaced}` : ''}, so it gets the members that were imported for ${from}`
      return { code: 'SEGMENT_OF_OTHER_ENVIRONMENT', path: '', message }
    }),
  )
}

function rejection(code: 'MALFORMED' | 'INVALID', path: string, message: string): FlagsError {
  return new FlagsError(code, `${path} ${message}. Nothing was changed.`, { faults: [{ path, message }] })
}

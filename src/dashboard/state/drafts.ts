import { computed, effect, signal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { findAffectedEnvironments } from '../../authoring/edits/affected.ts'
import { createMergePatch, findEditConflicts, mergeEdits, withPart } from '../../authoring/edits/merge-edits.ts'
import { diffParts, splitIntoParts, toPartPath } from '../../authoring/edits/parts.ts'
import { findRenamedVariations, withRenamed } from '../../authoring/warnings/renamed-variations.ts'
import { clusterNow } from '../../base/cluster-clock.ts'
import { isObject } from '../../base/is-object.ts'
import { findRolloutShare, resolveDefaultResult } from '../../evaluation/model/served.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'
import { buildApiPath, callApi, get, getRetryDelayMs, type Issue, Problem } from '../api/client.ts'
import type { EvaluationContext, Flag, Warning } from '../api/types.ts'
import { parseIssues } from '../changes/describe-issue.ts'
import { environment, flags, namespace } from './scope.ts'
import { isMine, patchFlag, storeWrittenFlag, write } from './writes.ts'

/** The edited version of a flag, and the version at the start of the edit. */
export interface Draft {
  readonly base: Flag
  readonly mine: Flag
  /** Called once the draft is saved, or with the proposal's ID once it is proposed. Further edits keep it. */
  readonly onSaved?: (proposalId?: string) => void
}

/** By namespace and key, so that a draft stays when the user opens another flag. */
const drafts = signal<ReadonlyMap<string, Draft>>(new Map())
const hasDrafts = computed(() => drafts.value.size > 0)
/** The flag that is open. */
export const openKey = signal<string | undefined>(undefined)

export const draft = computed(() => drafts.value.get(`${namespace.value}|${openKey.value}`))

/** Returns the draft of a flag if it affects the environment. */
export function findDraft({ namespace, key }: Pick<Flag, 'namespace' | 'key'>, environment: string): Draft | undefined {
  const held = drafts.value.get(`${namespace}|${key}`)
  return held && findAffectedEnvironments(held.base, held.mine, [environment]).length > 0 ? held : undefined
}

/** The open flag with the unsaved changes. */
export const shown = computed(() => draft.value?.mine ?? flags.value.get(openKey.value ?? ''))

/** Replaces the draft of a flag, or removes it if it changes nothing. */
export function setDraft(next: Draft): void {
  const { namespace, key } = next.base
  const all = new Map(drafts.peek())
  if (sameJson(next.base, next.mine)) all.delete(`${namespace}|${key}`)
  else all.set(`${namespace}|${key}`, { ...all.get(`${namespace}|${key}`), ...next })
  drafts.value = all
}

/** Replaces the draft of the open flag. */
export function updateDraft(mine: Flag): void {
  const base = draft.peek()?.base ?? flags.peek().get(mine.key)
  if (base) setDraft({ base, mine })
}

/**
 * Sets a part of the selected environment, such as `rules` or `fallthrough`. Undefined inherits it from `default`. An
 * empty list that replaces no other one, such as after the removal of a new rule, is no change.
 */
export function setPart(name: string, value: unknown): void {
  const flag = shown.peek()
  const base = draft.peek()?.base ?? flag
  if (!flag || !base) return
  const path = toPartPath(environment.peek(), name)
  const inherits = path !== name && splitIntoParts(flag).has(name)
  const isRestored = sameJson(value, []) && !splitIntoParts(base).has(path) && !inherits
  reviseIfChanged(base, withPart(flag, path, isRestored ? undefined : value))
}

/** Returns whether an edited flag is on, and its percentage if it has one. JSON from users can have any structure. */
export function readDraftState(
  flag: Flag,
  environment: string,
): { readonly enabled: boolean; readonly share?: number } {
  try {
    const served = resolveDefaultResult(flag, environment, clusterNow())
    return { enabled: served.enabled, share: findRolloutShare(flag, served) }
  } catch {
    return { enabled: false }
  }
}

/** Turns the flag of a draft on or off in the selected environment. As on the node, this ends its schedule. */
export function switchDraft({ base, mine }: Draft, enabled: boolean): void {
  const name = environment.peek()
  const isRestored = resolveDefaultResult(base, name, clusterNow()).enabled === enabled
  const parts = isRestored ? splitIntoParts(base) : new Map([[toPartPath(name, 'enabled'), enabled]])
  const switches = ['enabled', 'switchSchedule'].map((part) => toPartPath(name, part))
  reviseIfChanged(
    base,
    switches.reduce((flag, path) => withPart(flag, path, parts.get(path)), mine),
  )
}

/** Ignores differences such as an environment without settings. */
function reviseIfChanged(base: Flag, next: Flag): void {
  updateDraft(diffParts(base, next).length > 0 ? next : base)
}

/** Sets metadata of the flag, such as `owner`. Undefined removes it. */
export function setMetadata(path: string, value: unknown): void {
  const flag = shown.peek()
  if (flag) updateDraft(withPart(flag, path, value))
}

/**
 * Merges other writes of this tab, such as switches, into the draft. If both changed the same setting, the user has to
 * select a version.
 */
effect(() => {
  const held = draft.value
  const flag = held && flags.value.get(held.base.key)
  if (!flag || flag.version === held.base.version || !isMine(flag.version)) return
  const { base, mine } = held
  if (findEditConflicts(base, mine, flag).length > 0) return
  setDraft({ base: flag, mine: mergeEdits(base, mine, flag, new Set()) })
})

/** Keeps only the edits since `saved`, as changes of `base`. */
function removeSaved(saved: Flag, base: Flag, proposalId?: string): void {
  const held = drafts.peek().get(`${saved.namespace}|${saved.key}`)
  if (!held) return
  held.onSaved?.(proposalId)
  setDraft({ base, mine: mergeEdits(saved, held.mine, base, new Set()), onSaved: undefined })
}

/**
 * Writes only the changes of the draft. Throws Problem with the status 412 if another user saved the flag in the
 * meantime.
 */
export async function saveDraft({ base, mine }: Draft, reason: string): Promise<void> {
  const query = { namespace: base.namespace, reason }
  const onProposed = (id?: string) => removeSaved(mine, base, id)
  // The user can save before the verdict on the last edit arrives.
  const reviewed = verdict.peek()?.warnings
  const patch = createMergePatch(base, mine) as object
  const dependents = listRenamedDependents({ base, mine })
  if (dependents.length > 0) {
    const all = [{ before: base, after: mine }, ...dependents]
    const patches = listPatches({ base, mine })
    // Each flag must be as old as the newest version that the page has seen.
    const version = all
      .map(({ before }) => before.version)
      .sort()
      .at(-1)
    const headers = { 'if-match': `"${version}"` }
    await write(base.key, '/flags', { method: 'PATCH', body: patches, headers, query, onProposed, reviewed })
    const written = await get<Flag>(buildApiPath('flags', base.key), { namespace: base.namespace })
    storeWrittenFlag(written)
    removeSaved(mine, written)
    return
  }
  const headers = { 'if-match': `"${base.version}"` }
  removeSaved(mine, await patchFlag(base.key, patch, { headers, query, onProposed, reviewed }))
}

/** Returns the merge patch of each flag that saving the draft changes. */
export function listPatches({ base, mine }: Draft): Readonly<Record<string, object>> {
  const all = [{ before: base, after: mine }, ...listRenamedDependents({ base, mine })]
  return Object.fromEntries(all.map(({ before, after }) => [before.key, createMergePatch(before, after) as object]))
}

/** Returns the flags that require a variation which the draft renames, before and after the new name. */
export function listRenamedDependents({
  base,
  mine,
}: Draft): readonly { readonly before: Flag; readonly after: Flag }[] {
  // JSON from users can have any structure. An outdated draft is merged first.
  const isCurrent = flags.value.get(base.key)?.version === base.version
  const names = isCurrent && isObject(mine.variations) ? findRenamedVariations(base, mine) : new Map<string, string>()
  if (names.size === 0) return []
  return [...flags.value.values()]
    .filter(({ key }) => key !== base.key)
    .map((before) => ({ before, after: withRenamed(before, base.key, names) }))
    .filter(({ before, after }) => !sameJson(before, after))
}

/** The result of validating a draft on the node. */
export interface DraftValidation {
  readonly draft: Draft
  readonly contexts: readonly EvaluationContext[]
  readonly problem?: Problem
  /** Faults in a valid draft that cause errors in evaluations. */
  readonly faults: readonly Issue[]
  readonly warnings: readonly Warning[]
  /** The results for the contexts. */
  readonly results: readonly WhatIf[]
}

/** Response of `POST /whatif`. */
interface WhatIfResponse extends Partial<Pick<DraftValidation, 'warnings'>>, Pick<DraftValidation, 'results'> {
  readonly fault?: string
}

export interface WhatIf {
  readonly context: EvaluationContext
  readonly before: { readonly variation?: string } | null
  readonly after: { readonly variation?: string } | null
  readonly changes: boolean
}

export const verdict = signal<DraftValidation | undefined>(undefined)
/** Contexts for the preview of affected users. */
export const subjects = signal<readonly EvaluationContext[]>([])

/** Milliseconds without input before the page sends the request. */
const restMs = 200
let timer: ReturnType<typeof setTimeout> | undefined
let asking: AbortController | undefined

effect(() => {
  const held = draft.value
  const query = { namespace: namespace.value, environment: environment.value }
  const contexts = subjects.value
  clearTimeout(timer)
  asking?.abort()
  if (!held) {
    verdict.value = undefined
    return
  }
  timer = setTimeout(() => void judge(held, query, contexts), restMs)
})

async function judge(
  draft: Draft,
  query: Record<string, string>,
  contexts: readonly EvaluationContext[],
): Promise<void> {
  asking = new AbortController()
  const { signal } = asking
  const { base, mine } = draft
  const body = { key: base.key, patch: createMergePatch(base, mine), contexts }
  try {
    const { body: response } = await callApi<WhatIfResponse>('/whatif', {
      method: 'POST',
      query,
      body,
      signal,
      warnings: 'caller',
    })
    const { fault = '', warnings = [], results } = response
    const renamed = new Set(listRenamedDependents(draft).map(({ before }) => joinPath('flags', before.key)))
    const left = warnings.filter(({ dependent = '' }) => !renamed.has(dependent))
    verdict.value = { draft, contexts, faults: parseIssues(fault), warnings: left, results }
  } catch (error) {
    if (error instanceof Problem)
      verdict.value = { draft, contexts, problem: error, faults: [], warnings: [], results: [] }
    const waitMs = getRetryDelayMs(error)
    if (waitMs !== undefined && !signal.aborted) timer = setTimeout(() => void judge(draft, query, contexts), waitMs)
  }
}

/** Makes the browser confirm before closing or reloading a tab with unsaved changes, which would be lost. */
export function useUnsaved(): void {
  const isUnsaved = hasDrafts.value
  useEffect(() => {
    if (!isUnsaved) return
    const ask = (event: Event) => event.preventDefault()
    addEventListener('beforeunload', ask)
    return () => removeEventListener('beforeunload', ask)
  }, [isUnsaved])
}

import type { Warning } from '../../authoring/warnings/warning.ts'
import { FlagsError } from '../../base/errors.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import type { Segment, SegmentDefinition } from '../../evaluation/model/model.ts'
import { describeSegmentKey, parseOverrideKey, toSharedKey } from '../../evaluation/model/override-keys.ts'
import { readPartKeys } from '../../evaluation/model/part-keys.ts'
import { extractStamp } from '../../evaluation/model/version-order.ts'
import { type Revision, withoutProvenance } from '../model/resource-change.ts'
import { needsParts, splitUp } from '../model/segment-parts.ts'
import type { Catalog } from '../ports.ts'
import { checkPreconditions, withoutPreconditions } from '../writes/preconditions.ts'
import type { BatchWritten } from '../writes/types.ts'
import type { WriteOptions } from '../writes/write-options.ts'
import { hasSameMembers } from './has-same-members.ts'
import { overrideNotFound, ScopedSegments, type SegmentAddress } from './scoped-segments.ts'
export interface Promotion extends SegmentAddress {
  readonly environment: string
  /** The environment that gets a copy. Without it, the override replaces the shared segment and is removed. */
  readonly to?: string | undefined
  /** Allows discarding changes that the target has had since the override was created. */
  readonly overwrite?: boolean | undefined
}

/** How many of the override's versions to search for an earlier promotion. */
const versionsMax = 50

/** `If-Match` refers to the override. Throws NOT_FOUND, MERGE_CONFLICT, and the errors of `applyBatch`. */
export async function promoteOverride(
  catalog: Catalog,
  promotion: Promotion,
  options: WriteOptions,
): Promise<BatchWritten> {
  const { ruleset, segments, registers } = catalog
  const { namespace, environment, to, overwrite } = promotion
  const { permissions } = options
  const key = toSharedKey(promotion.key)
  const scoped = new ScopedSegments(catalog)
  const sourceKey = scoped.resolveKey(promotion, permissions)
  const targetKey = to === undefined ? key : scoped.resolveKey({ namespace, key, environment: to }, permissions)
  if (targetKey === key) permissions.checkWrite(namespace, ['segment'])
  const source = sourceKey === key ? undefined : segments.get(namespace, sourceKey)
  if (!source) throw overrideNotFound(promotion)
  if (to === environment)
    throw new FlagsError('MALFORMED', `The override is already in ${to}. Nothing was changed. Choose another target.`)
  checkPreconditions({ kind: 'segment', key, before: source }, options)

  const target = segments.get(namespace, targetKey) ?? segments.get(namespace, key)
  const warnings: Warning[] = []
  if (target && !overwrite && (await registers.yieldEvery(hasDiverged(catalog, source, target)))) {
    const message = `The segment ${describeSegmentKey(target.key)} has changed since the override in ${environment} was created, and promoting would discard those changes`
    if (options.kind !== 'preview')
      throw new FlagsError('MERGE_CONFLICT', `${message}. Nothing was changed. To promote anyway, use --overwrite.`, {
        apiAdvice: 'The query parameter is `overwrite`.',
      })
    warnings.push({ code: 'WRITE_REJECTED', path: '', message })
  }

  const read = (name: string) => ruleset.segment(namespace, name)
  const body = { ...withoutProvenance(source), key: targetKey }
  const bodies = needsParts(body, read(targetKey)) ? await registers.yieldEvery(splitUp(body, read)) : [body]
  const removed = targetKey === key ? [sourceKey, ...readPartKeys(read(sourceKey) ?? {})] : []
  const revisions = [
    ...bodies.map((one): Revision => ({ kind: 'segment', namespace, key: one.key, revise: () => one })),
    ...removed.map((name): Revision => ({ kind: 'segment', namespace, key: name, revise: () => null })),
  ]
  const written = await catalog.applyBatch(revisions, { ...withoutPreconditions(options), change: 'updated' })
  return { ...written, value: { ...written.value, warnings: [...warnings, ...(written.value.warnings ?? [])] } }
}

/** True if the target has changed since the override was created, other than by an earlier promotion of it. */
function* hasDiverged({ ruleset, segments }: Catalog, source: Segment, target: Segment): Steps<boolean> {
  const { namespace, key } = source
  const { birth } = ruleset.generation('segment', namespace, key)
  if (extractStamp(target.version) <= birth || hasSameMembers(source, target)) return false
  // A long segment's history lacks its users, and only a promotion to an environment leaves the override in place.
  if (!parseOverrideKey(target.key) || readPartKeys(ruleset.segment(namespace, key) ?? {}).length > 0) return true
  const history = yield* segments.readHistory(namespace, key, versionsMax)
  const promoted = history.find(({ version }) => version < target.version)
  return !hasSameMembers((promoted?.after ?? undefined) as SegmentDefinition | undefined, target)
}

import { abbreviateList } from '../../../base/text/list-text.ts'
import type { SegmentDefinition } from '../../../evaluation/model/model.ts'
import { parseOverrideKey } from '../../../evaluation/model/override-keys.ts'
import { partMark } from '../../../evaluation/model/part-keys.ts'
import { collectSegmentReferences } from '../../../evaluation/model/references.ts'
import type { ResourceChange } from '../../model/resource-change.ts'
import type { Finding, PendingWrite } from '../pending-write.ts'
import { OverrideIndex } from './override-index.ts'
/** Rejects a shared segment that would bypass an override, and warns about edits that an override hides. */
export function* checkOverrides({
  changes,
  others,
  stored,
  options,
  isSingle,
}: PendingWrite): Iterable<Finding | undefined> {
  const segmentChanges = changes.filter(({ kind }) => kind === 'segment')
  for (const [namespace, own] of Map.groupBy(segmentChanges, (change) => change.namespace)) {
    // `others` lacks the overrides that an import prunes.
    const index = new OverrideIndex(isSingle ? stored : others, namespace, own)
    const warned = new Set<string>()
    for (const change of own) {
      if (!change.after || parseOverrideKey(change.key)) continue
      yield findBypass(index, change, change.after as SegmentDefinition)
      const [key = ''] = change.key.split(partMark)
      const hiding = index.listEnvironments(key).filter((name) => options.permissions.seesEnvironment(name))
      if (!change.before || hiding.length === 0 || warned.has(key)) continue
      warned.add(key)
      const message = `this change does not reach ${abbreviateList(hiding, 10)}, where ${key} has an override`
      yield { change, faults: [], warning: { code: 'OVERRIDDEN', path: '', message } }
    }
    const cause = own.find(({ key, before, after }) => !(before && after) && parseOverrideKey(key)?.isPart === false)
    if (!cause) continue
    for (const segment of others.segments(namespace))
      if (!parseOverrideKey(segment.key)) yield findBypass(index, cause, segment)
  }
}

/** A shared segment can only include shared ones, so it needs an override wherever one of those has one. */
function findBypass(index: OverrideIndex, change: ResourceChange, outer: SegmentDefinition): Finding | undefined {
  for (const inner of collectSegmentReferences(outer).segments.keys()) {
    const name = index.listEnvironments(inner).find((one) => !index.listEnvironments(outer.key).includes(one))
    if (name === undefined) continue
    const advice = change.after
      ? `First run flags-mesh segments set ${outer.key} -e ${name}, or promote ${inner}`
      : `Promote or discard that of ${inner} first`
    const message = `${outer.key} includes ${inner}, so it needs an override in ${name} as long as ${inner} has one. ${advice}`
    return { change, faults: [{ path: '', message }] }
  }
  return undefined
}

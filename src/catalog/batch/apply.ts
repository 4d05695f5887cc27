import { type ErrorCode, FlagsError, type InputFault } from '../../base/errors.ts'
import { faultsListedMax } from '../../base/limits.ts'
import type { RegisterChange } from '../../base/register.ts'
import { resourceKey } from '../../base/register-keys.ts'
import type { Existing } from '../../evaluation/compile/check/check-references.ts'
import type { DefinitionSource } from '../../evaluation/model/dependents.ts'
import type { Flag, FlagDefinition, Segment, SegmentDefinition } from '../../evaluation/model/model.ts'
import type { ChangeLog } from '../audit-log/change-log.ts'
import { ChangeSummary } from '../model/change-summary.ts'
import type { ResourceChange, Revision } from '../model/resource-change.ts'
import { type ResourceModel, registersOf, type Stored } from '../model/resource-model.ts'
import { unchangedPartsOf } from '../model/segment-parts.ts'
import type { Pause } from '../run-with-pauses.ts'
import { type DurableWrites, nothingWritten } from '../writes/durable-writes.ts'
import type { KeyLocks } from '../writes/key-locks.ts'
import type { WritePolicies } from '../writes/policies.ts'
import { checkAllPreconditions } from '../writes/preconditions.ts'
import { checkWrite, logged } from '../writes/resource-writer.ts'
import type { ApplyBatch, BatchOptions } from '../writes/types.ts'
import type { WriteOptions } from '../writes/write-options.ts'
import { type Definition, type Planned, referenceFaults, within } from './faults.ts'

export interface BatchParts {
  readonly flags: ResourceModel<FlagDefinition, Flag>
  readonly segments: ResourceModel<SegmentDefinition, Segment>
  readonly ruleset: Existing & DefinitionSource
  readonly writes: DurableWrites
  readonly locks: KeyLocks
  readonly log: ChangeLog
  readonly policies: WritePolicies
  readonly pause: Pause
}

/**
 * Returns a function that writes several changes under one stamp, all or none. It checks the result as a whole, so that
 * a flag and its prerequisite can go together. Throws INVALID, NOT_FOUND, FORBIDDEN and VERSION_MISMATCH.
 */
export function createApplyBatch(parts: BatchParts): ApplyBatch {
  const { ruleset, writes, locks, log, policies, pause } = parts
  return async (revisions, options) => {
    const keys = revisions.map(({ kind, namespace, key }) => resourceKey(kind, namespace, key))
    const { spread, ...written } = await locks.run(keys, async () => {
      if (!options.dryRun) writes.check()
      const checkVersions = () => checkVersionsOf(parts, revisions, options)
      checkVersions()
      const flags = await plan(parts.flags, revisions, { pause, options })
      const segments = await plan(parts.segments, revisions, { pause, options })
      refuse([...flags.faults, ...segments.faults])
      refuse(await referenceFaults(ruleset, { flags: flags.planned, segments: segments.planned }, pause))
      const planned = [...flags.planned, ...segments.planned]
      const changes = [
        ...flags.planned.map((one) => changeOf('flag', one)),
        ...segments.planned.map((one) => changeOf('segment', one)),
      ]
      const counts = new ChangeSummary(changes, ruleset.segment).count(revisions)
      const { change, also = [] } = options
      const checked = options.restores && changes.every(options.restores) ? [] : changes
      if (options.dryRun) {
        const { warnings } = await policies.preview(checked, options)
        return { value: warnings.length > 0 ? { ...counts, warnings } : counts, changes, spread: nothingWritten }
      }
      if (planned.length + also.length === 0) return { value: counts, changes, spread: writes.writeNothing() }
      const all = { ...(await policies.all(checked, options)), change, resources: planned.length }
      const registers = [
        ...(await loggedRegisters({ log, pause }, parts.flags, flags.planned, all)),
        ...(await loggedRegisters({ log, pause }, parts.segments, segments.planned, all)),
        ...also,
      ]
      // Changes of peers can arrive while the node plans a large write.
      checkVersions()
      return { value: counts, changes, spread: (await writes.write(registers, options.ack)).spread }
    })
    return { ...written, ...(await spread) }
  }
}

/** Throws FORBIDDEN before VERSION_MISMATCH, whose message reveals existing resources. */
function checkVersionsOf(
  { flags, segments, log }: Pick<BatchParts, 'flags' | 'segments' | 'log'>,
  revisions: readonly Revision[],
  options: WriteOptions,
): void {
  for (const { namespace } of revisions) options.view?.checkWrite(namespace)
  if (options.ifMatch === undefined && options.ifNoneMatch === undefined) return
  const targets = revisions.map(({ kind, namespace, key }) => {
    return { kind, key, before: (kind === 'flag' ? flags : segments).get(namespace, key) }
  })
  checkAllPreconditions(targets, options, log)
}

export function changeOf(
  kind: ResourceChange['kind'],
  { namespace, key, before, after }: Planned<object, object>,
): ResourceChange {
  return { kind, namespace, key, before: before ?? null, after }
}

function refuse(faults: readonly InputFault[]): void {
  if (faults.length === 0) return
  const message = `${faults.length === 1 ? 'One change is' : `${faults.length} changes are`} not possible. Nothing was stored.`
  throw new FlagsError('INVALID', message, { faults: faults.slice(0, faultsListedMax) })
}

/** Errors that concern the whole write, not one of its changes. */
const wholeRefusals: readonly ErrorCode[] = ['FORBIDDEN', 'VERSION_MISMATCH']

/**
 * Determines the changed resources of one kind. Throws FORBIDDEN before other errors, because their messages reveal
 * existing resources.
 */
async function plan<D extends Definition, T extends D & Stored>(
  model: ResourceModel<D, T>,
  revisions: readonly Revision[],
  { pause, options }: { readonly pause: Pause; readonly options: BatchOptions },
): Promise<{ readonly planned: readonly Planned<D, T>[]; readonly faults: readonly InputFault[] }> {
  const planned: Planned<D, T>[] = []
  const faults: InputFault[] = []
  for (const { kind, namespace, key, revise } of revisions) {
    if (kind !== model.kind) continue
    await pause()
    const before = model.get(namespace, key)
    const held = before && model.definition(before)
    try {
      const body = revise(held)
      if (body === undefined) continue
      const after = body === null ? null : model.settle(model.parse(namespace, body, held))
      const change = planOne(model, { namespace, key, before, after }, options)
      if (change) planned.push(change)
    } catch (error) {
      if (!(error instanceof FlagsError) || wholeRefusals.includes(error.code)) throw error
      options.view?.checkFaults(namespace, error.faults)
      const found = error.faults.length > 0 ? error.faults : [{ path: '', message: error.message }]
      faults.push(...found.map((fault) => within(kind, key, fault)))
    }
  }
  return { planned, faults }
}

/** Returns undefined for a definition that changes nothing. Throws FORBIDDEN. */
export function planOne<D extends Definition, T extends D & Stored>(
  model: ResourceModel<D, T>,
  { namespace, key, before, after }: Omit<Planned<D, T>, 'life' | 'own'>,
  options: WriteOptions,
): Planned<D, T> | undefined {
  const life = model.generation(namespace, key)
  const own = registersOf(model, before, after, { ...life, by: options.actor.name })
  if (own.length === 0) return undefined
  checkWrite(model, { namespace, key, after }, own, options)
  return { namespace, key, before, after, life, own }
}

/** Returns the registers of all changes, each with its log entry. */
export async function loggedRegisters<D extends Definition, T extends D & Stored>(
  { log, pause }: Pick<BatchParts, 'log' | 'pause'>,
  model: ResourceModel<D, T>,
  planned: readonly Planned<D, T>[],
  options: BatchOptions & { readonly resources: number },
): Promise<readonly RegisterChange[]> {
  const registers: RegisterChange[] = []
  const unchangedParts = model.kind === 'segment' ? unchangedPartsOf(planned, model.get) : () => undefined
  for (const one of planned) {
    await pause()
    const { namespace, key, before, after, life } = one
    const others = unchangedParts(one)
    const authorship = { ...life, by: options.actor.name, others }
    const own = others === undefined ? one.own : registersOf(model, before, after, authorship)
    const change = after === null ? 'deleted' : before || options.change !== 'updated' ? options.change : 'created'
    const entry = { change, namespace, key, before: before?.version ?? null, after, life, resources: options.resources }
    for (const register of logged(log, model, entry, own, options)) registers.push(register)
  }
  return registers
}

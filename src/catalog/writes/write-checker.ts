import type { Warning } from '../../authoring/warnings/warning.ts'
import type { Now } from '../../base/clock.ts'
import { FlagsError, type InputIssue } from '../../base/errors.ts'
import { dependentsListedMax, issuesListedMax } from '../../base/limits.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import { mapInSteps, runAtOnce } from '../../base/pauses/steps.ts'
import type { RegisterChange } from '../../base/register.ts'
import type { Permissions } from '../audit-log/permissions.ts'
import { placed } from '../model/broken-dependents.ts'
import type { RequiredApproval, ResourceChange } from '../model/resource-change.ts'
import { checks } from './checks.ts'
import { SegmentLinker } from './links/segment-linker.ts'
import { type Definitions, type Finding, type PendingWrite, resourceId, untouched, within } from './pending-write.ts'
import type { WritePolicies } from './policies.ts'
import type { GetIntent } from './stops/intent.ts'
import type { WriteOptions } from './write-options.ts'

export interface WriteCheckerDeps {
  readonly ruleset: Definitions & PendingWrite['environments']
  readonly stops: PendingWrite['stops']
  readonly log: PendingWrite['log']
  readonly now: () => Now
  readonly policies: WritePolicies
  /** Returns the error with which the quota rejects these registers, if it does. */
  readonly quotaError: (registers: readonly RegisterChange[]) => FlagsError | undefined
}

/** A single write that has passed the checks and the policies. */
export interface Admitted {
  /** The same object unless a check has adjusted it. */
  readonly change: ResourceChange
  readonly warnings: readonly Warning[]
  /** The options for the log entry. */
  readonly options: WriteOptions
}

/** Changes that have passed the checks. */
export interface Accepted {
  /**
   * In the order of the request, followed by the dependents of added and removed overrides. A change that needed no
   * adjustment is the same object.
   */
  readonly changes: readonly ResourceChange[]
  readonly warnings: readonly Warning[]
}

/** What would block an otherwise valid write. Dry runs and previews report this instead of failing. */
export interface Forecast {
  readonly warnings: readonly Warning[]
  readonly approvals: readonly RequiredApproval[]
}

/** The result of the checks for a single write that is not stored. */
export interface Preview<D> extends Forecast {
  /** The definition that the write would store, if a check adjusts it. */
  readonly adjusted: D | undefined
  /** The reasons for which the write would be invalid. */
  readonly faults: readonly InputIssue[]
}

/**
 * Runs the list in `checks.ts` for all kinds of writes. Each write takes the same steps:
 * 1. The caller parses the definitions, and checks versions and rights, because faults reveal other flags.
 * 2. Segment references are linked to overrides, and the checks reject or adjust the changes.
 * 3. Environment policies and the quota admit the adjusted changes. A dry run reports them instead.
 */
export class WriteChecker {
  readonly #deps: WriteCheckerDeps

  constructor(deps: WriteCheckerDeps) {
    this.#deps = deps
  }

  /** Checks a single write without a pause, and admits it unless it is a dry run. Throws INVALID and the errors of policies. */
  checkWrite(requested: ResourceChange, options: WriteOptions): Admitted {
    const { change, findings, linker } = this.#checkOne(requested, options, this.#deps.ruleset)
    const rejected = findings.filter(({ faults }) => faults.length > 0)
    if (rejected.length > 0) throw errorOfOne(change, rejected)
    const accepted = adjusted(change, findings, linker)
    return {
      change: accepted,
      warnings: collectWarnings(findings),
      options: options.kind === 'preview' ? options : this.#deps.policies.one(accepted, options),
    }
  }

  /** Returns everything that `checkWrite` and the quota would object to, limited to what the caller may see. */
  preview<D>(
    requested: ResourceChange,
    toRegisters: (after: D) => readonly RegisterChange[],
    options: WriteOptions,
  ): Preview<D> {
    const { permissions } = options
    const { change, findings, linker } = this.#checkOne(requested, options, seenBy(permissions, this.#deps.ruleset))
    const accepted = findings.filter(({ faults }) => faults.length === 0)
    const result = adjusted(change, accepted, linker)
    const after = result.after as D
    const { warnings, approvals } = runAtOnce(this.forecast([result], toRegisters(after), options))
    const isSeen = ({ path }: InputIssue) => permissions.seesPath(path)
    return {
      adjusted: result === requested ? undefined : after,
      faults: findings.flatMap(({ faults }) => faults).filter(isSeen),
      warnings: [...collectWarnings(accepted), ...warnings].filter(isSeen),
      approvals,
    }
  }

  /** Checks the changes of a batch or an import as a whole. Throws INVALID. */
  *checkBatch(requested: readonly ResourceChange[], options: WriteOptions): Steps<Accepted> {
    const { changes, findings, linker } = yield* this.#checkAll(requested, options)
    const rejected = findings.filter(rejectsBatch)
    rejectBatch(rejected.flatMap(batchIssues))
    const error = rejected[0]?.error
    // Earlier releases accepted dry runs that a policy rejects.
    if (error && options.kind !== 'preview') throw error
    const byChange = Map.groupBy(findings, ({ change }) => change)
    return {
      changes: changes.map((change) => adjusted(change, byChange.get(change) ?? [], linker)),
      warnings: findings.flatMap(({ change, faults, warning }) =>
        placed(`${change.kind}s`, change.key, warning ? [warning] : faults.map(rejectionWarning)),
      ),
    }
  }

  /**
   * Returns the findings that `checkBatch` would reject, so that an import can report or skip those definitions.
   * Everything stored in the `replaced` namespaces counts as deleted.
   */
  *rejected(
    requested: readonly ResourceChange[],
    options: WriteOptions,
    replaced: ReadonlySet<string>,
  ): Steps<readonly Finding[]> {
    const { changes, findings } = yield* this.#checkAll(requested, options, outside(this.#deps.ruleset, replaced))
    const origins = new Map(requested.map((change, index) => [changes[index], change]))
    return findings.filter(rejectsBatch).flatMap((finding) => {
      const change = origins.get(finding.change)
      return change ? { ...finding, change } : []
    })
  }

  /** Applies the environment policies to the result of `checkBatch`, and returns the options for the write. */
  admit(changes: readonly ResourceChange[], options: WriteOptions): Steps<WriteOptions> {
    return this.#deps.policies.all(changes, options)
  }

  /** Returns what `admit` and the quota would object to. */
  *forecast(
    changes: readonly ResourceChange[],
    registers: readonly RegisterChange[],
    options: WriteOptions,
  ): Steps<Forecast> {
    const { warnings, approvals } = yield* this.#deps.policies.preview(changes, options)
    const full = this.#deps.quotaError(registers)
    return {
      warnings: full ? [...warnings, rejectionWarning({ path: '', message: full.message })] : warnings,
      approvals: approvals.filter(({ environment }) => options.permissions.seesEnvironment(environment)),
    }
  }

  #checkOne(requested: ResourceChange, options: WriteOptions, stored: Definitions) {
    const linker = new SegmentLinker(stored, [requested])
    const change = linker.link(requested)
    const { policies, stops, log, now } = this.#deps
    const write: PendingWrite = {
      changes: [change],
      options,
      isSingle: true,
      stored,
      others: stored,
      policies,
      environments: this.#deps.ruleset,
      stops,
      log,
      nowMs: now().wallMs,
    }
    const findings: Finding[] = []
    for (const check of checks) for (const finding of check(write)) if (finding) findings.push(finding)
    return { change, findings, linker }
  }

  *#checkAll(requested: readonly ResourceChange[], options: WriteOptions, staying: Definitions = this.#deps.ruleset) {
    const { ruleset: stored, policies, stops, log, now } = this.#deps
    const linker = new SegmentLinker(staying, requested)
    const dependents = yield* linker.linkDependents()
    const changes = [...(yield* mapInSteps(requested, (change) => linker.link(change))), ...dependents]
    const dependentIds = new Set(dependents.map(resourceId))
    const getIntent: GetIntent = (flag) =>
      dependentIds.has(resourceId({ ...flag, kind: 'flag' })) ? { named: 'override' } : options.getIntent?.(flag)
    const others = untouched(staying, new Set(changes.map(resourceId)))
    const write: PendingWrite = {
      changes,
      options: dependents.length > 0 ? { ...options, getIntent } : options,
      isSingle: false,
      stored,
      others,
      policies,
      environments: this.#deps.ruleset,
      stops,
      log,
      nowMs: now().wallMs,
    }
    const findings: Finding[] = []
    for (const check of checks) {
      // A check can begin with an index of all changes.
      yield
      for (const finding of check(write)) {
        if (finding) findings.push(finding)
        yield
      }
    }
    return { changes, findings, linker }
  }
}

/** Throws INVALID if a batch has faults. Their paths start with the key. */
export function rejectBatch(issues: readonly InputIssue[]): void {
  if (issues.length === 0) return
  const message = `${issues.length === 1 ? 'One change is' : `${issues.length} changes are`} not possible. Nothing was stored.`
  throw new FlagsError('INVALID', message, { faults: issues.slice(0, issuesListedMax) })
}

/** Returns the warning of a dry run or a preview for a fault that the write rejects. */
function rejectionWarning({ path, message }: InputIssue): Warning {
  return { code: 'WRITE_REJECTED', path, message }
}

function rejectsBatch({ faults, warning }: Finding): boolean {
  return faults.length > 0 && !warning
}

function batchIssues({ change: { kind, key, after }, faults, error }: Finding): readonly InputIssue[] {
  if (error) return []
  return after === null ? faults : faults.map((issue) => within(kind, key, issue))
}

function errorOfOne({ kind, key, after }: ResourceChange, rejected: readonly Finding[]): FlagsError {
  const faults = rejected.flatMap((finding) => (finding.error ? [] : finding.faults))
  const error = rejected[0]?.error
  if (error && faults.length === 0) return error
  if (after) return new FlagsError('INVALID', `The ${kind} "${key}" is invalid. Nothing was stored.`, { faults })
  const others = faults.length === 1 ? '1 other refers to it' : `${faults.length} others refer to it`
  const message = `The ${kind} "${key}" is in use: ${others}. Nothing was deleted. Change them first.`
  return new FlagsError('INVALID', message, { faults: faults.slice(0, dependentsListedMax) })
}

function adjusted(change: ResourceChange, findings: readonly Finding[], linker: SegmentLinker): ResourceChange {
  let { after } = change
  for (const { adjust } of findings) if (adjust && after) after = adjust(after)
  // A check can bring back stored settings, along with their former links.
  return after === change.after ? change : linker.link({ ...change, after })
}

function collectWarnings(findings: readonly Finding[]): readonly Warning[] {
  return findings.flatMap(({ warning }) => warning ?? [])
}

/** Returns the definitions without the environments that the key does not see, whose references could name flags. */
function seenBy(permissions: Permissions, stored: Definitions): Definitions {
  if (!permissions.environments) return stored
  return {
    flag(namespace, key) {
      const flag = stored.flag(namespace, key)
      return flag && permissions.flag(flag)
    },
    flags: (namespace) => stored.flags(namespace).map((flag) => permissions.flag(flag)),
    segment: stored.segment,
    segments: stored.segments,
  }
}

/** Returns the definitions outside the given namespaces. */
function outside(stored: Definitions, namespaces: ReadonlySet<string>): Definitions {
  return {
    flag: (namespace, key) => (namespaces.has(namespace) ? undefined : stored.flag(namespace, key)),
    segment: (namespace, key) => (namespaces.has(namespace) ? undefined : stored.segment(namespace, key)),
    flags: (namespace) => (namespaces.has(namespace) ? [] : stored.flags(namespace)),
    segments: (namespace) => (namespaces.has(namespace) ? [] : stored.segments(namespace)),
  }
}

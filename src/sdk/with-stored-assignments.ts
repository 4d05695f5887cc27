import type { compileSubject } from '../evaluation/compile/conditions/attribute.ts'
import { assignedAttribute, formatAssignment } from '../evaluation/model/existing-users.ts'
import type { EvaluationContext, Targeting } from '../evaluation/model/model.ts'
import type { collectFlagReferences } from '../evaluation/model/references.ts'
import { type Assignments, omitAssignments, parseFlagKey } from './assignments.ts'
import type { Evaluable } from './evaluable.ts'

/** The evaluation functions are injected, so that `RemoteFlagsClient` does not have to load them. */
export interface StoredAssignmentDeps {
  readonly compileSubject: typeof compileSubject
  readonly collectFlagReferences: typeof collectFlagReferences
  readonly assignments: Assignments
  readonly findTargeting: (key: string) => Targeting | undefined
}

/**
 * Wraps a flag so that its contexts include the stored variations. A variation belongs to the subject that the rollout
 * splits by: a rollout by workspace keeps it for everyone in that workspace, but not for their other workspaces.
 */
export function withStoredAssignments(deps: StoredAssignmentDeps, flag: Evaluable, key: string): Evaluable {
  const { assignments, findTargeting, collectFlagReferences } = deps

  /** Returns the variation of a flag that is stored for another subject than the user. */
  function ofSubject(name: string, context: EvaluationContext): readonly string[] {
    const { subject, former } = findSubjects(deps, name, context)
    const load = (from: string) => assignments.load(from).filter((one) => parseFlagKey(one) === name)
    if (subject === undefined) return []
    const own = load(subject)
    if (own.length > 0) return own
    const taken = former.flatMap(load).slice(0, 1)
    if (taken.length > 0) keep(subject, taken)
    return taken
  }

  function keep(subject: string, served: readonly string[]): void {
    const held = assignments.load(subject)
    if (served.some((one) => !held.includes(one)))
      assignments.save(subject, [...omitAssignments(held, served), ...served])
  }

  function withStored(ofUser: EvaluationContext): EvaluationContext {
    const asked = new Set([key])
    for (const name of asked)
      for (const other of collectFlagReferences(findTargeting(name) ?? {}).flags.keys()) asked.add(other)
    const stored = [...asked].flatMap((name) => ofSubject(name, ofUser))
    if (stored.length === 0) return ofUser
    return {
      ...ofUser,
      [assignedAttribute]: [...omitAssignments((ofUser[assignedAttribute] ?? []) as string[], stored), ...stored],
    }
  }

  const hasOwn = (context: EvaluationContext) => context[assignedAttribute] !== undefined

  return {
    version: flag.version,
    metadata: flag.metadata,
    recordsExposure: flag.recordsExposure,
    exposedSubject: (context, nowMs) => flag.exposedSubject(context, nowMs),
    askedFlags: (context, nowMs) =>
      flag.askedFlags(hasOwn(context) ? context : withStored(assignments.addTo(context)), nowMs),
    isForPages: flag.isForPages,
    evaluate(context, nowMs) {
      if (hasOwn(context)) return flag.evaluate(context, nowMs)
      const ofUser = assignments.addTo(context)
      const result = flag.evaluate(withStored(ofUser), nowMs)
      if (result.reason !== 'SPLIT' || result.variation === undefined) return result
      const { subject } = findSubjects(deps, key, context)
      if (subject !== undefined) keep(subject, [formatAssignment(key, result.variation)])
      else if (ofUser !== context) assignments.store(ofUser, [{ ...result, key }])
      return result
    },
  }
}

interface Subjects {
  /** Such as `workspace=w1`. Names all subjects if the rollouts of a flag differ. Undefined for the user alone. */
  readonly subject: string | undefined
  /** After a sign-in, the subjects that the visitor can have been, such as `deviceId=d1`. */
  readonly former: readonly string[]
}

function findSubjects(
  { findTargeting, compileSubject }: StoredAssignmentDeps,
  key: string,
  context: EvaluationContext,
): Subjects {
  const { rules = [], fallthrough } = findTargeting(key) ?? {}
  const serves = [...rules.map(({ serve }) => serve), fallthrough]
  const splits = serves.flatMap((serve) =>
    serve && 'rollout' in serve ? [[serve.rollout.bucketBy ?? 'targetingKey'].flat()] : [],
  )
  const named = (attribute: string) => {
    const value = compileSubject(attribute)(context)
    return value === undefined ? [] : `${attribute}=${value}`
  }
  const subjects = [...new Set(splits.flatMap((attributes) => attributes.flatMap(named).slice(0, 1)))].sort()
  const isUser = subjects.every((one) => one.startsWith('targetingKey='))
  const { formerTargetingKey: visitor } = context
  const former = visitor
    ? splits.flat().flatMap((attribute) => [`${attribute}=${visitor}`, named(attribute)].flat())
    : []
  return { subject: isUser ? undefined : subjects.join('&'), former }
}

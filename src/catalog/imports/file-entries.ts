import { withSalt } from '../../authoring/edits/renamed.ts'
import { FlagsError } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import type { FlagDefinition, SegmentDefinition } from '../../evaluation/model/model.ts'
import { parseOver, readNamespace } from '../batch/definition-parser.ts'
import { findNewKeys } from '../batch/find-new-keys.ts'
import { withImpliedAlgorithms } from '../model/named-algorithms.ts'
import { withoutProvenance } from '../model/resource-change.ts'
import type { ImportCatalog, ImportRequest } from './types.ts'

/** A valid definition in a file. */
export interface FileEntry<Definition> {
  readonly index: number
  /** As the file has it: without defaults, and possibly under a former key. */
  readonly body: Readonly<Record<string, unknown>>
  readonly definition: Definition
  /** As far as the caller may see it. */
  readonly stored: Definition | undefined
}

/** Pairs a file's flags with the stored ones, following renames. Leaves invalid flags for the import to report. */
export function* readFileFlags(
  { ruleset, registers }: ImportCatalog,
  bodies: readonly unknown[],
  request: ImportRequest,
  isWanted: (stored: FlagDefinition | undefined) => boolean = () => true,
): Steps<readonly FileEntry<FlagDefinition>[]> {
  const followsRenames = request.mode === 'merge' || request.threeWay
  const newKeys = findNewKeys(ruleset, followsRenames ? bodies : [], request.namespace)
  const entries: FileEntry<FlagDefinition>[] = []
  for (const [index, body] of bodies.entries()) {
    yield
    if (!isObject(body)) continue
    const namespace = readNamespace(body) ?? request.namespace
    const renamed = newKeys.get(index)
    const current = renamed?.body ?? body
    const flag = ruleset.flag(namespace, String(current.key))
    const stored = flag && request.permissions.flag(withoutProvenance(flag))
    const parsed = isWanted(stored) && unlessInvalid(() => parseOver(registers.flags, namespace, current, stored))
    if (!parsed) continue
    const definition = withImpliedAlgorithms(renamed ? withSalt(parsed, renamed.former) : parsed, stored)
    entries.push({ index, body, definition, stored })
  }
  return entries
}

export function* readFileSegments(
  { segments }: ImportCatalog,
  bodies: readonly unknown[],
  request: ImportRequest,
): Steps<readonly FileEntry<SegmentDefinition>[]> {
  const entries: FileEntry<SegmentDefinition>[] = []
  for (const [index, body] of bodies.entries()) {
    yield
    if (!isObject(body)) continue
    const namespace = readNamespace(body) ?? request.namespace
    const definition = unlessInvalid(() => segments.draft(namespace, { body }).definition)
    const stored = segments.get(namespace, String(body.key))
    if (definition) entries.push({ index, body, definition, stored: stored && withoutProvenance(stored) })
  }
  return entries
}

function unlessInvalid<Result>(parse: () => Result): Result | undefined {
  try {
    return parse()
  } catch (error) {
    if (error instanceof FlagsError) return undefined
    throw error
  }
}

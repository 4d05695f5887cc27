import { diffParts, parsePartPath, readEnvironmentSettings } from '../../authoring/edits/parts.ts'
import { includesAll } from '../../base/confinement.ts'
import { FlagsError } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import type { Permissions } from '../audit-log/permissions.ts'
import { readNamespace } from '../batch/definition-parser.ts'
import { documentSections, type Sections } from '../batch/document-sections.ts'
import type { ResourceChange } from '../model/resource-change.ts'

/*
 * Someone with several grants can export more than they may write. They can still import that file, as long as it
 * leaves the rest unchanged.
 */

/** Returns the file without the namespaces and environments outside `writable`, or undefined to import it as it is. */
export function omitReadOnlyParts(file: unknown, namespace: string, writable: Permissions): Sections | undefined {
  const { flags, segments } = documentSections(file)
  const isWritable = (body: unknown) => includesAll(writable.namespaces, [readNamespace(body) ?? namespace])
  const isAllWritable = (body: unknown) =>
    isWritable(body) && includesAll(writable.environments, Object.keys(readEnvironmentSettings(body ?? {})))
  const all = [...flags, ...segments]
  // In replace mode, an empty remainder would delete the caller's own flags.
  if (all.every(isAllWritable) || !all.some(isWritable)) return undefined
  return {
    flags: flags.filter(isWritable).map((body) => (isObject(body) ? writable.flag(body) : body)),
    segments: segments.filter(isWritable),
  }
}

/** Throws FORBIDDEN if the whole file's changes reach a part that `omitReadOnlyParts` leaves out. */
export function checkReadOnlyParts(changes: readonly ResourceChange[], writable: Permissions): void {
  for (const { kind, namespace, key, before, after } of changes) {
    const reject = (place: string, advice: string) =>
      new FlagsError(
        'FORBIDDEN',
        `The file would change the ${kind} ${key} in the ${place}, which your grants do not allow. Nothing was changed. ${advice}.`,
      )
    if (!includesAll(writable.namespaces, [namespace]))
      throw reject(`namespace ${namespace}`, 'Export only your own namespace, with -n')
    if (!writable.environments) continue
    const environments = diffParts(before, after).flatMap(({ path }) => parsePartPath(path).environment ?? [])
    const outside = environments.find((name) => !writable.seesEnvironment(name))
    if (outside !== undefined) throw reject(`environment ${outside}`, 'Remove that environment from the file')
  }
}

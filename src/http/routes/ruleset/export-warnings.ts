import type { FastifyReply } from 'fastify'
import { nodeTime } from '../../../base/node-time.ts'
import type { Catalog } from '../../../catalog/ports.ts'
import { addWarning } from '../../add-warning.ts'
import { countUnreachable } from '../../other-nodes.ts'
import type { NodeView } from '../../ports.ts'

interface Exported {
  readonly namespace?: string | undefined
  /** The time of an earlier state. */
  readonly at?: number | undefined
  /** Namespaces without flags and segments at this time. */
  readonly newer: readonly string[]
  readonly node: Pick<NodeView, 'id' | 'isolated' | 'members'>
  readonly catalog: Pick<Catalog, 'ruleset'>
}

/** Adds a `Flags-Warning` if importing the exported document would not restore all flags. */
export function warnOfExport(reply: FastifyReply, { namespace, at, newer, node, catalog }: Exported): void {
  const { namespaces, environments } = reply.request.permissions
  const differsByNamespace = reply.request.caller?.scopes !== undefined
  const own = [
    ...(namespaces && namespace === undefined ? [`the namespaces ${formatNames(namespaces)}`] : []),
    ...(environments ? [`the environments${differsByNamespace ? '' : ` ${formatNames(environments)}`}`] : []),
  ]
  const isLate = node.isolated()
  const unreachable = isLate ? 0 : countUnreachable(node)
  const { ruleset } = catalog
  const isMisspelled = namespace !== undefined && !ruleset.isUsed(namespace) && ruleset.namespaces().length > 0
  const warnings = [
    ...(isMisspelled ? [`no flag is in the namespace ${formatNames([namespace])}, so check the spelling`] : []),
    ...(isLate ? ['the export may be missing changes, because this node has lost its peers'] : []),
    ...(unreachable > 0
      ? [`the export may be missing changes, because this node has lost ${unreachable} of its peers`]
      : []),
    ...(own.length > 0
      ? [
          `the export contains only ${own.join(' and ')} of ${reply.request.caller?.grants ? 'your grants' : 'the API key'}`,
        ]
      : []),
    ...(at !== undefined && at > nodeTime.wallMs()
      ? ['the time is in the future, so the export has the current flags']
      : []),
    ...(newer.length > 0
      ? [`mode=replace keeps the flags of ${formatNames(newer)}, because there were no flags there at that time`]
      : []),
  ]
  addWarning(reply, ...warnings)
}

/** Header values are ASCII. */
function formatNames(names: readonly string[]): string {
  return names.map(encodeURI).join(', ')
}

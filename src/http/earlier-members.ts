import type { FastifyRequest, onSendHookHandler } from 'fastify'
import { type LeveledFeature, leveledFeatures } from '../base/feature-level.ts'
import { abbreviateList } from '../base/text/list-text.ts'
import { addWarning, warnAfterWrites } from './add-warning.ts'
import { listOtherNodes } from './other-nodes.ts'
import type { MeshMember, NodeView } from './ports.ts'
import type { App } from './types.ts'

type Mesh = Pick<NodeView, 'id' | 'members'>

/** Members that a warning names. */
const namedMax = 5

const usedFeatures = new WeakMap<FastifyRequest, readonly LeveledFeature[]>()

/** Records that a write relies on a feature, so that its response can name the members that lack it. */
export function noteFeature(request: FastifyRequest, ...features: readonly LeveledFeature[]): void {
  usedFeatures.set(request, [...(usedFeatures.get(request) ?? []), ...features])
}

/** Warns if members on older releases will ignore a successful write. Covers all routes that are registered later. */
export function warnOfEarlierMembers(app: App, node: Mesh): void {
  const warn: onSendHookHandler = (request, reply, payload, done) => {
    if (reply.statusCode < 300)
      for (const feature of usedFeatures.get(request) ?? []) addWarning(reply, earlierMembersWarning(node, feature))
    done(null, payload)
  }
  warnAfterWrites(app, warn)
}

/** Returns undefined if all members have the feature. */
export function earlierMembersWarning(node: Mesh, feature: LeveledFeature): string | undefined {
  const { level, effect } = leveledFeatures[feature]
  const earlier = listOtherNodes(node).filter((member) => (member.featureLevel ?? level) < level)
  return earlier.length === 0 ? undefined : describeMembers(earlier, [effect])
}

/** Returns one hint per feature level among older members, listing everything that they lack. */
export function earlierMembersHints(node: Mesh): readonly string[] {
  return [...Map.groupBy(listOtherNodes(node), ({ featureLevel }) => featureLevel)].flatMap(([own, members]) => {
    const missing = Object.values(leveledFeatures).filter(({ level }) => (own ?? level) < level)
    return missing.length === 0
      ? []
      : describeMembers(
          members,
          missing.map(({ effect }) => effect),
        )
  })
}

function describeMembers(members: readonly MeshMember[], effects: readonly string[]): string {
  const names = members.map(({ name, address, version }) => `${name || address}${version ? ` (${version})` : ''}`)
  const [verb, pronoun] = members.length === 1 ? ['runs', 'it'] : ['run', 'them']
  const lacks = new Intl.ListFormat('en').format(effects)
  return `${abbreviateList(names, namedMax)} ${verb} an earlier release, where ${lacks}: upgrade ${pronoun}`
}

import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Logger } from 'pino'
import { type Config, memoryOnly } from '../config/config.ts'
import { meshIdentity } from '../mesh/discovery/mesh-identity.ts'
import { isLive } from '../mesh/membership/member-table.ts'
import { isUrl } from '../mesh/transport/fields.ts'
import type { Membership, NodeId } from '../replica/ports.ts'
import { privateMode } from '../storage/data-directory.ts'
import { newNodeId } from '../storage/new-node-id.ts'
import type { OpenedStore } from './open-store.ts'
import { askBalancer } from './readiness/ask-balancer.ts'

const urlsFile = 'flags.urls'

interface NodeIdDeps extends Pick<OpenedStore, 'store'> {
  readonly config: Pick<Config, 'cluster' | 'dataDir' | 'meshKeyring'>
  readonly logger: Pick<Logger, 'info'>
}

/**
 * Returns the stored ID, or a new one if the data directory is a copy of a running node's. A disk snapshot looks exactly
 * like a disk that has moved, so the only way to tell is to ask whether the original still answers.
 */
export async function chooseNodeId({ config, store, logger }: NodeIdDeps, storedId: NodeId): Promise<NodeId> {
  if (!('takeNewId' in store)) return storedId
  const text = await readFile(join(config.dataDir, urlsFile), 'utf8').catch(() => '')
  const asker = { id: storedId, identity: meshIdentity(config.cluster, config.meshKeyring) }
  const claims = await Promise.all(
    text
      .split('\n')
      .filter(isUrl)
      .map((url) => askBalancer(url, asker)),
  )
  if (!claims.some((claim) => claim?.id === storedId)) return storedId

  const nodeId = newNodeId()
  logger.info({ original: storedId }, 'the data directory is a copy of a running node, taking a new id')
  // The snapshot's peers may be long gone. If the disk fails, the store reports it, and the next start asks again.
  await Promise.allSettled([store.takeNewId(nodeId), rm(join(config.dataDir, 'flags.peers'), { force: true })])
  return nodeId
}

/** Saves this node's URL for `chooseNodeId`, and that of any peer with the same ID, so that a restart separates them. */
export async function saveNodeUrls(membership: Membership, dataDir: string): Promise<void> {
  if (dataDir === memoryOnly) return
  async function save(): Promise<void> {
    const { self } = membership
    const twins = membership.members().filter((member) => member.id === self.id && isLive(member))
    const text = [self, ...twins].map(({ url }) => `${url}\n`).join('')
    // The store reports disk errors.
    await writeFile(join(dataDir, urlsFile), text, { mode: privateMode }).catch(() => undefined)
  }
  membership.onMember(({ type, id }) => {
    if (type === 'up' && id === membership.self.id) void save()
  })
  await save()
}

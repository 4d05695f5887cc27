import { readFile, writeFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { isObject } from '../../base/is-object.ts'
import { yieldEvery } from '../../base/pauses/yield-every.ts'
import type { Config } from '../../config/config.ts'
import { emptyRoot } from '../../crdt/digest.ts'
import type { Mesh } from '../../mesh/mesh.ts'
import type { Address } from '../../replica/ports.ts'
import { decodePacket, readCollectionIndex } from '../../replica/wire/wire.ts'
import { verifyBackup } from '../../storage/backup.ts'
import { DataDirectory, privateMode } from '../../storage/data-directory.ts'
import { seedTimeoutMs } from '../readiness/startup.ts'
import { hasData, isRestoredFrom, type Restorer, type RestorerDeps } from './restorer.ts'

/** Twice what an ordinary start waits for peers, because overlooking one would merge a drill into production. */
const discoveryMs = 2_000
const checkEveryMs = 100
/** A peer does not answer while it is loading the same backup. */
const questionsMax = 3

export interface StartupRestoreDeps extends Pick<RestorerDeps, 'rules' | 'now' | 'logger'> {
  readonly config: Config
  readonly mesh: Mesh
  readonly restorer: Restorer | undefined
}

/** Rejects a wrong `--restore` before the node creates or opens its data directory. */
export async function checkRestoreOption(path: string, dataDir: string): Promise<void> {
  // Goes by the path, because the file may be gone by now, or replaced by last night's backup.
  if ((await readFile(notePath(dataDir), 'utf8').catch(() => '')) === resolve(path)) return
  if (new DataDirectory(dataDir, null).read().records.length > 0)
    throw hasData(`${resolve(dataDir)} already has a database with other data, so start without --restore.`)
  await yieldEvery(verifyBackup(path))
}

/** Carries out `--restore`. Call it after joining the mesh, but before the replica can receive anything. */
export async function restoreAtStartup(path: string, deps: StartupRestoreDeps): Promise<void> {
  const { config, rules, restorer, logger } = deps
  if (!restorer || rules.root() !== emptyRoot)
    return logger.warn({ reason: '--restore has already been applied to this data directory' }, 'setting ignored')
  const plan = await restorer.plan(await yieldEvery(verifyBackup(path)))
  const peers = await findPeersWithData(deps)
  if (peers.length > 0 && !(await isAnyRestoredFrom(deps.mesh, peers, plan.backup.id)))
    throw hasData(
      `The cluster '${config.cluster}' is running at ${peers[0]} with other data. Omit --restore to join it.`,
    )
  await writeFile(notePath(config.dataDir), resolve(path), { mode: privateMode, flush: true })
  await restorer.restore(plan)
}

/**
 * Admits a restoring node only if it shares this node's `--restore` setting. Otherwise it is a drill, which happens to
 * use the backup that this cluster once recovered from. Returns undefined for other questions.
 */
export function answerRestoreQuestion(
  question: unknown,
  { rules, config }: Pick<StartupRestoreDeps, 'rules' | 'config'>,
): boolean | undefined {
  const id = isObject(question) ? question.restoredFrom : undefined
  return typeof id === 'string' ? config.restore !== null && isRestoredFrom(rules, id) : undefined
}

/** Nodes often share their settings, so the others may have restored the same backup first. */
async function isAnyRestoredFrom(mesh: Mesh, peers: readonly Address[], backupId: string): Promise<boolean> {
  for (let asked = 0; asked < questionsMax; asked++) {
    const answers = await Promise.all(peers.map((peer) => mesh.questions.ask(peer, { restoredFrom: backupId })))
    if (answers.includes(true)) return true
  }
  return false
}

/** Reads only the roots from the peers' packets, which every release sends. */
async function findPeersWithData({ config, mesh, rules, now, logger }: StartupRestoreDeps): Promise<Address[]> {
  if (!config.multicast && config.seeds.length === 0 && mesh.membership.members().length <= 1) return []
  const roots = new Map<Address, string>()
  const stopListening = mesh.onPacket((from, bytes) => {
    const packet = readCollectionIndex(bytes) === 0 && decodePacket(bytes)
    if (typeof packet === 'object') roots.set(from, packet.root)
  })
  const withData = () => [...roots].flatMap(([address, root]) => (root === emptyRoot ? [] : address))
  const awaitsSeed = () => mesh.hasSilentSeed() && !config.newMesh
  const isSearching = (waitedMs: number) =>
    waitedMs < (awaitsSeed() ? seedTimeoutMs : discoveryMs) || rules.peers().some(({ address }) => !roots.has(address))
  for (let waitedMs = 0; withData().length === 0 && isSearching(waitedMs); waitedMs += checkEveryMs) {
    if (waitedMs === discoveryMs && awaitsSeed())
      logger.warn(
        { reason: '--restore waits for a silent seed that may have data: start it, or pass --new-mesh' },
        'not ready',
      )
    rules.requestSync(now())
    await delay(checkEveryMs)
  }
  stopListening()
  return withData()
}

function notePath(dataDir: string): string {
  return join(dataDir, 'flags.restored-from')
}

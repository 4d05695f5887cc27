import { rm } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import type { Logger } from 'pino'
import type { Now } from '../../base/clock.ts'
import { FlagsError } from '../../base/errors.ts'
import { pageEntriesMax, turnLeaseMs } from '../../base/limits.ts'
import { forEachYielding, yieldEvery } from '../../base/pauses/yield-every.ts'
import { parseRegisterKey, restoreMarkerKey } from '../../base/register-keys.ts'
import { releaseActor } from '../../catalog/audit-log/log-entry.ts'
import type { CatalogCore } from '../../catalog/catalog.ts'
import type { WriteFence } from '../../catalog/writes/write-fence.ts'
import type { Config } from '../../config/config.ts'
import { emptyRoot } from '../../crdt/digest.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import type { RestoreUpload } from '../../http/services.ts'
import { memoryBytes, memoryToRestore } from '../../http/transport/memory.ts'
import { isLive } from '../../mesh/membership/member-table.ts'
import type { Mesh } from '../../mesh/mesh.ts'
import type { Collection } from '../../replica/ports.ts'
import { encodeRestoreMarker } from '../../replica/restore-marker.ts'
import { type Backup, type RestorePlan, restoredRecords, verifyBackup } from '../../storage/backup.ts'
import { createTemporaryPath } from '../../storage/data-directory.ts'
import { findMallocTrim } from '../../storage/freed-memory.ts'
import type { SqliteStore } from '../../storage/sqlite-store.ts'
import { suspendMissedRelease } from './suspend-missed-release.ts'

/** Leaves time for the restore itself within the 60 seconds that common proxies wait for a response. */
const peersWaitMs = 30_000
const checkEveryMs = 100

export interface RestorerDeps {
  readonly config: Pick<Config, 'cluster' | 'dataDir' | 'newMesh'>
  readonly mesh: Pick<Mesh, 'hasSilentSeed' | 'membership'>
  readonly store: SqliteStore
  readonly rules: Collection
  readonly catalog: CatalogCore
  readonly now: () => Now
  readonly logger: Logger
}

/**
 * Restores a backup into a running node. Invariants:
 * 1. The disk gets the whole backup in one transaction, before the node serves any of it.
 * 2. Records keep their stamps, so repeating a restore changes nothing, and a returning node's later changes win.
 */
export class Restorer {
  readonly #deps: RestorerDeps

  constructor(deps: RestorerDeps) {
    this.#deps = deps
  }

  readonly restoreUpload: RestoreUpload = async (saveTo, runWrite, options) => {
    const { rules, catalog, config } = this.#deps
    // Spares a live cluster the upload.
    if (catalog.ruleset.bytes() > 0 && !rules.get(restoreMarkerKey)) throw hasData('The cluster already has data.')
    const path = createTemporaryPath(config.dataDir)
    try {
      await saveTo(path)
      const plan = await this.plan(await yieldEvery(verifyBackup(path, 'The file')), options)
      const peers = rules.peers().map(({ address }) => address)
      await runWrite(({ slot }) => this.#restoreInTurn(plan, slot.fence))
      await this.#awaitPeers(peers)
      return { ...this.#describe(plan), nodes: peers.length + 1, warning: webhookWarning(plan) }
    } finally {
      await rm(path, { force: true })
    }
  }

  /** Throws TOO_LARGE if the node would run out of memory, now and at every restart. */
  async plan(backup: Backup, options: { readonly isClone?: boolean | undefined } = {}): Promise<RestorePlan> {
    const { config, mesh, now } = this.#deps
    if (options.isClone && backup.cluster === config.cluster) {
      const message = `A clone needs its own name, or it could be mistaken for '${config.cluster}'. Nothing was changed. Restart its nodes with another --cluster and empty data directories.`
      throw new FlagsError('INVALID', message)
    }
    const neededBytes = memoryToRestore(backup)
    if (neededBytes > memoryBytes()) {
      const message = `The backup needs at least ${Math.ceil(neededBytes / 2 ** 20)} MB of memory on each node. Nothing was changed. Give the nodes more memory.`
      throw new FlagsError('TOO_LARGE', message)
    }
    const restoredWallMs = Math.floor(now().wallMs)
    const marker = encodeRestoreMarker(backup.id, {
      // A time in the future would silence the webhooks until then.
      backupWallMs: Math.min(backup.createdWallMs, restoredWallMs),
      restoredWallMs,
      previousWallMs: backup.lastRestoreWallMs,
      isClone: options.isClone,
      members: mesh.membership
        .members()
        .filter(isLive)
        .map(({ id }) => id),
    })
    const isClone = options.isClone || (backup.cluster !== null && backup.cluster !== config.cluster)
    const plan = { backup, marker, isClone, replacements: new Map<string, RegisterRecord>() }
    await forEachYielding(restoredRecords(plan), (record) => {
      const suspended = suspendMissedRelease(record, backup.createdWallMs, now().wallMs)
      if (suspended) plan.replacements.set(record.key, suspended)
    })
    return plan
  }

  /** The caller has made sure that the cluster has no other data. */
  async restore(plan: RestorePlan): Promise<void> {
    const { store, rules, catalog, now, logger } = this.#deps
    await store.restore(plan).catch(({ message }: Error) => {
      throw new FlagsError('STORAGE_UNAVAILABLE', `This node cannot store the backup: ${message}. Nothing was changed.`)
    })
    catalog.ruleset.apply(plan.backup.fallbacks)
    rules.restore(now(), { records: restoredRecords(plan), notes: plan.backup.notes })
    // Reading the file leaves gaps, and a small node needs that memory to serve its peers.
    findMallocTrim()?.()
    logger.info({ ...this.#describe(plan), warning: webhookWarning(plan) }, 'backup restored')
  }

  async #restoreInTurn(plan: RestorePlan, fence: WriteFence | undefined): Promise<void> {
    const { rules, mesh, config } = this.#deps
    // The turn keeps other nodes from restoring a different backup at the same time.
    using _lease = setInterval(() => fence?.extendTurn(), turnLeaseMs / 3)
    if (rules.root() !== emptyRoot && (await this.#countMissing(plan)) === 0) return
    if (mesh.hasSilentSeed() && !config.newMesh) {
      const message =
        'A seed does not answer and may have data. Start it, or restart the nodes with --new-mesh if it is lost.'
      throw new FlagsError('NOT_READY', message, { retryAfterSeconds: 1 })
    }
    if (!fence?.isUnanimous || rules.peers().some(({ root }) => root !== emptyRoot && root !== rules.root())) {
      const message = 'Not all nodes have confirmed that they are empty. Nothing was changed. Try again.'
      throw new FlagsError('NOT_READY', message, { retryAfterSeconds: 1 })
    }
    await this.restore(plan)
  }

  /** Returns how many records an interrupted restore has left out. Throws if the node has any other data. */
  async #countMissing(plan: RestorePlan): Promise<number> {
    const { rules } = this.#deps
    const isRepeat = isRestoredFrom(rules, plan.backup.id)
    let [present, missing] = [0, 0]
    await forEachYielding(restoredRecords(plan), ({ key, stamp }) => {
      if (key === restoreMarkerKey ? isRepeat : rules.get(key)?.stamp === stamp) present++
      else missing++
    })
    const { values, tombstones } = rules.size()
    if (present === values + tombstones) return missing
    if (isRepeat && (await this.#hasOnlyResumedReleases(plan))) return 0
    throw hasData(
      `The cluster already has data${isRepeat ? ': this backup was restored earlier, and there are later changes' : ''}.`,
    )
  }

  /** A restored cluster resumes its releases within seconds, which must not make a retry fail. */
  async #hasOnlyResumedReleases({ backup }: RestorePlan): Promise<boolean> {
    const { entries, nextCursor } = await this.#deps.catalog.log.search({
      fromMs: backup.createdWallMs,
      limit: pageEntriesMax,
    })
    return entries.length > 0 && !nextCursor && entries.every(({ actor }) => actor.id === releaseActor)
  }

  async #awaitPeers(addresses: readonly string[]): Promise<void> {
    const { rules, catalog, now } = this.#deps
    const deadlineMs = now().monotonicMs + peersWaitMs
    const root = rules.root()
    // A peer activates all flags together, so one of them stands for the rest.
    const witness = Iterator.from(rules.heads()).find(({ key }) => parseRegisterKey(key))
    // Later writes can keep the roots apart for good.
    const hasAll = (address: string) =>
      rules.peers().some((peer) => peer.address === address && (peer.root === root || rules.root() !== root))
    for (;;) {
      rules.requestSync(now())
      let lacking: readonly string[] = addresses.filter((address) => !hasAll(address))
      if (lacking.length === 0) lacking = await catalog.servingPeers.awaitRegisters([witness?.key ?? restoreMarkerKey])
      if (lacking.length === 0 && addresses.every(hasAll)) return
      if (now().monotonicMs > deadlineMs) {
        const message = `The backup is restored, but these nodes do not serve it yet: ${lacking.join(', ')}. It is safe to repeat.`
        throw new FlagsError('WRITE_UNCONFIRMED', message, { retryAfterSeconds: 1 })
      }
      await delay(checkEveryMs)
    }
  }

  #describe({ backup: { cluster, createdWallMs }, isClone }: RestorePlan) {
    return {
      cluster,
      createdAt: new Date(createdWallMs).toISOString(),
      flags: this.#deps.catalog.ruleset.size().flags,
      ...(isClone && { clone: true }),
    }
  }
}

export function isRestoredFrom(rules: Pick<Collection, 'get'>, backupId: string): boolean {
  return rules.get(restoreMarkerKey)?.stamp.endsWith(backupId) === true
}

export function hasData(problem: string): FlagsError {
  const advice =
    'To return to an earlier time, use flags-mesh export --at. For a drill, start nodes with another --cluster name.'
  return new FlagsError('ALREADY_EXISTS', `${problem} Nothing was changed. ${advice}`)
}

function webhookWarning({ backup, isClone }: RestorePlan): string | undefined {
  if (backup.webhooks === 0) return undefined
  if (isClone) return 'the webhooks were not restored, because they belong to the original cluster'
  if (backup.cluster !== null) return undefined
  return 'the backup does not name its cluster, so its webhooks are active: if this is a clone, remove them'
}

import { join } from 'node:path'
import { memoryOnly } from '../config/config.ts'
import { decodePeers, encodePeers } from '../mesh/discovery/known-peers.ts'
import type { Mesh } from '../mesh/mesh.ts'
import { OriginalFile } from '../storage/original-file.ts'

/** Time to collect changes of the members, for one small write. */
const collectMs = 1_000
/** Interval of the checks for changes without an event, such as the removal of a dead member, and for retries. */
const checkMs = 10_000

/**
 * Joins the mesh, also through the peers of the last run, and stores its members in the data directory for the next
 * one. Returns a function that leaves the mesh.
 */
export async function joinMesh(
  mesh: Pick<Mesh, 'start' | 'stop' | 'membership'>,
  url: string,
  dataDir: string,
): Promise<() => Promise<void>> {
  const file = dataDir === memoryOnly ? null : new OriginalFile(join(dataDir, 'flags.peers'))
  let stored = (await file?.read()) ?? '[]'
  await mesh.start(url, decodePeers(stored))
  let saving = Promise.resolve()
  const save = () => {
    const before = stored
    stored = encodePeers(mesh.membership.members(), mesh.membership.self)
    if (file === null || stored === before) return
    const peers = stored
    saving = saving
      .then(() => file.write(peers))
      // The store logs the failure of the disk. The next check tries again.
      .catch(() => {
        stored = before
      })
  }
  const timer = setInterval(save, checkMs).unref()
  let collecting: NodeJS.Timeout | undefined
  function saveSoon(): void {
    collecting ??= setTimeout(() => {
      collecting = undefined
      save()
    }, collectMs).unref()
  }
  mesh.membership.onMember(saveSoon)
  saveSoon()
  return async () => {
    clearInterval(timer)
    clearTimeout(collecting)
    save()
    await saving
    await mesh.stop()
  }
}

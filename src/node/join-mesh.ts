import { join } from 'node:path'
import { memoryOnly } from '../config/config.ts'
import { decodePeers, encodePeers } from '../mesh/discovery/known-peers.ts'
import type { Mesh } from '../mesh/mesh.ts'
import { OriginalFile } from '../storage/original-file.ts'

/** Debounces membership changes into one small write. */
const collectMs = 1_000
/** How often to retry, and to look for changes that emit no event, such as forgetting a dead member. */
const checkMs = 10_000

/**
 * Joins the cluster, trying the previous run's peers too, and saves the member list for the next start. Returns a
 * function that leaves the cluster.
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
      // The store has logged the disk error, and the next check retries.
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

import type { CatalogCore } from '../catalog/catalog.ts'
import type { App } from '../http/types.ts'
import type { Replica } from '../replica/ports.ts'
import { joinMesh } from './join-mesh.ts'
import { saveNodeUrls } from './node-id.ts'
import { answerMissingNodes } from './node-services.ts'
import { PeerGate } from './recovery/peer-gate.ts'
import type { Recovery } from './recovery/recovery.ts'
import { answerRestoreQuestion, restoreAtStartup, type StartupRestoreDeps } from './restore/startup-restore.ts'
import { shareMissingNodes } from './share-missing-nodes.ts'
import { logMember } from './telemetry/event-log.ts'

interface ConnectDeps extends StartupRestoreDeps {
  readonly replica: Replica
  readonly recovery: Recovery
  readonly catalog: Pick<CatalogCore, 'reservations'>
  readonly app: App
}

/** Connects the replica to the mesh, and joins it. Returns a function that leaves it. */
export async function connectReplica(url: string, deps: ConnectDeps): Promise<() => Promise<void>> {
  const { config, mesh, replica, recovery, app, now, logger } = deps
  let isRestoring = config.restore !== null
  const gate = new PeerGate({
    mustCheck: () => recovery.mustCheckPeers(),
    check: (address, gone) => recovery.checkPeer(address, gone),
    onMember: (event) => replica.onMember(now(), event),
  })
  mesh.questions.answerer = async (question) =>
    recovery.answer(question, () => gate.recheck()) ??
    answerMissingNodes(question, mesh.membership) ??
    mesh.missing.answer(question) ??
    deps.catalog.reservations.answer(question) ??
    answerRestoreQuestion(question, deps) ??
    app.answerNode(question)
  mesh.onPacket((from, packet) => isRestoring || gate.onMessage(from, () => replica.onPacket(now(), from, packet)))
  mesh.onBulk((from, frame) => isRestoring || gate.onMessage(from, () => replica.onBulk(now(), from, frame)))
  mesh.membership.onMember((event) => {
    logMember(logger, event)
    gate.onMember(event)
  })
  mesh.membership.onRegions((regions) => replica.onRegions(now(), regions))
  const leaveMesh = await joinMesh(mesh, url, config.dataDir)
  void saveNodeUrls(mesh.membership, config.dataDir)
  if (config.restore !== null)
    await restoreAtStartup(config.restore, deps).catch((error) => leaveMesh().then(() => Promise.reject(error)))
  isRestoring = false
  const stopSharing = shareMissingNodes(mesh, deps.rules)
  return () => {
    stopSharing()
    return leaveMesh()
  }
}

import { once } from 'node:events'
import { connect } from 'node:tls'
import { setFlagsFromString } from 'node:v8'
import { Script } from 'node:vm'
import { expect, onTestFinished, test, vi } from 'vitest'
import { readConfig } from '../../src/config/config.ts'
import { startNode } from '../../src/node/node.ts'
import { createCertificate } from '../http/transport/certificate.ts'
import { uniqueCluster } from '../support/cluster/node-process.ts'
import { until } from '../support/cluster/until.ts'

let scripts = 0

/** True if V8 accepts code that was compiled with its default flags. */
function acceptsCode(cachedData: Buffer): boolean {
  return new Script(`${++scripts}`.padStart(9), { cachedData }).cachedDataRejected === false
}

test('the code that a node with little memory has compiled is valid for its next start', async () => {
  const code = new Script(`${++scripts}`.padStart(9)).createCachedData()
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(512 * 1024 * 1024)
  const args = ['--port', '0', '--mesh-port', '0', '--multicast', 'off', '--data-dir', ':memory:']
  const node = await startNode(readConfig([...args, '--cluster', uniqueCluster(), '--log-level', 'error'], {}))
  onTestFinished(async () => {
    await node.stop()
    vi.restoreAllMocks()
    setFlagsFromString('--heap-growing-percent=0')
  })
  expect(acceptsCode(code)).toBe(true)
  await until('the node saves memory', async () => (acceptsCode(code) ? null : true))
})

test('a node whose memory allows no workers still serves HTTPS', async () => {
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(128 * 1024 * 1024)
  const { certFile, keyFile } = createCertificate('first')
  const args = ['--port', '0', '--mesh-port', '0', '--multicast', 'off', '--data-dir', ':memory:', '--workers', '2']
  const tls = ['--tls-cert', certFile, '--tls-key', keyFile]
  const node = await startNode(readConfig([...args, ...tls, '--cluster', uniqueCluster(), '--log-level', 'error'], {}))
  onTestFinished(async () => {
    await node.stop()
    vi.restoreAllMocks()
    setFlagsFromString('--heap-growing-percent=0')
  })
  const socket = connect({ host: '127.0.0.1', port: Number(new URL(node.url).port), rejectUnauthorized: false })
  await expect(once(socket, 'secureConnect')).resolves.toEqual([])
  socket.destroy()
})

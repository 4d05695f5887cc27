import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { freeTcpPort } from '../../../scripts/cluster/free-ports.ts'
import { builtServer } from '../../support/cluster/built-server.ts'
import { makeDirectory, runMain } from '../../support/cluster/node-process.ts'
import { RelayedMesh } from '../../support/cluster/relayed-mesh.ts'
import { createProxy } from '../../support/cluster/reverse-proxy.ts'
import { adminKey, call } from '../one-server/testbed.ts'

export interface Endpoint {
  readonly url: string
}

export function run({ url }: Endpoint, ...args: readonly string[]) {
  return runMain(args, { FLAGS_URL: url, FLAGS_API_KEY: adminKey })
}

/** Follows the production guide on loopback, without TLS. The proxy has a spare address for a fourth node. */
export async function startDeployment(proxyName: string) {
  const httpPorts: number[] = []
  while (httpPorts.length < 4) httpPorts.push(await freeTcpPort())
  const proxy = await createProxy(
    proxyName,
    httpPorts.map((port) => `127.0.0.1:${port}`),
    makeDirectory(),
  )
  const env = {
    FLAGS_ADMIN_KEY: adminKey,
    FLAGS_MESH_KEY: Buffer.alloc(32, adminKey).toString('base64'),
    FLAGS_PUBLIC_URL: proxy.url,
    FLAGS_TRUST_PROXY: '127.0.0.1',
    FLAGS_DRAIN_MS: '3000',
  }
  const mesh = new RelayedMesh({ count: 3, program: builtServer, httpPorts, env })
  onTestFinished(async () => {
    await proxy.stop()
    mesh.close()
  })
  await mesh.start()
  await proxy.start()
  expect(await run(proxy, 'init', 'staging', 'production')).toMatchObject({ code: 0 })
  expect(await run(proxy, 'create', 'pay')).toMatchObject({ code: 0 })
  const apiKey = (
    await run(proxy, 'keys', 'create', 'shop', '--role', 'evaluate', '--environment', 'production')
  ).out.trim()
  const applications = new Map<string, ChildProcess>()

  async function evaluate(endpoint: Endpoint): Promise<unknown> {
    const body = { context: { targetingKey: 'u' } }
    return (await call(endpoint, 'POST', '/ofrep/v1/evaluate/flags/pay', body, { 'x-api-key': apiKey })).body.value
  }

  return {
    mesh,
    proxy,
    apiKey,
    evaluate,
    async startApplication(name: string): Promise<void> {
      const child = fork(join(import.meta.dirname, 'application.ts'), [proxy.url, apiKey, name], { execArgv: [] })
      onTestFinished(() => void child.kill('SIGKILL'))
      applications.set(name, child)
      await once(child, 'message')
    },
    async stopApplication(name: string): Promise<void> {
      const child = applications.get(name) as ChildProcess
      applications.delete(name)
      child.kill('SIGTERM')
      await once(child, 'exit')
    },
    /** Returns the distinct values that the applications and OFREP callers get through the proxy. */
    async readValues(): Promise<readonly unknown[]> {
      const local = Array.from(applications.values(), async (child) => {
        child.send('evaluate')
        return (await once(child, 'message'))[0]
      })
      const remote = httpPorts.map(() => evaluate(proxy))
      return [...new Set(await Promise.all([...local, ...remote]))]
    },
  }
}

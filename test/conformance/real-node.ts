import { expect, onTestFinished } from 'vitest'
import { readConfig } from '../../src/config/config.ts'
import { startNode } from '../../src/node/node.ts'

export interface RealNode {
  readonly url: string
  /** Sends JSON. Throws if the response is not successful. */
  call(method: string, path: string, body?: unknown): Promise<unknown>
}

/** Starts a complete node without peers and without a disk, on free loopback ports. `more` are further options. */
export async function startRealNode(
  more: Readonly<Record<string, string>> = {},
  env: NodeJS.ProcessEnv = {},
): Promise<RealNode> {
  const options = {
    '--port': '0',
    '--mesh-port': '0',
    '--multicast': 'off',
    '--data-dir': ':memory:',
    '--log-level': 'silent',
    ...more,
  }
  const node = await startNode(readConfig(Object.entries(options).flat(), env))
  // Registered first, so it runs after the clients are closed. Some clients end their process if the server stops
  // first.
  onTestFinished(async () => {
    await node.stop()
    await expect(fetch(node.url)).rejects.toThrow('fetch failed')
  })
  return {
    url: node.url,
    async call(method, path, body) {
      const response = await fetch(node.url + path, {
        method,
        headers: body === undefined ? {} : { 'content-type': 'application/json' },
        body: body === undefined ? undefined : JSON.stringify(body),
      })
      const text = await response.text()
      if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`)
      return text === '' ? undefined : JSON.parse(text)
    },
  }
}

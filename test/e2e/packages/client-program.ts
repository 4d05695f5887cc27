import { expect, onTestFinished } from 'vitest'
import { ask } from '../../support/cluster/api.ts'
import { spawnMain, whenReady } from '../../support/cluster/launch.ts'

const flags = [
  {
    key: 'new-checkout',
    enabled: true,
    rules: [{ if: { attribute: 'country', op: 'in', values: ['DE'] }, serve: { variation: 'on' } }],
    fallthrough: { variation: 'off' },
  },
  {
    key: 'greeting',
    type: 'string',
    variations: { warm: 'hello', cold: 'good day' },
    enabled: true,
    rules: [{ if: { attribute: 'email', op: 'matches', values: ['@example\\.org$'] }, serve: { variation: 'warm' } }],
    fallthrough: { variation: 'cold' },
  },
]

/** Starts a node with the test flags. Returns its URL. */
export async function startNodeWithFlags(): Promise<string> {
  const options = ['--host', '127.0.0.1', '--port', '0', '--mesh-port', '0', '--multicast', 'off']
  const child = spawnMain([...options, '--data-dir', ':memory:'])
  onTestFinished(() => void child.kill('SIGKILL'))
  const node = await whenReady(child)
  expect((await ask(node, 'POST', '/import', { flags }))?.status).toBe(200)
  return node.url
}

/** Returns a typical client program. It prints `true hello`: the first value needs no library, the second loads RE2. */
export function clientProgram(url: string): string {
  return `
import { FlagsClient } from 'flags-mesh-client'
const flags = await FlagsClient.connect({ urls: ['${url}'] })
const context = { targetingKey: 'user-1', country: 'DE', email: 'ada@example.org' }
console.log(flags.isEnabled('new-checkout', context), flags.getValue('greeting', context, 'nothing'))
await flags.close()
`
}

// @module-tag heavy
import { spawn, spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, onTestFinished } from 'vitest'
import { ask, convergence, metric } from '../../support/cluster/api.ts'
import { withHosts } from '../../support/cluster/hosts-file.ts'
import { makeDirectory, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { testWith } from '../../support/test-with.ts'

/** True if a process can get its own hosts file. A fake name server would need a port that only root can open. */
const canHaveHosts = run([...withHosts, '/etc/hosts', 'true'])

function run([command = '', ...args]: readonly string[]): boolean {
  return spawnSync(command, args).status === 0
}

testWith('mount namespaces', canHaveHosts)(
  'SDKs that know the nodes by one name go on with another node when theirs is killed, by polling, delta and streaming',
  async () => {
    const cluster = uniqueCluster()
    const first = await startNode({ dataDir: ':memory:', cluster })
    const { port } = new URL(first.url)
    const args = ['--host', '127.0.0.2', '--port', port]
    const second = await startNode({ dataDir: ':memory:', cluster, args })
    await convergence([first, second])
    await ask(first, 'POST', '/flags?ack=all', { key: 'a', enabled: true })

    const hosts = join(makeDirectory(), 'hosts')
    writeFileSync(hosts, '127.0.0.1 localhost\n127.0.0.1 flags.test\n127.0.0.2 flags.test\n')
    const program = [process.execPath, join(import.meta.dirname, 'follow-flag.ts'), `http://flags.test:${port}`, 'a']
    const [command = '', ...rest] = [...withHosts, hosts, ...program]
    const sdks = spawn(command, rest, { stdio: ['ignore', 'pipe', 'inherit'] })
    onTestFinished(() => void sdks.kill('SIGKILL'))
    const lines: string[] = []
    createInterface({ input: sdks.stdout }).on('line', (line) => lines.push(line))

    await expect.poll(() => lines).toEqual(['polling true', 'delta true', 'streaming true'])
    expect(await metric(first, 'flags_streams')).toBe(1)
    await first.end('SIGKILL')
    expect((await ask(second, 'PATCH', '/flags/a', { enabled: false }))?.status).toBe(200)
    await expect.poll(() => lines.slice(3).sort()).toEqual(['delta false', 'polling false', 'streaming false'])
  },
)

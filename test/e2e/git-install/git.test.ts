import { join } from 'node:path'
import { expect, test } from 'vitest'
import { whenReady } from '../../support/cluster/launch.ts'
import { emptyProject, launch, npmVersions, run, runOrThrow, withNpm } from '../packages/empty-project.ts'

const root = join(import.meta.dirname, '../../..')
/** `test/repository/documents.test.ts` compares it with the documentation. */
const documented = 'npm install --global "$(npm pack --silent --allow-git=all git+URL)"'

test.for(npmVersions)('with npm %s, the documented command installs a working program from git', async (version) => {
  const folder = emptyProject()
  const line = documented.replace('git+URL', `git+file://${root}`)
  await runOrThrow(folder, ...(await withNpm(version)), `npm_config_prefix=${folder}`, 'sh', '-c', line)
  const command = join(folder, 'bin/flags-mesh')
  const { code, out } = await run(folder, command, 'keygen', 'mesh')
  expect({ code, characters: out.trim().length }).toEqual({ code: 0, characters: 44 })

  const place = ['--host', '127.0.0.1', '--port', '0', '--mesh-port', '0', '--multicast', 'off']
  const node = await whenReady(launch(folder, command, ...place, '--data-dir', join(folder, 'data')))
  for (const path of [
    '/docs',
    '/openapi.json',
    '/client.tgz',
    '/clients/python.tar.gz',
    '/clients/go.tar.gz',
    '/clients/java.tar.gz',
  ])
    expect((await fetch(node.url + path)).status, path).toBe(200)
  const page = await fetch(node.url, { headers: { accept: 'text/html' } })
  expect(page.headers.get('content-type')).toContain('text/html')
  expect(await node.end('SIGTERM')).toBe(0)
})

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { convergence } from '../../support/cluster/api.ts'
import { whenReady } from '../../support/cluster/launch.ts'
import { emptyProject, launch, npmVersions, run, runOrThrow, tarballOf, withNpm } from './empty-project.ts'

const quiet = ['--host', '127.0.0.1', '--port', '0', '--mesh-port', '0', '--multicast', 'off']

test.for(npmVersions)('npm %s installs the server, which forms a mesh, and the client of a node', async (version) => {
  const [folder, program] = [emptyProject(), emptyProject()]
  const env = [...(await withNpm(version)), `npm_config_prefix=${folder}`, 'npm_config_prefer_offline=true']
  const shell = (line: string) => runOrThrow(program, ...env, 'sh', '-c', line)
  expect(await shell('npm --version')).toBe(`${version}\n`)
  await shell(`npm install --global ${tarballOf('flags-mesh')}`)

  const start = (name: string, ...args: string[]) =>
    whenReady(launch(folder, join(folder, 'bin/flags-mesh'), ...quiet, '--data-dir', join(folder, name), ...args))
  const first = await start('first')
  await shell(`${folder}/bin/flags-mesh create new-checkout --on --url ${first.url}`)
  const { self } = (await (await fetch(`${first.url}/mesh`)).json()) as { self: { address: string } }
  const second = await start('second', '--seeds', self.address)
  await convergence([first, second])
  const page = await fetch(second.url, { headers: { accept: 'text/html' } })
  expect(page.headers.get('content-type')).toContain('text/html')

  await shell(`curl -fsSO ${second.url}/client.tgz && npm install ./client.tgz`)
  rmSync(join(program, 'node_modules'), { recursive: true })
  await shell('npm ci')
  const use = `import { FlagsClient } from 'flags-mesh-client'
    const flags = await FlagsClient.connect({ urls: ['${second.url}'] })
    console.log(flags.isEnabled('new-checkout', { targetingKey: 'user-1' }))
    await flags.close()`
  expect(await run(program, process.execPath, '--input-type=module', '--eval', use)).toMatchObject({ out: 'true\n' })
})

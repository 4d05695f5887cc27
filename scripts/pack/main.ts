import { copyFileSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { writeExecutable } from './executable.ts'
import { npmPack } from './npm-pack.ts'
import { run } from './run.ts'
import { writeServerPackage } from './server-package.ts'

/**
 * `npm run pack` writes to dist/: the npm packages, each as a folder and as a tarball for `npm publish` and `npm
 * install`, and on Linux the server as one executable file.
 */
const root = join(import.meta.dirname, '../..')
const dist = join(root, 'dist')

mkdirSync(dist, { recursive: true })
for (const name of readdirSync(dist)) if (/^flags-mesh(-|$)/.test(name)) rmSync(join(dist, name), { recursive: true })
const folder = writeServerPackage(root, dist)
const server = npmPack(folder, dist)

// The server package contains the client as a tarball.
const client = server.replace('flags-mesh-', 'flags-mesh-client-')
copyFileSync(join(dist, 'client/client.tgz'), join(dist, client))
run('tar', ['-xzf', client], dist)
renameSync(join(dist, 'package'), join(dist, 'flags-mesh-client'))

for (const name of [client, server])
  console.log(`dist/${name}  ${Math.ceil(statSync(join(dist, name)).size / 1024)} KiB`)
if (process.platform === 'linux') {
  const executable = await writeExecutable(root, process.arch, process.execPath)
  console.log(`${relative(root, executable)}  ${Math.ceil(statSync(executable).size / 2 ** 20)} MiB`)
}

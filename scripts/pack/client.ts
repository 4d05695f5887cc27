import { mkdirSync, renameSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { writeClientPackage } from './client-package.ts'
import { npmPack } from './npm-pack.ts'
import { run } from './run.ts'
import { writeSourceArchives } from './source-archives.ts'

// Writes the packages that each node serves: FOLDER/client.tgz for `npm install`, and those for Python and Go.
const root = join(import.meta.dirname, '../..')
const folder = resolve(process.argv[2] as string)
const compiled = join(folder, 'compiled')
mkdirSync(folder, { recursive: true })
// Writes only the declarations, and leaves the check of the types to `npm run check`, which takes twenty times as long.
const project = join(import.meta.dirname, 'tsconfig.json')
run(join(root, 'node_modules/.bin/tsc'), ['--project', project, '--outDir', compiled], root)
const packed = await writeClientPackage({ root, dist: folder, compiled })
renameSync(join(folder, npmPack(packed, folder)), join(folder, 'client.tgz'))
for (const path of [packed, compiled]) rmSync(path, { recursive: true })
writeSourceArchives(root, folder)

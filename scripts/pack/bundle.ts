import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { bundledLicenses, licensesFile } from './licenses.ts'
import { bundleServer } from './server-bundle.ts'

// Bundles the server for scripts/build.mjs: `node scripts/pack/bundle.ts FOLDER`. Adds the licenses of its packages.
const root = join(import.meta.dirname, '../..')
const folder = process.argv[2] as string
const chunks = await bundleServer(root, folder)
writeFileSync(join(folder, licensesFile), bundledLicenses(root, chunks))

import { copyFileSync, cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { joinLicenses, licensesFile, packageLicense } from './licenses.ts'
import { type Manifest, readJson, writeManifest } from './manifest.ts'
import { run } from './run.ts'

/** Its files are the page of `GET /docs`. */
const apiPage = 'swagger-ui-dist'
/** Covers the packages inside that page's own bundle. */
const apiPageNotices = 'swagger-ui-bundle.js.LICENSE.txt'

/** Writes the package `flags-mesh`, the server and the command line with their dependencies. Returns its folder. */
export function writeServerPackage(root: string, dist: string): string {
  const folder = join(dist, 'flags-mesh')
  for (const name of ['server', 'page', 'client']) run(process.execPath, [join(root, 'scripts/build.mjs'), name], root)
  cpSync(join(root, 'dist/server'), join(folder, 'lib'), { recursive: true })
  rmSync(join(folder, 'lib/.sources'))
  rmSync(join(folder, 'lib', licensesFile))
  writeFileSync(join(folder, licensesFile), allLicenses(root))
  for (const name of ['dashboard', 'client'])
    cpSync(join(root, 'dist', name), join(folder, 'dist', name), { recursive: true })
  copyFileSync(join(root, 'LICENSE'), join(folder, 'LICENSE'))
  copyFileSync(join(import.meta.dirname, 'server-readme.md'), join(folder, 'README.md'))
  const manifest = readJson<Manifest>(join(root, 'package.json'))
  const { name, version, description, license, repository, homepage, type, dependencies = {} } = manifest
  writeManifest(folder, {
    name,
    version,
    description,
    license,
    repository,
    homepage,
    type,
    engines: { node: '>=26' },
    bin: { 'flags-mesh': 'lib/main.js' },
    files: ['lib', 'dist', licensesFile],
    dependencies: { [apiPage]: dependencies[apiPage] },
    bundleDependencies: [apiPage],
  })
  bringApiPage(root, folder)
  return folder
}

/** The client packages inside the server package carry their own licenses. */
function allLicenses(root: string): string {
  const bundles = ['server', 'dashboard/assets'].map((name) =>
    readFileSync(join(root, 'dist', name, licensesFile), 'utf8'),
  )
  return joinLicenses([...bundles, packageLicense(join(root, 'node_modules', apiPage), [apiPageNotices])])
}

/** Copies the files that `GET /docs` serves. The code of their package is unused. */
function bringApiPage(root: string, folder: string): void {
  const [from, to] = [root, folder].map((base) => join(base, 'node_modules', apiPage)) as [string, string]
  for (const file of ['LICENSE', 'swagger-ui-bundle.js', apiPageNotices, 'swagger-ui.css'])
    cpSync(join(from, file), join(to, file))
  const { name, version, license } = readJson<Manifest>(join(from, 'package.json'))
  writeManifest(to, { name, version, license })
}

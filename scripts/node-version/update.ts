// Raises Node.js in all files, within its major version. Each platform gets the newest package that npm has for it.
// `.nvmrc` and the image get the newest of these versions, because Node.js publishes all platforms together.
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import semver from 'semver'
import { newestPublished, pinnedVersion, runtimePackages } from './versions.ts'

const packages = runtimePackages().map(([name, version]) => [name, newestPublished(name, version)] as const)
const [newest = pinnedVersion()] = semver.rsort(packages.map(([, version]) => version))

const before = readFileSync('package.json', 'utf8')
const manifest = JSON.parse(before)
Object.assign(manifest.optionalDependencies, Object.fromEntries(packages))
writeFileSync('package.json', `${JSON.stringify(manifest, null, 2)}\n`)
try {
  execFileSync('npm', ['install', '--package-lock-only', '--ignore-scripts'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  })
} catch {
  writeFileSync('package.json', before)
  console.error('npm could not update package-lock.json: see above. Nothing was changed.')
  process.exit(1)
}

writeFileSync('.nvmrc', `${newest}\n`)
const dockerfile = readFileSync('Dockerfile.arm64', 'utf8')
writeFileSync('Dockerfile.arm64', dockerfile.replaceAll(/\bnode:\d+\.\d+\.\d+/g, `node:${newest}`))

for (const [name, version] of [['.nvmrc and Dockerfile.arm64', newest], ...packages]) console.log(`${name}: ${version}`)

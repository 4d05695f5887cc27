// Fails while Node.js has a security release that is newer than a pinned version. NODEJS_ORG_MIRROR replaces the
// address of the releases.
import semver from 'semver'
import { newestPublished, pinnedVersion, runtimePackages } from './versions.ts'

interface Release {
  readonly version: string
  readonly security: boolean
}

const url = `${process.env.NODEJS_ORG_MIRROR ?? 'https://nodejs.org/dist'}/index.json`
const response = await fetch(url, { signal: AbortSignal.timeout(60_000) })
if (!response.ok) throw new Error(`${url} returned the status ${response.status}.`)

const major = semver.major(pinnedVersion())
const releases = ((await response.json()) as Release[]).filter(({ version }) => semver.major(version) === major)
if (releases.length === 0) throw new Error(`${url} lists no release of Node.js ${major}.`)
const [required] = semver.rsort(releases.filter(({ security }) => security).map(({ version }) => version))

for (const [name, version] of [['.nvmrc', pinnedVersion()] as const, ...runtimePackages()]) {
  if (required === undefined || semver.gte(version, required)) continue
  const finding = `${name} has ${version}, which lacks the security release ${required}.`
  // No image, executable or Debian package contains the runtime for macOS, and its packages can lag by months.
  if (name.includes('darwin') && semver.lt(newestPublished(name, version), required)) {
    console.log(`${finding} npm has no package with it yet.`)
  } else {
    console.error(`${finding} Run: npm run node:update`)
    process.exitCode = 1
  }
}

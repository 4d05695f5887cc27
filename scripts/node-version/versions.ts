import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import semver from 'semver'

/** Returns the version in `.nvmrc`, which the image, the executables and the workflows use. */
export function pinnedVersion(): string {
  return readFileSync('.nvmrc', 'utf8').trim()
}

/** Returns the npm packages with the Node.js of one platform, and their versions in `package.json`. */
export function runtimePackages(): [name: string, version: string][] {
  const { optionalDependencies } = JSON.parse(readFileSync('package.json', 'utf8'))
  return Object.entries<string>(optionalDependencies).filter(([name]) => name.startsWith('node-'))
}

/** Returns the newest version of a package within the major version of `current`, and at least `current`. */
export function newestPublished(name: string, current: string): string {
  const listed = execFileSync('npm', ['view', name, 'versions', '--json'], { encoding: 'utf8' })
  return semver.maxSatisfying([JSON.parse(listed)].flat(2), `^${current}`) ?? current
}

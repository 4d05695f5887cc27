import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** The fields that the packages take from a package.json. */
export interface Manifest {
  readonly name: string
  readonly version: string
  readonly description?: string
  readonly license?: string
  readonly author?: string | object
  /** Set by the release workflow. npm compares it with the repository that built the package. */
  readonly repository?: object
  readonly homepage?: string
  readonly type?: string
  readonly dependencies?: Record<string, string>
  readonly devDependencies?: Record<string, string>
  readonly bundleDependencies?: readonly string[]
}

export function readJson<T>(path: string): T {
  return JSON.parse(readFileSync(path, 'utf8')) as T
}

export function writeManifest(folder: string, manifest: object): void {
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
}

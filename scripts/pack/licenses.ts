import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Rolldown } from 'vite'
import { type Manifest, readJson } from './manifest.ts'

/** Every bundle comes with this file, which has the licenses of the packages inside it. */
export const licensesFile = 'THIRD-PARTY-LICENSES.txt'

export function joinLicenses(texts: readonly string[]): string {
  return texts.join(`\n${'-'.repeat(80)}\n\n`)
}

/** Returns the licenses of all packages that contributed code to a bundle. Throws if a package has none. */
export function bundledLicenses(root: string, chunks: readonly Rolldown.OutputChunk[]): string {
  const modules = chunks.flatMap(({ moduleIds }) => moduleIds)
  const folders = modules.flatMap(
    (id) => /\/node_modules\/(.*\/node_modules\/)?(@[^/]+\/)?[^/]+/.exec(id.replaceAll('\\', '/'))?.[0] ?? [],
  )
  const texts = [...new Set([...folders, ...modules.flatMap(inlinedPackages)])].map((folder) =>
    packageLicense(join(root, folder)),
  )
  return joinLicenses([...new Set(texts)].sort())
}

/** Some packages are bundles themselves, and name their parts in comments. Those must be installed here too. */
function inlinedPackages(moduleId: string): readonly string[] {
  if (!moduleId.includes('node_modules') || !existsSync(moduleId)) return []
  const comments = readFileSync(moduleId, 'utf8').matchAll(/^\/\/#region \S*(\/node_modules\/(?:@[^/]+\/)?[^/]+)/gm)
  return Array.from(comments, ([, folder = '']) => folder)
}

/** Returns a package's name, license and notices. Apache-2.0 requires passing on the notices too. */
export function packageLicense(folder: string, extraFiles: readonly string[] = []): string {
  const manifest = readJson<Manifest>(join(folder, 'package.json'))
  const files = [...readdirSync(folder).filter((file) => /^(licen[cs]e|notice)\b/i.test(file)), ...extraFiles]
  const texts = files.map((file) => readFileSync(join(folder, file), 'utf8').trim())
  return `${manifest.name}\n\n${texts.join('\n\n') || declaredLicense(manifest)}\n`
}

/** A few packages name the MIT license without including its text, which is the same as ours. */
function declaredLicense({ name, license, author }: Manifest): string {
  if (license !== 'MIT' || typeof author !== 'string') throw new Error(`Cannot bundle ${name}: it has no license file.`)
  const text = readFileSync(join(import.meta.dirname, '../../LICENSE'), 'utf8')
  return text.replace(/^Copyright .*$/m, () => `Copyright (c) ${author}`).trim()
}

/** Returns the license of a Node.js binary. Linux distributions move that file, so ours serves as the fallback. */
export function nodeLicense(root: string, binary: string): Buffer {
  const own = join(binary, '../../LICENSE')
  return readFileSync(existsSync(own) ? own : join(root, `node_modules/node-linux-${process.arch}/LICENSE`))
}

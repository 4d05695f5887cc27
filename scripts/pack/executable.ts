import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { constants, zstdCompressSync } from 'node:zlib'
import { build } from 'vite'
import { nodeOptions } from '../runtime.ts'
import { nodeLicense } from './licenses.ts'
import { run } from './run.ts'

/** The packed files in the order of their content, with their lengths. `id` is the hash of the content. */
export interface FileList {
  readonly id: string
  readonly files: readonly (readonly [name: string, length: number])[]
}

/**
 * Writes `dist/flags-mesh-linux-CPU`: the server package and the Node.js program `node` in one file. Requires the
 * package in `dist/flags-mesh`.
 */
export async function writeExecutable(root: string, cpu: string, node: string): Promise<string> {
  const output = join(root, `dist/flags-mesh-linux-${cpu}`)
  const work = mkdtempSync(join(tmpdir(), 'flags-executable-'))
  try {
    const files = packFiles(join(root, 'dist/flags-mesh'), nodeLicense(root, node), work)
    await bundleStart(work)
    const config = {
      main: join(work, 'executable-start.cjs'),
      executable: withoutSymbols(node, cpu, join(work, 'node')),
      output,
      disableExperimentalSEAWarning: true,
      execArgv: nodeOptions,
      assets: files,
    }
    writeFileSync(join(work, 'config.json'), JSON.stringify(config))
    run(process.execPath, ['--build-sea', join(work, 'config.json')], root)
  } finally {
    rmSync(work, { recursive: true })
  }
  return output
}

/** Writes the list of the files and their compressed content. Source maps are used only with a Node.js option. */
function packFiles(folder: string, runtimeLicense: Buffer, work: string): Readonly<Record<'list' | 'content', string>> {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => !name.endsWith('.map') && statSync(join(folder, name)).isFile())
    .sort()
  const contents: Buffer[] = names.map((name) => readFileSync(join(folder, name)))
  names.push('NODE-LICENSE.txt')
  contents.push(runtimeLicense)
  const content = Buffer.concat(contents)
  const list: FileList = {
    id: createHash('sha256').update(JSON.stringify(names)).update(content).digest('hex').slice(0, 16),
    files: names.map((name, i) => [name, (contents[i] as Buffer).length]),
  }
  const paths = { list: join(work, 'list.json'), content: join(work, 'content.zst') }
  writeFileSync(paths.list, JSON.stringify(list))
  writeFileSync(paths.content, zstdCompressSync(content, { params: { [constants.ZSTD_c_compressionLevel]: 19 } }))
  return paths
}

async function bundleStart(folder: string): Promise<void> {
  await build({
    configFile: false,
    logLevel: 'warn',
    ssr: { noExternal: true, target: 'node' },
    build: {
      ssr: join(import.meta.dirname, 'executable-start.ts'),
      outDir: folder,
      emptyOutDir: false,
      target: 'node26',
      rolldownOptions: { output: { format: 'cjs', entryFileNames: 'executable-start.cjs' } },
    },
  })
}

/** Returns a copy of the program without its symbol table, which takes 33 MB. Without `strip`, the table stays. */
function withoutSymbols(node: string, cpu: string, copy: string): string {
  const triple = `${cpu === 'arm64' ? 'aarch64' : 'x86_64'}-linux-gnu`
  for (const command of [`${triple}-strip`, 'strip'])
    if (spawnSync(command, ['-o', copy, node], { stdio: 'ignore' }).status === 0) return copy
  console.warn(`The executable for ${cpu} is 33 MB larger than necessary, because no program "strip" can read it.`)
  copyFileSync(node, copy)
  return copy
}

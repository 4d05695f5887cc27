import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import nodeModule, { createRequire } from 'node:module'
import { join } from 'node:path'
import { Script } from 'node:vm'
import { crc32 } from 'node:zlib'

/**
 * Loads the bundled program with the functions that the last start of a node compiled (docs/decisions, 48). Commands
 * and Node.js versions that `main.ts` rejects use the loader of Node.js, as does a node whose stack traces need source
 * maps.
 */
const require = createRequire(import.meta.url)
const cacheFolder = nodeModule.enableCompileCache?.().directory
const [command = 'serve'] = process.argv.slice(2)
const program = './main.cjs'
const isNode = command === 'serve' || command.startsWith('-')

/** The loaded files by name. */
const modules = new Map<string, { readonly exports: object }>()
/** Write the compiled functions of the files without a valid cache. */
const writers: (() => void)[] = []

if (cacheFolder === undefined || !isNode || process.sourceMapsEnabled) require(program)
else {
  const { started } = load(program) as typeof import('../../src/main.ts')
  void started.then(() => {
    for (const write of writers) write()
  })
}

/** The function `require` of the bundled files. */
function load(name: string): unknown {
  if (!name.startsWith('./')) return require(name)
  const known = modules.get(name)
  if (known) return known.exports

  const filename = join(import.meta.dirname, name)
  // The file contains only ASCII characters, and V8 stores Latin-1 with one byte per character.
  const source = readFileSync(filename, 'latin1')
  const cache = join(cacheFolder as string, `flags-mesh-${name.slice(2)}`)
  const beginning = '(function (exports, require, module, __filename, __dirname) {'
  const script = new Script(`${beginning}${source}\n})`, {
    filename,
    columnOffset: -beginning.length,
    cachedData: readCode(cache, source),
  })
  if (script.cachedDataRejected !== false) writers.push(() => writeCode(cache, source, script.createCachedData()))
  const module = { exports: {} }
  modules.set(name, module)
  script.runInThisContext()(module.exports, load, module, filename, import.meta.dirname)
  return module.exports
}

/** Returns undefined if the code belongs to another source or is damaged. V8 compares only the length of the source. */
function readCode(path: string, source: string): Buffer | undefined {
  try {
    const file = readFileSync(path)
    const code = file.subarray(8)
    return file.readUInt32LE(0) === crc32(source) && file.readUInt32LE(4) === crc32(code) ? code : undefined
  } catch {
    return undefined
  }
}

function writeCode(path: string, source: string, code: Buffer): void {
  const sums = Buffer.alloc(8)
  sums.writeUInt32LE(crc32(source), 0)
  sums.writeUInt32LE(crc32(code), 4)
  const partial = `${path}.${process.pid}`
  try {
    writeFileSync(partial, Buffer.concat([sums, code]))
    renameSync(partial, path)
  } catch {
    // The disk is full, for example. The next start compiles again.
    rmSync(partial, { force: true })
  }
}

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build, type Plugin, type Rolldown } from 'vite'

/** The program, and the launcher that `main.js` runs. */
const program = { main: 'src/main', launcher: 'scripts/pack/launcher' } as const

/** The worker threads of the program, which finds them in its folder. */
const workers = {
  worker: 'src/storage/worker',
  'evaluation-worker': 'src/node/workers/evaluation-worker',
  'yaml-worker': 'src/http/server/yaml-worker',
  driver: 'src/features/flood/cli/driver',
} as const

/**
 * Combines the modules of a start into three files, because each file costs time. `start` opens the store before `node`
 * loads, and `shared` contains the modules of a node that commands also use. Other modules are loaded on demand.
 */
function filesOfStart(root: string): Rolldown.CodeSplittingGroup[] {
  const found = new Map<string, ReadonlySet<string>>()
  const group = (debugName: string, priority: number, ...users: string[]): Rolldown.CodeSplittingGroup => ({
    debugName,
    priority,
    name(id, context) {
      const isShared = users.every((path) => {
        const modules = found.get(path) ?? withImports(join(root, path), context)
        found.set(path, modules)
        return modules.has(id)
      })
      return isShared ? debugName : null
    },
  })
  return [
    group('main', 5, 'src/main.ts'),
    group('start', 4, 'src/cli/cli.ts'),
    group('store', 3, 'src/node/open-store.ts'),
    group('shared', 2, 'src/node/node.ts', 'src/cli/commands.ts'),
    group('node', 1, 'src/node/node.ts'),
  ]
}

/** Returns the module and everything that it imports statically. */
function withImports(id: string, context: Rolldown.ChunkingContext): ReadonlySet<string> {
  const modules = new Set([id])
  // Also visits the modules that it adds.
  for (const module of modules)
    for (const imported of context.getModuleInfo(module)?.importedIds ?? []) modules.add(imported)
  return modules
}

/**
 * Modules that the server never uses, by the package that imports them: the codec and the checksum of `swim` (see
 * mesh/swim-node.ts), Fastify's modules for JSON schemas (see http/app.ts) and for its own servers, and the metrics of
 * several processes.
 */
const unusedOf = {
  swim: /^(msgpack|farmhash)$/,
  fastify: /^(node:https|node:http2|@fastify\/(ajv|fast-json-stringify)-compiler)$/,
  '@prometheus-io/client': /^\.\/lib\/(cluster|pushgateway|worker)$/,
} as const

const unused: Plugin = {
  name: 'unused',
  enforce: 'pre',
  resolveId(id, importer = '') {
    const isUnused = Object.entries(unusedOf).some(
      ([by, name]) => importer.includes(`/node_modules/${by}/`) && name.test(id),
    )
    return isUnused ? '\0unused' : null
  },
  load: { filter: { id: /^\0unused$/ }, handler: () => 'module.exports = {}' },
}

/**
 * Escapes characters beyond ASCII, which occur only in strings. With a single one beyond Latin-1, V8 stores the whole
 * file with two bytes per character. Columns after one are slightly off in the source map.
 */
const ascii: Plugin = {
  name: 'ascii',
  generateBundle(_options, files) {
    for (const file of Object.values(files)) {
      if (file.type !== 'chunk') continue
      file.code = file.code
        .replace(/^#!.*/, '')
        .replace(/[^\0-\x7f]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)
    }
  },
}

/**
 * Ends each file that others share. V8 keeps an object with many getters as a dictionary, so each call into such a file
 * would need a lookup, and could not be inlined. The properties of a prototype need none.
 */
const fastExports = 'module.exports = Object.create(exports)'

/**
 * Bundles the server and its dependencies into a few files. A node starts faster from them than from a thousand files
 * and takes 12 MB less memory. Names are kept, so that stack traces are readable. `NODE_OPTIONS=--enable-source-maps`
 * adds the lines of the sources.
 */
export async function bundleServer(root: string, folder: string): Promise<Rolldown.OutputChunk[]> {
  const chunks = await bundle(root, folder, program, '[name].cjs', filesOfStart(root))
  // Separate files, because a thread would load the whole program for a few shared modules.
  chunks.push(...(await bundle(root, folder, workers, 'thread-[name].cjs')))
  writeFileSync(join(folder, 'main.js'), "#!/usr/bin/env node\nimport './launcher.cjs'\n")
  return chunks
}

async function bundle(
  root: string,
  folder: string,
  entries: Readonly<Record<string, string>>,
  chunkFileNames: string,
  groups: Rolldown.CodeSplittingGroup[] = [],
): Promise<Rolldown.OutputChunk[]> {
  const input = Object.fromEntries(Object.entries(entries).map(([name, file]) => [name, join(root, `${file}.ts`)]))
  const built = await build({
    root,
    configFile: false,
    logLevel: 'warn',
    ssr: { noExternal: true, target: 'node' },
    plugins: [unused, ascii],
    // msgpackr's accelerator for long strings is a native addon, which a bundle cannot contain.
    define: { 'process.env.MSGPACKR_NATIVE_ACCELERATION_DISABLED': '"true"' },
    build: {
      ssr: true,
      outDir: folder,
      emptyOutDir: false,
      sourcemap: true,
      target: 'node26',
      rolldownOptions: {
        input,
        output: {
          format: 'cjs',
          // `launcher.ts` runs the files as scripts, in which Node.js warns of `import()`.
          dynamicImportInCjs: false,
          entryFileNames: '[name].cjs',
          chunkFileNames,
          footer: ({ isEntry, isDynamicEntry }) => (isEntry || isDynamicEntry ? '' : fastExports),
          codeSplitting: { groups },
          minify: { compress: true, mangle: false, codegen: { removeWhitespace: true } },
        },
      },
    },
  })
  return (built as Rolldown.RolldownOutput).output.filter((file) => file.type === 'chunk')
}

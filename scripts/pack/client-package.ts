import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { build, type Plugin, type Rolldown } from 'vite'
import { bundledLicenses, licensesFile } from './licenses.ts'
import { type Manifest, readJson, writeManifest } from './manifest.ts'

/** The exports of the package and their files in `src/sdk/`. */
const entries = {
  '.': 'index',
  './node': 'node',
  './openfeature': 'openfeature',
  './openfeature-web': 'openfeature-web',
  './remote': 'remote',
  './snapshot': 'snapshot',
} as const

/** Peer dependencies, because an application and its provider must share one copy. */
const peers = ['@openfeature/server-sdk', '@openfeature/web-sdk'] as const

export interface ClientPackageDeps {
  readonly root: string
  readonly dist: string
  /** The folder with the declarations of `src/sdk` and what it imports. */
  readonly compiled: string
}

/**
 * Writes the package `flags-mesh-client` and returns its folder. It contains only the client. Its dependencies are
 * bundled, so it has none. Code that only some rulesets need is in separate files, which the client loads on demand.
 */
export async function writeClientPackage({ root, dist, compiled }: ClientPackageDeps): Promise<string> {
  const folder = join(dist, 'flags-mesh-client')
  const chunks = await bundle(root, join(folder, 'lib'), 'es')
  writeDeclarations(join(compiled, 'src'), join(folder, 'types'))
  await bundle(root, join(folder, 'cjs/lib'), 'cjs')
  writeDeclarations(join(compiled, 'src'), join(folder, 'cjs/types'))
  // Makes Node.js and TypeScript read the files in this folder as CommonJS.
  writeFileSync(join(folder, 'cjs/package.json'), '{ "type": "commonjs" }\n')
  writeFileSync(join(folder, licensesFile), bundledLicenses(root, chunks))
  copyFileSync(join(root, 'LICENSE'), join(folder, 'LICENSE'))
  const {
    version,
    license,
    repository,
    homepage,
    devDependencies = {},
  } = readJson<Manifest>(join(root, 'package.json'))
  writeFileSync(join(folder, 'README.md'), readmeOf(homepage))
  writeManifest(folder, {
    name: 'flags-mesh-client',
    version,
    description: 'Feature flags answered in your own process, from a ruleset that follows a Flags mesh.',
    keywords: ['feature-flags', 'feature-toggles', 'openfeature'],
    license,
    repository,
    homepage,
    type: 'module',
    engines: { node: '>=20' },
    sideEffects: false,
    exports: Object.fromEntries(
      Object.entries(entries).map(([path, file]) => [
        path,
        {
          import: { types: `./types/sdk/${file}.d.ts`, default: `./lib/${file}.js` },
          require: { types: `./cjs/types/sdk/${file}.d.ts`, default: `./cjs/lib/${file}.js` },
          default: `./lib/${file}.js`,
        },
      ]),
    ),
    // For tools that do not read `exports`, such as TypeScript with `moduleResolution: node10`.
    main: './cjs/lib/index.js',
    types: './cjs/types/sdk/index.d.ts',
    typesVersions: {
      '*': Object.fromEntries(
        Object.values(entries)
          .filter((file) => file !== 'index')
          .map((file) => [file, [`./cjs/types/sdk/${file}.d.ts`]]),
      ),
    },
    peerDependencies: Object.fromEntries(peers.map((name) => [name, `^${devDependencies[name]}`])),
    peerDependenciesMeta: Object.fromEntries(peers.map((name) => [name, { optional: true }])),
    files: ['lib', 'types', 'cjs', licensesFile],
  })
  return folder
}

/**
 * Removes the code that records the steps of explanations, which only servers offer. The length of the text stays the
 * same, so source maps remain correct.
 */
const withoutTraces: Plugin = {
  name: 'without-traces',
  enforce: 'pre',
  transform: {
    filter: { id: /src\/evaluation\/compile\// },
    handler: (code) => ({ code: code.replaceAll('if (trace)', 'if (false)'), map: null }),
  },
}

async function bundle(root: string, folder: string, format: 'es' | 'cjs'): Promise<Rolldown.OutputChunk[]> {
  const input = Object.fromEntries(Object.values(entries).map((file) => [file, join(root, `src/sdk/${file}.ts`)]))
  const built = await build({
    root,
    configFile: false,
    logLevel: 'warn',
    plugins: [withoutTraces],
    build: {
      lib: { entry: input, formats: [format] },
      outDir: folder,
      sourcemap: true,
      target: 'es2022',
      rolldownOptions: {
        external: [/^node:/, ...peers],
        treeshake: { moduleSideEffects: false },
        output: {
          entryFileNames: '[name].js',
          chunkFileNames: '[name].js',
          // Few files for everything that each client needs, because every further one costs a request. Clients that do
          // not evaluate need only a part of it.
          codeSplitting: {
            groups: [
              { name: 'flag-reader', test: /src\/sdk\/(flag-reader|call-checks|snapshot-source)\.ts$/, priority: 2 },
              { name: 'connection', test: /src\/sdk\/(connection\/connection|(ignored-)?options)\.ts$/, priority: 1 },
              { name: 'client', test: /src\/sdk\/client\.ts$/ },
            ],
          },
          // Removes whitespace and keeps names, so that stack traces are readable without the source map.
          minify: { compress: false, mangle: false, codegen: { removeWhitespace: true } },
        },
      },
    },
  })
  return (built as Rolldown.RolldownOutput[]).flatMap(({ output }) => output).filter((file) => file.type === 'chunk')
}

/** Adds the link to the manual, whose address only releases know. */
function readmeOf(homepage: string | undefined): string {
  const text = readFileSync(join(import.meta.dirname, 'client-readme.md'), 'utf8')
  const manual = homepage?.replace(/#.*$/, '/blob/HEAD/docs/reference/typescript-client.md')
  return manual === undefined
    ? text
    : `${text}\nThe [manual](${manual}) describes options, caches and server-rendered pages.\n`
}

/**
 * Copies only the declarations that the entries import. Others would require types of packages that are not installed.
 */
function writeDeclarations(from: string, to: string): void {
  const reached = new Set(Object.values(entries).map((file) => join(from, `sdk/${file}.d.ts`)))
  for (const path of reached) {
    const text = readFileSync(path, 'utf8').replace(/(['"])(\.{1,2}\/[^'"]*)\.ts\1/g, (_all, quote, module) => {
      reached.add(join(dirname(path), `${module}.d.ts`))
      return `${quote}${module}.js${quote}`
    })
    const target = join(to, relative(from, path))
    mkdirSync(dirname(target), { recursive: true })
    writeFileSync(target, text.replace(/^\/\/# sourceMappingURL=.*$/m, ''))
  }
}

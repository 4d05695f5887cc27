import { join } from 'node:path'
import { compileFunction } from 'node:vm'
import { build, type Rolldown } from 'vite'

type PageModules = typeof import('./page-entry.ts')

let compiled: Promise<() => PageModules> | undefined

/** Loads the modules of the page with a new state. All loads share the compiled code. */
export async function loadPage(): Promise<PageModules> {
  compiled ??= compile()
  return (await compiled)()
}

/** Bundles the page into a function. It contains no packages, so that all loads and the tests share Preact. */
async function compile(): Promise<() => PageModules> {
  // Stack traces name the lines of this file. Each process writes its own.
  const folder = join(import.meta.dirname, `../../../node_modules/.cache/page-${process.env.VITEST_POOL_ID}`)
  const built = await build({
    configFile: false,
    logLevel: 'warn',
    oxc: { jsx: { importSource: 'preact' } },
    build: {
      ssr: join(import.meta.dirname, 'page-entry.ts'),
      outDir: folder,
      emptyOutDir: false,
      minify: false,
      rolldownOptions: { output: { format: 'cjs', strict: true, codeSplitting: false, entryFileNames: 'page.cjs' } },
    },
  })
  const [{ code, imports, fileName }] = (built as Rolldown.RolldownOutput).output
  const packages = new Map(await Promise.all(imports.map(async (name) => [name, await import(name)] as const)))
  const run = compileFunction(code, ['exports', 'require'], { filename: join(folder, fileName) })
  return () => {
    const exports = {} as PageModules
    run(exports, (name: string) => packages.get(name))
    return exports
  }
}

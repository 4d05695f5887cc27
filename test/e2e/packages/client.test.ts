import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { clientProgram, startNodeWithFlags } from './client-program.ts'
import { emptyProject, install, run, tarballOf } from './empty-project.ts'

const client = tarballOf('flags-mesh-client')
const ownTools = join(import.meta.dirname, '../../../node_modules/.bin')

test('publint and attw find nothing to complain about in the packed client', async () => {
  const folder = emptyProject()
  await install(folder, client, 'publint@0.3.25', '@arethetypeswrong/cli@0.18.5')
  const tools = join(folder, 'node_modules/.bin')
  const publint = await run(
    folder,
    join(tools, 'publint'),
    'node_modules/flags-mesh-client',
    '--strict',
    '--pack=false',
  )
  expect(publint).toMatchObject({ code: 0, out: expect.stringContaining('All good!') })
  expect(await run(folder, join(tools, 'attw'), client)).toMatchObject({ code: 0 })
})

test('the types of the packed client accept a strict program, and reject a wrong return type', async () => {
  const folder = emptyProject()
  await install(folder, client)
  const compile = (text: string) => {
    writeFileSync(join(folder, 'program.ts'), `import { FlagsClient } from 'flags-mesh-client/node'\n${text}`)
    const options = ['--strict', '--noEmit', '--module', 'nodenext', '--target', 'es2022', '--skipLibCheck', 'false']
    return run(folder, join(ownTools, 'tsc'), ...options, 'program.ts')
  }
  const right = 'export const limit: number = (await FlagsClient.connect({ urls: [] })).getValue("limit", {}, 10)'
  expect(await compile(right)).toMatchObject({ code: 0, out: '' })
  expect((await compile(right.replace('number', 'string'))).out).toContain('TS2322')
})

test('the first lines compile with the options of tsc --init', async () => {
  const folder = emptyProject()
  await install(folder, client)
  writeFileSync(
    join(folder, 'program.ts'),
    `import { FlagsClient } from 'flags-mesh-client'
    import { RemoteFlagsClient } from 'flags-mesh-client/remote'
    declare const env: Record<string, string | undefined>
    const options = { urls: ['http://127.0.0.1:8080'], apiKey: env.KEY, environment: env.ENVIRONMENT }
    export const clients = [FlagsClient.connect(options), RemoteFlagsClient.connect({ ...options, context: {} })]`,
  )
  const init = ['--module', 'nodenext', '--target', 'esnext', '--types', '', '--sourceMap', '--declaration']
  const strict = ['--strict', '--noUncheckedIndexedAccess', '--exactOptionalPropertyTypes', '--verbatimModuleSyntax']
  const checks = ['--isolatedModules', '--noUncheckedSideEffectImports', '--moduleDetection', 'force', '--skipLibCheck']
  const compiled = await run(folder, join(ownTools, 'tsc'), ...init, ...strict, ...checks, 'program.ts')
  expect(compiled).toMatchObject({ code: 0, out: '' })
})

test('the packed providers fit the SDKs of OpenFeature, by their types and when they run', async () => {
  const folder = emptyProject()
  await install(folder, client, '@openfeature/server-sdk@1.23.0', '@openfeature/web-sdk@1.10.0')
  const url = await startNodeWithFlags()
  writeFileSync(
    join(folder, 'program.ts'),
    `import { OpenFeature } from '@openfeature/server-sdk'
    import { OpenFeature as InPages } from '@openfeature/web-sdk'
    import { FlagsMeshProvider } from 'flags-mesh-client/openfeature'
    import { FlagsMeshWebProvider } from 'flags-mesh-client/openfeature-web'
    const user = { targetingKey: 'user-1', country: 'DE' }
    await OpenFeature.setProviderAndWait(new FlagsMeshProvider({ urls: ['${url}'] }))
    const answer: boolean = await OpenFeature.getClient().getBooleanValue('new-checkout', false, user)
    await InPages.setProviderAndWait(new FlagsMeshWebProvider({ urls: ['${url}'] }), user)
    console.log(answer, InPages.getClient().getBooleanValue('new-checkout', false))
    await Promise.all([OpenFeature.close(), InPages.close()])`,
  )
  const options = ['--strict', '--module', 'nodenext', '--target', 'es2022', '--skipLibCheck', '--types', '']
  expect(await run(folder, join(ownTools, 'tsc'), ...options, 'program.ts')).toMatchObject({ code: 0, out: '' })
  expect(await run(folder, process.execPath, 'program.js')).toEqual({ code: 0, out: 'true true\n', err: '' })
})

test('each example in the README of the package runs', async () => {
  const folder = emptyProject()
  await install(folder, client, '@openfeature/server-sdk@1.23.0')
  const url = await startNodeWithFlags()
  const readme = readFileSync(join(folder, 'node_modules/flags-mesh-client/README.md'), 'utf8')
  const examples = [...readme.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code = '']) => code)
  expect(examples).toHaveLength(2)
  for (const example of examples) {
    writeFileSync(join(folder, 'example.mjs'), example.replaceAll('http://127.0.0.1:8080', url))
    expect(await run(folder, process.execPath, 'example.mjs')).toEqual({ code: 0, out: 'false\n', err: '' })
  }
})

test('esbuild and Vite bundle the packed client with everything that an ordinary ruleset needs', async () => {
  const folder = emptyProject()
  await install(folder, client, 'esbuild@0.28.2')
  writeFileSync(join(folder, 'program.js'), clientProgram(await startNodeWithFlags()))
  const esbuild = ['--bundle', '--minify', '--splitting', '--format=esm', '--outdir=by-esbuild', '--log-level=warning']
  const settings = {
    build: { outDir: 'by-vite', target: 'es2022', modulePreload: false, rolldownOptions: { input: 'program.js' } },
  }
  writeFileSync(join(folder, 'vite.config.js'), `export default ${JSON.stringify(settings)}`)

  const [own, installed] = [ownTools, join(folder, 'node_modules/.bin')]
  const quiet = { code: 0, out: '', err: '' }
  expect(await run(folder, join(installed, 'esbuild'), 'program.js', ...esbuild)).toEqual(quiet)
  expect(await run(folder, join(own, 'vite'), 'build', '--logLevel=warn')).toEqual(quiet)

  for (const place of ['by-esbuild', 'by-vite/assets']) {
    const entry = readdirSync(join(folder, place)).find((name) => name.startsWith('program')) ?? ''
    const answered = await run(folder, process.execPath, join(place, entry))
    expect(answered).toEqual({ code: 0, out: 'true hello\n', err: '' })
  }
})

const snapshot = { format: 1, flags: { greeting: { value: 'hello', variation: 'warm', reason: 'STATIC' } } }

test.for([
  {
    source: 'a snapshot',
    program: () => `import { FlagsSnapshot } from 'flags-mesh-client/snapshot'
    console.log(new FlagsSnapshot(${JSON.stringify(snapshot)}).getValue('greeting'))`,
  },
  {
    source: 'a node',
    program: (url: string) => `import { RemoteFlagsClient } from 'flags-mesh-client/remote'
    const context = { targetingKey: 'user-1', email: 'ada@example.org' }
    const flags = await RemoteFlagsClient.connect({ urls: ['${url}'], context })
    console.log(flags.getValue('greeting'))`,
  },
])('a bundled page evaluates with the responses of $source', async ({ program }) => {
  const folder = emptyProject()
  await install(folder, client, 'esbuild@0.28.2')
  writeFileSync(join(folder, 'page.js'), program(await startNodeWithFlags()))
  const options = ['--bundle', '--minify', '--splitting', '--format=esm', '--outdir=bundled', '--log-level=warning']
  const built = await run(folder, join(folder, 'node_modules/.bin/esbuild'), 'page.js', ...options)
  expect(built).toEqual({ code: 0, out: '', err: '' })
  expect(await run(folder, process.execPath, 'bundled/page.js')).toEqual({ code: 0, out: 'hello\n', err: '' })
})

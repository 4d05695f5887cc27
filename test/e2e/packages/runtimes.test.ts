import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { startNodeWithFlags } from './client-program.ts'
import { emptyProject, install, run, tarballOf } from './empty-project.ts'

const client = tarballOf('flags-mesh-client')

test('Jest loads the packed client in a CommonJS project', async () => {
  const folder = emptyProject()
  await install(folder, client, 'jest@30.2.0')
  writeFileSync(join(folder, 'package.json'), '{ "type": "commonjs" }')
  writeFileSync(
    join(folder, 'flags.test.js'),
    `const { FlagsClient } = require('flags-mesh-client')
    test('a flag', async () => {
      const flags = await FlagsClient.connect({ urls: ['${await startNodeWithFlags()}'] })
      expect(flags.isEnabled('new-checkout', { targetingKey: 'user-1', country: 'DE' })).toBe(true)
      await flags.close()
    })`,
  )
  const ran = await run(folder, process.execPath, 'node_modules/jest/bin/jest.js')
  expect([ran.code, ran.err]).toEqual([0, expect.stringContaining('1 passed')])
})

test('TypeScript finds the types with every module resolution', async () => {
  const folder = emptyProject()
  // The last version that supports node10.
  await install(folder, client, 'typescript@5.9.3')
  for (const { type, ...options } of [
    { module: 'commonjs', moduleResolution: 'node10', type: 'commonjs' },
    { module: 'node16', moduleResolution: 'node16', type: 'commonjs' },
    { module: 'nodenext', moduleResolution: 'nodenext', type: 'module' },
    { module: 'esnext', moduleResolution: 'bundler', type: 'module' },
  ]) {
    const { moduleResolution } = options
    // TypeScript finds the packages in the parent folder.
    const project = join(folder, moduleResolution)
    mkdirSync(project)
    writeFileSync(join(project, 'package.json'), JSON.stringify({ type }))
    writeFileSync(
      join(project, 'program.ts'),
      `import { FlagsClient } from 'flags-mesh-client'
      import { diskCache } from 'flags-mesh-client/node'
      export const client: Promise<FlagsClient> = FlagsClient.connect({ urls: ['http://x'], cache: diskCache('x') })`,
    )
    // Checks the declarations of the client, but not those of TypeScript.
    const checked = { strict: true, skipDefaultLibCheck: true }
    const settings = { ...options, ...checked, noEmit: true, target: 'es2022', types: [] }
    writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions: settings, files: ['program.ts'] }))
    const { code, out } = await run(project, process.execPath, '../node_modules/typescript/bin/tsc')
    expect({ moduleResolution, code, out }).toEqual({ moduleResolution, code: 0, out: '' })
  }
})

test('a client with node-fetch follows its node', async () => {
  const folder = emptyProject()
  await install(folder, client, 'node-fetch@3.3.2')
  writeFileSync(
    join(folder, 'program.mjs'),
    `import fetch from 'node-fetch'
    import { FlagsClient } from 'flags-mesh-client'
    const flags = await FlagsClient.connect({ urls: ['${await startNodeWithFlags()}'], fetch })
    console.log(flags.status.state, flags.isEnabled('new-checkout', { targetingKey: 'user-1', country: 'DE' }))
    await flags.close()`,
  )
  expect(await run(folder, process.execPath, 'program.mjs')).toEqual({ code: 0, out: 'ready true\n', err: '' })
})

test('the newest SDK of OpenFeature reports once that a provider is ready', async () => {
  const folder = emptyProject()
  await install(folder, client, '@openfeature/server-sdk@latest')
  const url = await startNodeWithFlags()
  writeFileSync(
    join(folder, 'program.mjs'),
    `import { OpenFeature, ProviderEvents } from '@openfeature/server-sdk'
    import { FlagsMeshProvider } from 'flags-mesh-client/openfeature'
    let ready = 0
    OpenFeature.addHandler(ProviderEvents.Ready, () => ready++)
    await OpenFeature.setProviderAndWait(new FlagsMeshProvider({ urls: ['${url}'] }))
    const changed = new Promise((resolve) => OpenFeature.addHandler(ProviderEvents.ConfigurationChanged, resolve))
    const body = JSON.stringify({ enabled: true })
    await fetch('${url}/flags/b', { method: 'PUT', headers: { 'content-type': 'application/json' }, body })
    // The client does not keep a program running.
    const waiting = setInterval(() => {}, 1_000)
    await changed
    clearInterval(waiting)
    console.log(ready)
    await OpenFeature.close()`,
  )
  expect(await run(folder, process.execPath, 'program.mjs')).toEqual({ code: 0, out: '1\n', err: '' })
})

test('a program that Metro bundles for React Native receives changes, although its fetch cannot read streams', async () => {
  const folder = emptyProject()
  await install(folder, client, 'metro@0.88.2', '@react-native/metro-babel-transformer@0.89.1')
  writeFileSync(
    join(folder, 'metro.config.cjs'),
    `const babelTransformerPath = require.resolve('@react-native/metro-babel-transformer')
    module.exports = { transformer: { babelTransformerPath } }`,
  )
  const url = await startNodeWithFlags()
  writeFileSync(
    join(folder, 'program.js'),
    `import { FlagsClient } from 'flags-mesh-client'
    async function fetchWhole(address, options) {
      const response = await fetch(address, options)
      const text = await response.text()
      return { ok: response.ok, status: response.status, headers: response.headers, text: async () => text }
    }
    async function main() {
      const flags = await FlagsClient.connect({ urls: ['${url}'], fetch: fetchWhole, pollMs: 500 })
      const show = () => console.log(flags.isEnabled('new-checkout', { country: 'DE' }))
      show()
      const running = setInterval(() => {}, 1_000)
      flags.on('change', () => {
        show()
        clearInterval(running)
      })
      const headers = { 'content-type': 'application/json' }
      await fetch('${url}/flags/new-checkout', { method: 'PATCH', headers, body: '{"enabled":false}' })
    }
    void main()`,
  )
  const options = ['--platform', 'android', '--config', 'metro.config.cjs', '--out', 'bundle.cjs']
  const built = await run(folder, process.execPath, 'node_modules/metro/src/cli.js', 'build', 'program.js', ...options)
  expect(built).toMatchObject({ code: 0 })
  expect(await run(folder, process.execPath, 'bundle.cjs')).toEqual({ code: 0, out: 'true\nfalse\n', err: '' })
})

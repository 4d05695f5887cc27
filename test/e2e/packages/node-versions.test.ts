import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { clientProgram, startNodeWithFlags } from './client-program.ts'
import { emptyProject, fetchNode, install, run, tarballOf } from './empty-project.ts'

const serverNeeds =
  /^flags-mesh needs Node\.js 26 or newer, and this is v2[024]\.[\d.]+: get it from https:\/\/nodejs\.org\.\n$/

test('under Node 20 to 26 the packed client answers; below 26 the packed server says in one sentence what it needs', async () => {
  const folder = emptyProject()
  await install(folder, tarballOf('flags-mesh-client'))
  const installed = readdirSync(join(folder, 'node_modules')).filter((name) => !name.startsWith('.'))
  expect(installed).toEqual(['flags-mesh-client'])

  // The server checks the version before it imports any dependency.
  expect(await run(folder, 'tar', '-xzf', tarballOf('flags-mesh'))).toMatchObject({ code: 0 })
  writeFileSync(join(folder, 'program.js'), clientProgram(await startNodeWithFlags()))
  for (const major of ['20', '22', '24', '26']) {
    const node = major === '26' ? process.execPath : await fetchNode(folder, major)
    expect((await run(folder, node, '--version')).out).toMatch(`v${major}.`)
    expect(await run(folder, node, 'program.js')).toEqual({ code: 0, out: 'true hello\n', err: '' })
    const required = "console.log(typeof require('flags-mesh-client').FlagsClient)"
    expect((await run(folder, node, '--input-type=commonjs', '--eval', required)).out).toBe('function\n')
    if (major === '26') continue
    const server = await run(folder, node, 'package/lib/main.js')
    expect(server).toEqual({ code: 1, out: '', err: expect.stringMatching(serverNeeds) })
  }
})

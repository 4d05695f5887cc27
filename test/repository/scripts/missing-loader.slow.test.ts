import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../../cli/temporary-folder.ts'

test('the command names musl and Node.js 26 if its runtime has no loader on this system', () => {
  const root = temporaryFolder()
  const command = join(root, 'bin/flags-mesh.mjs')
  cpSync(join(import.meta.dirname, '../../../bin/flags-mesh.js'), command)
  const runtime = join(root, `node_modules/node-${process.platform}-${process.arch}`)
  mkdirSync(join(runtime, 'bin'), { recursive: true })
  writeFileSync(join(runtime, 'package.json'), '{}')
  writeFileSync(join(runtime, 'bin/node'), `#!${root}/missing-loader\n`, { mode: 0o755 })
  const asNode20 = `data:text/javascript,Object.defineProperty(process.versions,'node',{value:'20.0.0'})`
  const ended = spawnSync(process.execPath, ['--import', asNode20, command], { encoding: 'utf8' })
  expect(ended).toMatchObject({ status: 1, stderr: expect.stringMatching(/musl.*Node\.js 26/) })
})

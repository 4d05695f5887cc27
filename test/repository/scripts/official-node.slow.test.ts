import { execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { nodeLicense } from '../../../scripts/pack/licenses.ts'
import { makeDirectory } from '../../support/cluster/node-process.ts'
import { testWith } from '../../support/test-with.ts'

const hasTools = ['gpg', 'gpgv', 'xz'].every((command) => spawnSync(command, ['--version']).status === 0)

/** Returns a checkout with the script, and a `curl` that serves files of a folder, signed by a new key. */
function mirror() {
  const root = makeDirectory()
  const served = join(root, 'served')
  const script = 'scripts/deploy/official-node.sh'
  for (const folder of ['served', 'bin', 'gpg', 'package/node-v1.2.3-linux-x64/bin', 'scripts/deploy'])
    mkdirSync(join(root, folder), { recursive: true, mode: 0o700 })
  cpSync(join(import.meta.dirname, '../../..', script), join(root, script))
  writeFileSync(join(root, '.nvmrc'), '1.2.3\n')
  writeFileSync(join(root, 'package/node-v1.2.3-linux-x64/bin/node'), 'the program')
  writeFileSync(join(root, 'package/node-v1.2.3-linux-x64/LICENSE'), 'its license')
  // The last argument is the URL, and the one before it the file to write.
  writeFileSync(
    join(root, 'bin/curl'),
    `#!/bin/sh\nwhile [ $# -gt 2 ]; do shift; done\ncp "${served}/\${2##*/}" "$1"\n`,
  )
  chmodSync(join(root, 'bin/curl'), 0o755)
  const env = { ...process.env, GNUPGHOME: join(root, 'gpg'), PATH: `${join(root, 'bin')}:${process.env.PATH}` }
  const run = (command: string, ...args: string[]) => execFileSync(command, args, { cwd: served, env, stdio: 'pipe' })
  const sign = (keyring: string, output: string) => {
    const own = ['--batch', '--yes', '--no-default-keyring', '--keyring', join(served, keyring), '--passphrase', '']
    run('gpg', ...own, '--quick-generate-key', 'release@flags.example', 'ed25519', 'sign')
    run('gpg', ...own, '--output', output, '--clear-sign', 'SHASUMS256.txt')
  }
  run('tar', '-cJf', 'node-v1.2.3-linux-x64.tar.xz', '-C', join(root, 'package'), 'node-v1.2.3-linux-x64')
  writeFileSync(join(served, 'SHASUMS256.txt'), run('sha256sum', 'node-v1.2.3-linux-x64.tar.xz'))
  sign('pubring.kbx', 'SHASUMS256.txt.asc')
  const download = () => spawnSync(join(root, script), ['x64'], { env, encoding: 'utf8' })
  return { root, served, sign, download }
}

testWith('gpg and xz', hasTools)('a release contains only a Node.js that its makers have signed', () => {
  const { root, served, sign, download } = mirror()
  const { status, stdout, stderr } = download()
  expect(status, stderr).toBe(0)
  expect(readFileSync(join(root, stdout.trim()), 'utf8')).toBe('the program')
  expect(String(nodeLicense(root, join(root, stdout.trim())))).toBe('its license')

  writeFileSync(join(served, 'node-v1.2.3-linux-x64.tar.xz'), 'another program')
  expect(download().status).not.toBe(0)
  sign('other.kbx', 'SHASUMS256.txt.asc')
  expect(download()).toMatchObject({ stdout: '', stderr: expect.stringContaining('No public key') })
})

import { spawn } from 'node:child_process'
import { lstatSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { replaceFile } from '../../src/cli/output/replace-file.ts'
import { startFakeNode } from './fake-node.ts'
import { temporaryFolder } from './temporary-folder.ts'

const main = join(import.meta.dirname, '../../src/main.ts')
/** More than a pipe holds (64 KB) before its reader starts. */
const document = { flags: [{ key: 'checkout', description: 'x'.repeat(300_000) }], segments: [] }

/** Runs a shell command in which `$export` writes the document to standard output. */
async function runInShell(script: string) {
  const { url } = await startFakeNode(200, document)
  const env = { ...process.env, XDG_CONFIG_HOME: temporaryFolder(), FLAGS_URL: url }
  const child = spawn('bash', ['-c', `export="${process.execPath} ${main} export"; ${script}`], { env })
  const exited = new Promise<number | null>((resolve) => child.on('exit', resolve))
  const [out, err, code] = await Promise.all([text(child.stdout), text(child.stderr), exited])
  return { out, err, code }
}

test('a reader of a pipe receives the whole output', async () => {
  const { out, code } = await runInShell('set -o pipefail; $export | { read -r first; echo "$first"; cat; }')
  expect(code).toBe(0)
  expect(JSON.parse(out)).toEqual(document)
})

test('a command fails if its output does not fit on the disk', async () => {
  const file = join(temporaryFolder(), 'backup.json')
  // The limit of 8 KB has the same effect as a full disk: the first write stores a part.
  const { err, code } = await runInShell(`ulimit -f 8; $export > ${file}`)
  expect(statSync(file).size).toBeLessThan(300_000)
  expect(err).toMatch(/^The output is incomplete \(EFBIG.*\)\.\n$/)
  expect(code).toBe(1)
})

test('a command succeeds without a message if its reader has enough', async () => {
  expect(await runInShell('set -o pipefail; $export | head -c 1')).toEqual({ out: '{', err: '', code: 0 })
})

test('a file keeps its content until the new one is complete', async () => {
  const folder = temporaryFolder()
  const file = join(folder, 'backup.json')
  writeFileSync(file, 'earlier', { mode: 0o640 })
  const interrupted = new ReadableStream({
    start: (controller) => controller.enqueue(Buffer.from('a part')),
    pull: (controller) => controller.error(new Error('terminated')),
  })
  await expect(replaceFile(file, interrupted)).rejects.toThrow(`${file} cannot be written (terminated).`)
  expect(readFileSync(file, 'utf8')).toBe('earlier')

  const link = join(folder, 'newest.json')
  symlinkSync(file, link)
  await replaceFile(link, 'new')
  expect(readFileSync(file, 'utf8')).toBe('new')
  expect(statSync(file).mode & 0o777).toBe(0o640)
  expect(lstatSync(link).isSymbolicLink()).toBe(true)
  await replaceFile('/dev/null', 'nothing')
  expect(readdirSync(folder)).toEqual(['backup.json', 'newest.json'])
})

import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { runCli } from '../../src/cli/cli.ts'
import { listCommandLine } from './command-line.ts'
import { fill, fillDeclared } from './fill.ts'
import { responseInputs } from './inputs.ts'
import { askAll, askDeclared, type Recording } from './questions.ts'
import { releasesFolder, withNode } from './recordings.ts'
import { runCommands } from './run-commands.ts'

/*
 * `npm run promises`: records the current commit as a release in `releases/`, so that later ones are compared with it.
 * Run it in a clean checkout, and only for a commit that users have received or will receive.
 */

const root = join(import.meta.dirname, '../..')
const git = (...args: string[]) => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim()
/** Not a secret: it is part of the recording. */
const admin = 'made-for-this-check-0123456789abcdef'
/** The time until the evaluation counters are on disk. */
const countersMs = 8_000

if (git('status', '--porcelain') !== '') {
  console.error('The checkout has changes. Commit them first: a release is recorded under its commit.')
  process.exit(1)
}
const out = join(releasesFolder, git('rev-parse', '--short=7', 'HEAD'))
const work = mkdtempSync(join(tmpdir(), 'flags-promises-'))
const files = join(work, 'files')
for (const folder of [out, files]) mkdirSync(folder, { recursive: true })

const place = { dataDir: join(work, 'data'), admin }
console.log('Storing flags, segments, keys, history and outcomes ...')
const filled = await withNode(place, async ({ url }) => {
  const made = await fill(url, admin)
  writeFileSync(join(files, 'export.yaml'), await runCommands(url, admin, [['export', '-o', 'yaml']]))
  await runCommands(url, admin, [['audit', 'export', join(files, 'audit.jsonl')]])
  await new Promise((resolve) => setTimeout(resolve, countersMs))
  return made
})
for (const path of ['flags.pid', 'flags.urls', 'usage/flags.pid']) rmSync(join(place.dataDir, path), { force: true })
archive('data.tar.gz', place.dataDir)
const backup = join(files, 'backup')
await withNode({ dataDir: join(work, 'declared'), admin }, async ({ url }) => {
  await fillDeclared(url, admin)
  await runCommands(url, admin, [['backup', backup]])
})
archive('files.tar.gz', files)

console.log('Recording the answers and the contract ...')
const recording: Recording = { ...filled, admin, first: false, openedAt: new Date().toISOString() }
write('made.json', `${JSON.stringify(recording, null, 2)}\n`)
await withNode({ ...place, atMs: Date.parse(recording.openedAt) }, async ({ url }) => {
  write('answers.json.gz', JSON.stringify(await askAll(url, recording)))
  const read = async (path: string) => (await fetch(url + path, { headers: { 'x-api-key': admin } })).text()
  write('openapi.json.gz', await read('/openapi.json'))
  const types = [...(await read('/metrics')).matchAll(/^# TYPE (flags_.*)$/gm)].map(([, metric]) => metric)
  write('metrics.txt', `${types.sort().join('\n')}\n`)
})
await withNode({ dataDir: join(work, 'restored'), admin, args: ['--restore', backup] }, async ({ url }) =>
  write('restored.json.gz', JSON.stringify(await askDeclared(url, recording))),
)
const inputs = { dataDir: join(work, 'inputs'), admin }
await withNode(inputs, async ({ url }) =>
  write('inputs.json.gz', JSON.stringify(await responseInputs({ runCli, url, admin, home: work }))),
)
write('commands.txt', `${(await listCommandLine()).join('\n')}\n`)
rmSync(work, { recursive: true })
console.log(`Recorded ${out}. Run the tests, and commit the folder.`)

function write(file: string, text: string): void {
  writeFileSync(join(out, file), file.endsWith('.gz') ? gzipSync(text, { level: 9 }) : text)
}

function archive(file: string, folder: string): void {
  const same = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner']
  execFileSync('tar', [...same, '-czf', join(out, file), '-C', folder, '.'])
}

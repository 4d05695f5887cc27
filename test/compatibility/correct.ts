import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { changedResponses } from './compare.ts'
import { askAll } from './questions.ts'
import { correctionsOf, recordingOf, releases, releasesFolder, responsesOf, withNode } from './recordings.ts'

/*
 * `npm run promises:correct -- QUESTION...`: adds the current answers to `corrected.json.gz` of each release that
 * answers differently. Only for wrong results of earlier releases; the commit explains each.
 */

const questions = process.argv.slice(2)
if (questions.length === 0) {
  console.error('Name the questions whose earlier answers were wrong, as the test prints them.')
  process.exit(2)
}
for (const release of releases) {
  const dataDir = mkdtempSync(join(tmpdir(), 'flags-promises-'))
  execFileSync('tar', ['-xzf', join(releasesFolder, release, 'data.tar.gz'), '-C', dataDir])
  const recording = recordingOf(release)
  const place = { dataDir, admin: recording.admin, atMs: Date.parse(recording.openedAt) }
  const current = await withNode(place, ({ url }) => askAll(url, recording))
  rmSync(dataDir, { recursive: true })
  const recorded = Object.entries(responsesOf(release)).filter(([question]) => questions.includes(question))
  const changed = recorded.filter((one) => changedResponses(Object.fromEntries([one]), current).length > 0)
  if (changed.length === 0) continue
  const all = { ...correctionsOf(release), ...Object.fromEntries(changed.map(([name]) => [name, current[name]])) }
  writeFileSync(join(releasesFolder, release, 'corrected.json.gz'), gzipSync(JSON.stringify(all)))
  console.log(`${release}: corrected ${changed.map(([question]) => question).join(', ')}`)
}

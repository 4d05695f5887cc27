import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { parse } from 'yaml'
import { changedResponses } from './compare.ts'
import { openData, restoreBackup, unpack } from './open-data.ts'
import { askAll, askDeclared, askStored } from './questions.ts'
import { lastRelease, readRecorded, recordingOf, releases, releasesWith, responsesOf } from './recordings.ts'
import { runCommands } from './run-commands.ts'

const yearMs = 365 * 86_400_000

/** Nodes that run on the data of each release, at the time of the recording and years later. */
const nodes = releases.map((release) => {
  const recording = recordingOf(release)
  const recordedMs = Date.parse(recording.openedAt)
  const then = openData(release, recordedMs, afterAll)
  const later = openData(release, recordedMs + 5 * yearMs, afterAll)
  return { release, recording, then, later }
})

test.concurrent.each(nodes)('a node answers on the data of $release as that release did', async (opened) => {
  const { release, recording, then } = opened
  expect(changedResponses(responsesOf(release), await askAll((await then).url, recording))).toEqual([])
})

test.concurrent.each(nodes)('flags and segments of $release are complete years later', async (opened) => {
  const { release, recording, later } = opened
  const stored = await askStored((await later).url, recording)
  const recorded = Object.entries(responsesOf(release)).filter(([question]) => question in stored)
  expect(recorded.length).toBeGreaterThan(10)
  expect(changedResponses(Object.fromEntries(recorded), stored)).toEqual([])
})

test.concurrent.each(nodes)('a node has each metric of $release', async ({ release, recording, later }) => {
  const headers = { 'x-api-key': recording.admin }
  const metrics = await (await fetch(`${(await later).url}/metrics`, { headers })).text()
  const recorded = readRecorded(release, 'metrics.txt').trim().split('\n')
  expect(recorded.length).toBeGreaterThan(50)
  expect(recorded.filter((metric) => !metrics.includes(`# TYPE ${metric}\n`))).toEqual([])
})

test.each(releasesWith('restored.json.gz'))('a backup of %s starts the same mesh', async (release) => {
  const recorded = JSON.parse(readRecorded(release, 'restored.json.gz'))
  const { url } = await restoreBackup(release, join(unpack(release, 'files.tar.gz'), 'backup'))
  expect(changedResponses(recorded, await askDeclared(url, recordingOf(release)))).toEqual([])
})

test.each(releasesWith('full-backup.tar.gz'))('a backup of %s restores every flag and segment', async (release) => {
  const folder = unpack(release, 'full-backup.tar.gz')
  const { url } = await restoreBackup(release, join(folder, 'flags.backup'))
  const exported = await runCommands(url, recordingOf(release).admin, [['export', '-o', 'yaml']])
  const { flags, segments } = parse(readFileSync(join(folder, 'export.yaml'), 'utf8'))
  expect(flags.length).toBeGreaterThan(100)
  expect(parse(exported)).toMatchObject({ flags, segments })
})

// Questions skip data that a release lacks, so they would not notice a feature that the recorder omits.
test('the last recording evaluates the flags of all features that earlier recordings have', () => {
  const evaluated = (release: string) =>
    Object.keys(responsesOf(release)).filter((question) => /^200 people in \S+ of /.test(question))
  const last = new Set(evaluated(lastRelease))
  expect(last.size).toBeGreaterThan(0)
  expect(new Set(releases.flatMap(evaluated)).difference(last)).toEqual(new Set())
})

import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll } from 'vitest'
import type { NodeProcess } from '../support/cluster/launch.ts'
import { makeDirectory, startNode } from '../support/cluster/node-process.ts'
import { recordingOf, releases, releasesFolder, settingsAt } from './recordings.ts'

/** Releases whose client is recorded. */
export const recordedClients = releases.filter((release) => existsSync(join(releasesFolder, release, 'client.tar.gz')))

/**
 * Unpacks an archive of a release into a new directory, which is deleted after all tests of the file. `inside` is a
 * folder in it.
 */
export function unpack(release: string, archive: string, inside = '.'): string {
  const directory = join(makeDirectory(afterAll), inside)
  mkdirSync(directory, { recursive: true })
  execFileSync('tar', ['-xzf', join(releasesFolder, release, archive), '-C', directory])
  return directory
}

/**
 * Starts the current program on the data of a release. Its clock begins at `atMs`. It ends after all tests of the file.
 */
export function openData(release: string, atMs: number): Promise<NodeProcess> {
  const env = settingsAt(atMs, recordingOf(release).admin)
  const dataDir = unpack(release, 'data.tar.gz')
  return startNode({ dataDir, cluster: 'promises', args: ['--multicast', 'off'], env }, afterAll)
}

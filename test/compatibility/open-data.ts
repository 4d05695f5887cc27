import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { NodeProcess } from '../support/cluster/launch.ts'
import { makeDirectory, startNode } from '../support/cluster/node-process.ts'
import { recordingOf, releasesFolder, settingsAt } from './recordings.ts'

type WhenOver = (end: () => void) => void

/** Unpacks an archive of a release into a temporary directory. */
export function unpack(release: string, archive: string, whenOver: WhenOver = onTestFinished): string {
  const directory = makeDirectory(whenOver)
  execFileSync('tar', ['-xzf', join(releasesFolder, release, archive), '-C', directory])
  return directory
}

/** Starts the current program on the data of a release. Its clock begins at `atMs`. */
export function openData(release: string, atMs: number, whenOver: WhenOver = onTestFinished): Promise<NodeProcess> {
  const env = settingsAt(atMs, recordingOf(release).admin)
  const dataDir = unpack(release, 'data.tar.gz', whenOver)
  return startNode({ dataDir, cluster: 'promises', args: ['--multicast', 'off'], env }, whenOver)
}

/** Starts the current program from the backup of a release, at the time of the recording. */
export function restoreBackup(release: string, backup: string): Promise<NodeProcess> {
  const { openedAt, admin } = recordingOf(release)
  const args = ['--multicast', 'off', '--restore', backup]
  return startNode({
    dataDir: makeDirectory(),
    cluster: 'promises',
    args,
    env: settingsAt(Date.parse(openedAt), admin),
  })
}

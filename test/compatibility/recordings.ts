import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { gunzipSync } from 'node:zlib'
import { type NodeProcess, spawnMain, whenReady } from '../support/cluster/launch.ts'
import type { Recording, Responses } from './questions.ts'

export const releasesFolder = join(import.meta.dirname, 'releases')

/** Names of the recorded releases, which are their commits. The oldest comes first. */
export const releases: readonly string[] = readdirSync(releasesFolder).sort((one, other) =>
  recordingOf(one).at.localeCompare(recordingOf(other).at),
)

export const lastRelease = releases.at(-1) as string

/** Returns the releases that have recorded a file. */
export function releasesWith(file: string): readonly string[] {
  return releases.filter((release) => existsSync(join(releasesFolder, release, file)))
}

/** Returns a file that a release has recorded. */
export function readRecorded(release: string, file: string): string {
  const bytes = readFileSync(join(releasesFolder, release, file))
  return (file.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString()
}

export function recordingOf(release: string): Recording {
  return JSON.parse(readRecorded(release, 'made.json'))
}

/** Returns the responses of a release that a later one has corrected. */
export function correctionsOf(release: string): Responses {
  const exists = existsSync(join(releasesFolder, release, 'corrected.json.gz'))
  return exists ? JSON.parse(readRecorded(release, 'corrected.json.gz')) : {}
}

/** Returns the responses of a release, including the corrected ones. */
export function responsesOf(release: string): Responses {
  return { ...JSON.parse(readRecorded(release, 'answers.json.gz')), ...correctionsOf(release) }
}

/** Settings with which people can sign in. No provider is running, because sessions need none. */
export const signIn = {
  FLAGS_SIGN_IN_ISSUER: 'http://127.0.0.1:1/',
  FLAGS_SIGN_IN_CLIENT: 'flags',
  FLAGS_SIGN_IN_URL: 'http://127.0.0.1:1/',
}

/** Returns the environment variables of a node with an admin key whose clock begins at `atMs`. */
export function settingsAt(atMs: number, admin: string): NodeJS.ProcessEnv {
  return {
    ...signIn,
    FLAGS_JOB_ISSUERS: signIn.FLAGS_SIGN_IN_ISSUER,
    FLAGS_ADMIN_KEY: admin,
    NODE_OPTIONS: `--import=${pathToFileURL(join(import.meta.dirname, 'clock.ts'))}`,
    PROMISES_CLOCK_MS: String(atMs - Date.now()),
  }
}

interface Place {
  readonly dataDir: string
  readonly admin: string
  /** When the clock of the node begins. Default: now. */
  readonly atMs?: number
  readonly args?: readonly string[]
}

/** Runs the current program on a data directory during `ask`. For scripts. Tests use `openData`. */
export async function withNode<T>(place: Place, ask: (node: NodeProcess) => Promise<T>): Promise<T> {
  const alone = ['--host', '127.0.0.1', '--port', '0', '--mesh-port', '0', '--multicast', 'off']
  const env = settingsAt(place.atMs ?? Date.now(), place.admin)
  const args = [...alone, '--data-dir', place.dataDir, '--cluster', 'promises', ...(place.args ?? [])]
  const node = await whenReady(spawnMain(args, { env }))
  try {
    return await ask(node)
  } finally {
    await node.end('SIGTERM')
  }
}

import { createReadStream } from 'node:fs'
import { createInterface } from 'node:readline'
import { inflateRawSync } from 'node:zlib'
import { hash } from '../../../base/hashing/node-crypto.ts'
import { verifySavedLog } from '../../../catalog/audit-log/saved-log.ts'
import { CommandError } from '../../command-error.ts'
import type { Session } from '../../connection/session.ts'
import { replaceFile } from '../../output/replace-file.ts'
import { missingBefore } from './verify-audit.ts'

/** `audit export FILE`. */
export async function saveAudit({ api, terminal, print }: Session, file: string): Promise<void> {
  const { body } = await api.open({ method: 'GET', path: '/audit/export' })
  await replaceFile(file, body ?? '')
  terminal.err(`Saved the audit log to ${file}.\n`)
  await print({ file }, () => '')
}

/** Places of faults that a message names. */
const placesMax = 20

/** `audit verify FILE…`. Throws CommandError if the saved log was changed or has gaps. */
export async function verifySavedAudit({ print, warn }: Session, files: readonly string[]): Promise<void> {
  const places: string[] = []
  async function* lines() {
    for (const file of files) {
      let number = 0
      for await (const line of createInterface({
        input: createReadStream(file),
        crlfDelay: Number.POSITIVE_INFINITY,
      })) {
        places.push(`${file}:${++number}`)
        yield line
      }
    }
  }
  const found = await verifySavedLog(lines(), { sha256: (input) => hash('sha256', input), inflate }).catch((error) => {
    throw new CommandError(`The saved log cannot be read. ${error.message}`)
  })
  const { entries, changed, broken, cut, miscounted, isMarked, from, to, digest } = found
  const faults = [
    ...changed.map((number) => `${places[number - 1]}: the line was changed`),
    ...broken.map(missingBefore),
    ...cut.map((number) => `${places[number - 1]}: entries are missing after this line`),
    ...miscounted.map((number) => `${places[number - 1]}: entries are missing before this line`),
  ]
  const intact = faults.length === 0 && entries > 0
  await print({ intact, entries, from, to, digest, faults }, () =>
    intact ? `${entries} entries from ${from} to ${to}, unchanged and without gaps\n` : '',
  )
  if (intact && !isMarked) warn('an earlier release saved the log, so later entries may be missing')
  if (entries === 0) throw new CommandError(`${files.join(', ')} contains no audit log entries.`)
  if (!intact)
    throw new CommandError(['The saved log was changed or is incomplete:', ...faults.slice(0, placesMax)].join('\n  '))
}

function inflate(bytes: Uint8Array, dictionary: Uint8Array, bytesMax: number): Uint8Array {
  return inflateRawSync(bytes, { dictionary, maxOutputLength: bytesMax })
}

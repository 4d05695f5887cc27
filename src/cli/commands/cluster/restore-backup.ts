import { createReadStream, statSync } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { createGzip } from 'node:zlib'
import type { Command } from 'commander'
import { backupBytesMax } from '../../../base/limits.ts'
import { yieldEvery } from '../../../base/pauses/yield-every.ts'
import type { RestoreReport } from '../../../schemas/restore.ts'
import { verifyBackup } from '../../../storage/backup.ts'
import { CommandError, RejectedError } from '../../command-error.ts'
import type { ApiClient } from '../../connection/api-client.ts'
import { addConnectionOptions, type Start } from '../../connection/session.ts'
import { startProgress } from '../../output/progress.ts'
import type { Terminal } from '../../output/terminal.ts'

/** Empty nodes wait a minute for a silent seed, and slow ones need longer than that to fetch a large backup. */
const waitMsMax = 300_000
const retryMs = 3_000

/** `restore-backup FILE`. */
export function addRestoreBackupCommand(program: Command, start: Start): void {
  const command = program
    .command('restore-backup')
    .argument('<file>', 'a file from flags-mesh backup')
    .description('restore a backup into a running, empty cluster')
    .option('--clone', 'for a drill or a staging copy: leave out the webhooks, and never merge with the original')
  addConnectionOptions(command).action(
    start(async ({ api, print, terminal }, file: string, { clone }: { readonly clone?: boolean }) => {
      // The node checks it too, but only after the upload.
      await yieldEvery(verifyBackup(file))
      if (statSync(file).size > backupBytesMax)
        throw new CommandError(
          `${file} exceeds the upload limit of ${backupBytesMax / 2 ** 30} GiB. Use serve --restore.`,
        )
      terminal.err(`${file} is intact. Uploading it to ${api.url} and waiting for the nodes.\n`)
      // A backup shrinks to a quarter, and proxies limit the size of bodies.
      const report = await upload(api, terminal, await buffer(createReadStream(file).compose(createGzip())), clone)
      const { cluster, createdAt, flags, nodes } = report
      const origin = cluster === null ? 'an unknown cluster' : `the cluster '${cluster}'`
      await print(
        report,
        () => `Restored the backup of ${origin} from ${createdAt}. Flags: ${flags}. Nodes: ${nodes}.\n`,
      )
      terminal.err('Later changes are lost, so repeat any switch-offs and key revocations made since then.\n')
      if (!(report.clone ?? clone))
        terminal.err(
          'Nodes of this cluster that are down now will merge with this data when they return. For a drill, use --clone.\n',
        )
    }),
  )
}

async function upload(api: ApiClient, terminal: Terminal, body: Uint8Array, clone?: boolean): Promise<RestoreReport> {
  const content = { body, contentType: 'application/vnd.sqlite3', contentEncoding: 'gzip' }
  for (const deadlineMs = performance.now() + waitMsMax; ; await delay(retryMs)) {
    const { sent, stop } = startProgress(terminal, body.length)
    try {
      const response = api.request({
        method: 'POST',
        path: '/restore',
        query: { clone: clone?.toString() },
        ...content,
        onSent: sent,
      })
      return (await response.finally(stop)) as RestoreReport
    } catch (error) {
      if (!(error instanceof RejectedError) || performance.now() > deadlineMs) throw error
      if (error.status === 401)
        throw new RejectedError(
          401,
          'The API key was rejected. An empty cluster only knows the admin key from its settings, so set FLAGS_API_KEY to that.',
          [],
          error.code,
        )
      // Errors without a code come from a proxy.
      if (error.status === 413 && !error.code)
        throw new RejectedError(413, `A proxy rejected the upload. Raise its body limit to ${body.length} bytes.`, [])
      // A restore is idempotent, so even an unconfirmed one is safe to retry.
      const isTemporary = error.code ? ['NOT_READY', 'WRITE_UNCONFIRMED'].includes(error.code) : error.status > 501
      if (!isTemporary) throw error
      const problem = error.code
        ? error.detail
        : `${api.url} answered ${error.status}. Check that all seeds are running. If one is lost, restart the other nodes with --new-mesh.`
      terminal.err(`Retrying: ${problem}\n`)
    }
  }
}

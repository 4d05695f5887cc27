import { writeFile } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { finished, PassThrough } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { backupBytesMax } from '../../base/limits.ts'
import { restoreReport } from '../../schemas/restore.ts'
import { administeringAll } from '../access/access.ts'
import { identifyActor } from '../access/guard.ts'
import { addWarning } from '../add-warning.ts'
import { countUnreachable, listMissingNodes } from '../other-nodes.ts'
import type { NodeView } from '../ports.ts'
import { trueOrFalse } from '../schemas.ts'
import type { RouteServices } from '../services.ts'
import type { App } from '../types.ts'

/** Adds `POST /restore`, which fills an empty cluster from the file that `GET /backup` returns. */
export function restoreRoute(
  app: App,
  { restore, logger, node }: Pick<RouteServices, 'restore' | 'logger' | 'node'>,
): void {
  app.register(async (scope: App) => {
    // The handler streams the body to the disk.
    scope.removeAllContentTypeParsers()
    scope.addContentTypeParser('*', (_request, _payload, done) => done(null))
    scope.route({
      method: 'POST',
      url: '/restore',
      config: {
        access: administeringAll,
        operation: {
          tag: 'Node',
          summary: 'Restore an empty cluster from the backup file in the body',
          headers: z.object({ 'content-encoding': z.literal('gzip').optional() }),
          errorResponses: {
            404: 'The node has no data directory',
            409: 'The cluster already has data',
            422: 'The body is not an intact backup',
          },
          responses: { 200: restoreReport },
        },
      },
      schema: {
        querystring: z.strictObject({
          clone: trueOrFalse.describe('Leave out the webhooks, even if the backup does not name another cluster'),
        }),
      },
      async handler(request, reply) {
        if (!restore)
          throw new FlagsError('NOT_FOUND', 'This node stores nothing, so it cannot restore. Give it a --data-dir.')
        checkSize(Number(request.headers['content-length'] ?? 0))
        const { warning, ...report } = await restore(
          (path) => saveBody(request.raw, path),
          (work) =>
            reply.runWrite((options) => {
              checkAllReachable(node)
              return work(options)
            }),
          { isClone: request.query.clone },
        )
        logger.info({ actor: identifyActor(request).name, nodes: report.nodes }, 'restore complete')
        addWarning(reply, warning)
        if (countUnreachable(node) > 0)
          addWarning(reply, 'unreachable nodes will merge with the backup when they return')
        return report
      },
    })
  })
}

function checkAllReachable(node: NodeView): void {
  const [lost] = listMissingNodes(node)
  if (!lost) return
  const message = `The node ${lost.address} is unreachable and may have data. Nothing was changed. Start it, or if it is lost, run: flags-mesh forget ${lost.address}`
  throw new FlagsError('NOT_READY', message, { retryAfterSeconds: 5 })
}

async function saveBody(request: IncomingMessage, path: string): Promise<void> {
  async function* read(): AsyncIterable<Buffer> {
    // Not `pipeline`, which would close the connection before the client has the error.
    const body = request.pipe(request.headers['content-encoding'] === 'gzip' ? createGunzip() : new PassThrough())
    finished(request, (error) => error && body.destroy(error))
    let bytes = 0
    for await (const chunk of body) {
      bytes += chunk.length
      checkSize(bytes)
      yield chunk
    }
  }
  await writeFile(path, read(), { flag: 'wx', mode: 0o600 }).catch((error: NodeJS.ErrnoException) => {
    request.unpipe().resume()
    if (error instanceof FlagsError) throw error
    const message = `This node could not receive the backup (${error.message}). Nothing was changed.`
    throw new FlagsError(error.syscall ? 'STORAGE_UNAVAILABLE' : 'MALFORMED', message)
  })
}

function checkSize(bytes: number): void {
  if (bytes <= backupBytesMax) return
  const message = `The file exceeds ${backupBytesMax} bytes. Nothing was changed. For a larger backup, use serve --restore.`
  throw new FlagsError('TOO_LARGE', message)
}

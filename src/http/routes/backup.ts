import { FlagsError } from '../../base/errors.ts'
import { administeringAll } from '../access/access.ts'
import { identifyActor } from '../access/guard.ts'
import { addWarning } from '../add-warning.ts'
import { countUnreachable } from '../other-nodes.ts'
import type { RouteServices } from '../services.ts'
import { onClose } from '../transport/on-close.ts'
import type { App } from '../types.ts'

const mediaType = 'application/vnd.sqlite3'

/** Adds `GET /backup`, which returns a copy of the database for `POST /restore`. */
export function backupRoute(
  app: App,
  { backUp, logger, node }: Pick<RouteServices, 'backUp' | 'logger' | 'node'>,
): void {
  app.route({
    method: 'GET',
    url: '/backup',
    config: {
      access: administeringAll,
      operation: {
        tag: 'Node',
        summary: 'Download a backup of all flags, keys, settings and history',
        errorResponses: { 404: 'The node has no data directory' },
        responses: { 200: { type: mediaType, description: 'An SQLite database, which contains secrets' } },
      },
    },
    exposeHeadRoute: false,
    async handler(request, reply) {
      if (!backUp)
        throw new FlagsError(
          'NOT_FOUND',
          'This node stores nothing, so it has no backup. Use a node with a --data-dir.',
        )
      const file = await backUp().catch(({ message }: Error) => {
        throw new FlagsError(
          'STORAGE_UNAVAILABLE',
          `This node cannot make a backup: ${message}. Try another node, if one has the data.`,
          {
            retryAfterSeconds: 5,
          },
        )
      })
      const { size } = await file.stat()
      const content = file.createReadStream()
      onClose(reply.raw, () => content.destroy())
      logger.info({ actor: identifyActor(request).name, bytes: size }, 'backup made')
      const unreachable = countUnreachable(node)
      if (unreachable > 0)
        addWarning(reply, `the backup may be missing changes, because this node has lost ${unreachable} of its peers`)
      return reply.type(mediaType).header('content-length', size).send(content)
    },
  })
}

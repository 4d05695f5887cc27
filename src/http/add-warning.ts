import type { FastifyReply } from 'fastify'

export const warningHeader = 'flags-warning'

/** Sets the header `Flags-Warning`. Skips undefined. */
export function addWarning(reply: FastifyReply, ...warnings: readonly (string | undefined)[]): void {
  const texts = warnings.filter((warning) => warning !== undefined)
  if (texts.length > 0) reply.header(warningHeader, texts.join('; '))
}

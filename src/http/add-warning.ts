import type { FastifyReply } from 'fastify'

const warningHeader = 'flags-warning'
const separator = '; '

/** Adds warnings to the header `Flags-Warning`, after the earlier ones. Skips undefined and repeated ones. */
export function addWarning(reply: FastifyReply, ...warnings: readonly (string | undefined)[]): void {
  for (const warning of warnings) {
    if (warning === undefined) continue
    const text = asciiOf(warning)
    const earlier = reply.getHeader(warningHeader)
    if (earlier === undefined) reply.header(warningHeader, text)
    else if (!`${separator}${earlier}${separator}`.includes(`${separator}${text}${separator}`))
      reply.header(warningHeader, `${earlier}${separator}${text}`)
  }
}

/** Headers contain only ASCII. */
export function asciiOf(text: string): string {
  return text.replaceAll(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
}

import type { FastifyReply, onSendHookHandler } from 'fastify'
import type { App } from './types.ts'

const warningHeader = 'flags-warning'
const separator = '; '

/** Appends warnings to the `Flags-Warning` header, skipping undefined values and duplicates. */
export function addWarning(reply: FastifyReply, ...warnings: readonly (string | undefined)[]): void {
  for (const warning of warnings) {
    if (warning === undefined) continue
    const text = toAscii(warning)
    const earlier = reply.getHeader(warningHeader)
    if (earlier === undefined) reply.header(warningHeader, text)
    else if (!`${separator}${earlier}${separator}`.includes(`${separator}${text}${separator}`))
      reply.header(warningHeader, `${earlier}${separator}${text}`)
  }
}

/** Joins up to two ASCII warnings into a `Flags-Warning` value. Returns undefined if there are none. */
export function joinWarnings(first: string | undefined, second: string | undefined): string | undefined {
  return first === undefined || second === undefined ? (first ?? second) : `${first}${separator}${second}`
}

/** Runs a hook before responding on all write routes that are registered later. Evaluations do not pay for it. */
export function warnAfterWrites(app: App, warn: onSendHookHandler): void {
  app.addHook('onRoute', (route) => {
    if (route.method !== 'GET' && route.config?.access?.role !== 'evaluate')
      route.onSend = [...[route.onSend ?? []].flat(), warn]
  })
}

/** Headers contain only ASCII. */
export function toAscii(text: string): string {
  return text.replaceAll(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
}

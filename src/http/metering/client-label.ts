import type { IncomingHttpHeaders } from 'node:http'

/** The parts of a request that identify its sender. */
export interface Sender {
  readonly headers: IncomingHttpHeaders
  /** Null on nodes without keys. */
  readonly caller?: { readonly name: string } | null | undefined
}

/** Separates the parts of a label. Headers cannot contain it. */
const separator = '\n'

/** The last label of each key, so that an evaluation creates no string. */
const lastLabels = new WeakMap<object, { readonly userAgent: string | undefined; readonly label: string }>()

/**
 * Returns the `User-Agent` of a request, followed by the name of its API key. The key identifies a service, and the
 * header only its library. Both are one string, because counters and worker threads compare it for each evaluation.
 */
export function clientLabel({ headers, caller }: Sender): string | undefined {
  const userAgent = headers['user-agent']
  if (!caller) return userAgent
  const last = lastLabels.get(caller)
  if (last && last.userAgent === userAgent) return last.label
  const label = joinClientLabel(userAgent, caller.name)
  lastLabels.set(caller, { userAgent, label })
  return label
}

export function joinClientLabel(userAgent: string | undefined, service: string): string {
  return `${userAgent ?? ''}${separator}${service}`
}

/** Separates the parts of a `clientLabel`. */
export function parseClientLabel(label: string): { readonly userAgent: string | undefined; readonly service?: string } {
  const at = label.indexOf(separator)
  return at < 0 ? { userAgent: label } : { userAgent: label.slice(0, at) || undefined, service: label.slice(at + 1) }
}

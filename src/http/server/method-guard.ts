import type { App } from '../types.ts'

declare module 'fastify' {
  interface FastifyContextConfig {
    /**
     * True if the route answers only some of the paths that match its pattern. The not-found handler answers the
     * others.
     */
    partial?: boolean
  }
}

/** Returns the methods that a path supports, sorted. Empty for an unknown path. */
export type ListMethods = (path: string) => readonly string[]

/**
 * Collects every route that is registered later. An unsupported method on a known path then returns 405 with `Allow`
 * instead of 404. This covers every method that Node.js parses.
 */
export function noteMethods(app: App): ListMethods {
  const taken = new Map<string, { readonly pattern: readonly string[]; readonly methods: Set<string> }>()
  app.addHook('onRoute', ({ url, method, config }) => {
    if (method === 'OPTIONS' || config?.partial) return
    const held = taken.get(url) ?? { pattern: url.split('/'), methods: new Set<string>() }
    for (const one of [method].flat()) held.methods.add(one)
    taken.set(url, held)
  })
  return (path) => {
    const segments = path.split('/')
    const methods = new Set<string>()
    for (const route of taken.values()) {
      if (matches(route.pattern, segments)) for (const method of route.methods) methods.add(method)
    }
    return [...methods].sort()
  }
}

function matches(pattern: readonly string[], path: readonly string[]): boolean {
  const isOpen = pattern.at(-1) === '*'
  if (isOpen ? path.length < pattern.length : path.length !== pattern.length) return false
  return pattern.every((part, i) => part === '*' || part.startsWith(':') || part === path[i])
}

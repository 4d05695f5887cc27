import { findPackageJSON } from 'node:module'
import { dirname, join } from 'node:path'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { open } from '../access/access.ts'
import { type PageFiles, readPageFiles, sendPageAt, sendPageFile } from '../server/page-files.ts'
import type { PagePolicy } from '../server/security-headers.ts'
import type { RouteServices } from '../services.ts'
import type { App } from '../types.ts'

/** The output of `npm run build:page`, at the same place in a clone, a package and the container. */
const builtPage = join(dirname(findPackageJSON('.', import.meta.url) ?? ''), 'dist/dashboard')

/** The dashboard loads everything from this node, and only connects to it and to the nodes that it can fail over to. */
function buildPolicy(nodes: RouteServices['nodes']): PagePolicy {
  return {
    useDefaults: false,
    directives: {
      defaultSrc: ["'none'"],
      baseUri: ["'none'"],
      connectSrc: ["'self'", () => nodes()['flags-nodes'].replaceAll(',', '')],
      formAction: ["'none'"],
      frameAncestors: ["'none'"],
      imgSrc: ["'self'"],
      scriptSrc: ["'self'"],
      styleSrc: ["'self'"],
    },
  }
}

/**
 * Adds `GET /`, which serves the dashboard to browsers and a list of routes to other clients. `/ui/` holds the
 * dashboard's client-side routes and its content-hashed assets.
 */
export function pageRoutes(
  app: App,
  { routes, version, nodes }: Pick<RouteServices, 'nodes' | 'routes' | 'version'>,
): void {
  /** Loaded on the first request, because many nodes never serve the page. */
  let files: Promise<PageFiles> | undefined
  const config = { access: open, undocumented: 'for people', policy: buildPolicy(nodes) }

  async function sendPage(request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
    files ??= readPageFiles(builtPage)
    const page = (await files).get('index.html')
    if (!page)
      throw new FlagsError('NOT_FOUND', 'The dashboard is not built. Run npm run build:page and restart this node.')
    return sendPageAt(request, reply.header('cache-control', 'no-cache'), page)
  }

  app.route({
    method: 'GET',
    url: '/',
    config,
    async handler(request, reply) {
      if (wantsPage(request)) return sendPage(request, reply)
      const names = routes.filter(({ operation }) => operation).map(({ method, url }) => `${method} ${url}`)
      return reply
        .header('vary', 'accept')
        .send({ name: 'Flags', version, docs: '/docs', openapi: '/openapi.json', routes: names })
    },
  })

  app.route({
    method: 'GET',
    url: '/ui/*',
    config,
    schema: { params: z.object({ '*': z.string() }) },
    async handler(request, reply) {
      const name = request.params['*']
      if (!name.startsWith('assets/')) return sendPage(request, reply)
      files ??= readPageFiles(builtPage)
      const file = (await files).get(name)
      if (!file) throw new FlagsError('NOT_FOUND', `The dashboard has no file "${name}".`)
      return sendPageFile(request, reply.header('cache-control', 'public, max-age=31536000, immutable'), file)
    },
  })
}

/** True for browsers, which accept HTML when a user opens an address. Programs do not. */
function wantsPage({ headers }: FastifyRequest): boolean {
  return headers.accept?.includes('text/html') ?? false
}

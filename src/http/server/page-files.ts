import { readdir, readFile } from 'node:fs/promises'
import { extname, join, relative, sep } from 'node:path'
import { Negotiator } from '@fastify/accept-negotiator'
import type { FastifyReply, FastifyRequest } from 'fastify'

/**
 * A built file of the page with its compressed versions. `npm run build:page` compresses it once, at the highest level.
 */
interface PageFile {
  readonly type: string
  readonly identity: Buffer
  readonly br: Buffer
  readonly gzip: Buffer
}

export type PageFiles = ReadonlyMap<string, PageFile>

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.txt': 'text/plain; charset=utf-8',
}
const negotiator = new Negotiator({ supportedValues: ['br', 'gzip', 'identity'] })

/** Returns every file below `directory`, keyed by relative path. Empty if the page was not built. */
export async function readPageFiles(directory: string): Promise<PageFiles> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true }).catch(() => [])
  const paths = entries
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => Object.hasOwn(types, extname(path)))
  const files = paths.map(async (path): Promise<[string, PageFile]> => {
    const [identity, br, gzip] = await Promise.all([readFile(path), readFile(`${path}.br`), readFile(`${path}.gz`)])
    return [relative(directory, path).split(sep).join('/'), { type: types[extname(path)] ?? '', identity, br, gzip }]
  })
  return new Map(await Promise.all(files))
}

/** Sends the dashboard with links relative to the request's path, because a proxy can add an unknown prefix. */
export function sendPageAt(request: FastifyRequest, reply: FastifyReply, { type, identity }: PageFile): FastifyReply {
  const [path = '/'] = request.originalUrl.split('?')
  const toRoot = '../'.repeat(path.split('/').length - 2) || './'
  const text = identity.toString().replaceAll(/(src|href)="\.\/(ui\/)?/g, `$1="${toRoot}ui/`)
  return reply.header('vary', 'accept').header('content-type', type).send(text)
}

/** Sends a file in the smallest encoding that the client accepts. */
export function sendPageFile(request: FastifyRequest, reply: FastifyReply, file: PageFile): FastifyReply {
  const accepted = request.headers['accept-encoding']
  const encoding = (accepted !== undefined && negotiator.negotiate(String(accepted))) || 'identity'
  if (encoding !== 'identity') reply.header('content-encoding', encoding)
  return reply
    .header('vary', 'accept, accept-encoding')
    .header('content-type', file.type)
    .send(file[encoding as 'br' | 'gzip' | 'identity'])
}

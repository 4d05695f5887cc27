import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { findPackageJSON } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { FlagsError } from '../../base/errors.ts'
import { open } from '../access/access.ts'
import type { RouteServices } from '../services.ts'
import type { App } from '../types.ts'

/** The folder of package.json, in a checkout, a package and the container. */
const home = dirname(findPackageJSON('.', import.meta.url) ?? '')

/**
 * The URLs of the files in `dist/client`, with the programs that install them. pip reads a hyphen in a file name as the
 * start of a version, and would reuse its cached build after an upgrade of the node.
 */
const packages = {
  '/client.tgz': 'npm',
  '/clients/python.tar.gz': 'pip',
  '/clients/go.tar.gz': 'Go',
  '/clients/java.tar.gz': 'Maven',
}

/** Time for which the node repeats a failure. Each attempt can start a build, and the routes require no key. */
const retryMs = 10_000

/** Adds the downloads for this version's client packages. */
export function clientPackageRoutes(
  app: App,
  { readClientPackage: read = (file) => readClientPackage(home, file) }: Pick<RouteServices, 'readClientPackage'>,
): void {
  for (const [url, installer] of Object.entries(packages)) {
    /** Shared by all responses, because the route requires no key. */
    let content: Promise<Buffer> | undefined

    app.route({
      method: 'GET',
      url,
      config: { access: open, undocumented: `for ${installer}` },
      async handler(_request, reply) {
        content ??= read(basename(url)).catch((error) => {
          setTimeout(() => {
            content = undefined
          }, retryMs).unref()
          throw error
        })
        const headers = { 'cache-control': 'no-cache', 'content-type': 'application/gzip' }
        return reply.headers(headers).send(await content)
      },
    })
  }
}

/**
 * Reads a client package from a folder. In a checkout, a script first repacks the clients if their sources have
 * changed, which takes about 15 s. Throws NOT_FOUND.
 */
export async function readClientPackage(folder: string, file = 'client.tgz'): Promise<Buffer> {
  const script = join(folder, 'scripts/build.mjs')
  try {
    if (existsSync(script)) await promisify(execFile)(process.execPath, [script, 'client'])
    return await readFile(join(folder, 'dist/client', file))
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: string }
    if (!existsSync(script))
      throw new FlagsError('NOT_FOUND', 'The client is missing from this installation. Reinstall Flags.')
    const advice = 'To see why, run this in the checkout: node scripts/build.mjs client'
    throw new FlagsError('NOT_FOUND', `The client package could not be built. ${stderr || message}\n${advice}`)
  }
}

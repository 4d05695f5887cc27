import type { RequestListener } from 'node:http'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { App } from './types.ts'

/**
 * Lets a node start with only its most common routes, and builds the complete API when another route is first
 * requested. Most nodes in a cluster never get such a request, so they save a third of their startup CPU time and 12 MB
 * (decision 48).
 */
export class LazyRoutes {
  readonly #create: () => Promise<App>
  #creating: Promise<App> | undefined
  #complete: App | undefined

  constructor(create: () => Promise<App>) {
    this.#create = create
  }

  /** Returns a listener that uses `first` until the complete API exists. */
  before(first: RequestListener): RequestListener {
    return (request, response) => (this.#complete?.routing ?? first)(request, response)
  }

  /** Passes on every request for which `app` has no route. Closes the complete API with `app`. */
  follow(app: App, beforePassing: (request: FastifyRequest) => void): void {
    const pass = async ({ raw, originalUrl }: FastifyRequest, reply: FastifyReply) => {
      this.#creating ??= this.#create()
      const complete = await this.#creating
      await complete.ready()
      this.#complete = complete
      reply.hijack()
      raw.url = originalUrl
      complete.routing(raw, reply.raw)
    }
    // A hook runs before Fastify reads the body.
    app.addHook('onRequest', (request, reply, done) => {
      if (!request.is404) return done()
      beforePassing(request)
      pass(request, reply).catch(done)
    })
    app.addHook('preClose', async () => (await this.#creating)?.close())
  }
}

import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { authorName, type Caller, keyRights, type people } from './callers.ts'
import type { Company } from './companies.ts'
import { resolved } from './placeholders.ts'
import { type CommandLine, isRequest, type Request, type Step, targetOf } from './steps.ts'

/** The result of a step. */
export interface Outcome {
  /** The HTTP status, or the exit code. */
  readonly status: number
  /** True for a status of 2xx except 202, which means a proposal, and for the exit code 0. */
  readonly isDone: boolean
  /** The body, or the standard output. */
  readonly out: string
  /** The header `Flags-Warning`, or the standard error. */
  readonly err: string
  /** The parsed body of a response. */
  readonly json?: unknown
}

/** A node with its command line, of any release. */
export interface Product {
  readonly url: string
  readonly adminKey: string
  /** Runs `flags-mesh` with these variables. */
  runCommand(
    argv: readonly string[],
    env: Readonly<Record<string, string>>,
  ): Promise<{ readonly code: number; readonly out: string; readonly err: string }>
  /** An empty folder for files and profiles. */
  readonly folder: string
  /** The origin of generated times. Products that are compared need the same one. */
  readonly startMs: number
  /** Returns the session of a person. Without it, people use the key `writer`. */
  sessionOf?(name: (typeof people)[number]): string
  /** Default: the global one. */
  readonly fetch?: (url: string, init: RequestInit) => Promise<Response>
}

/** Runs generated steps against a product. */
export interface Driver {
  /** Creates the keys of all callers, and sends the requests of a company. Returns their outcomes. */
  setUp(company: Company): Promise<readonly Outcome[]>
  /** Replaces the placeholders of a step with the current values. */
  resolve<Given extends Step>(step: Given): Promise<Given>
  /** Runs a step without placeholders. */
  run(step: Step, headers?: Readonly<Record<string, string>>): Promise<Outcome>
  /** Returns the API key or session of a caller. */
  secretOf(caller: Caller): string
}

export function createDriver(product: Product): Driver {
  const { url, adminKey, startMs, fetch: fetchFrom = fetch } = product
  const folder = join(product.folder, 'files')
  const secrets = new Map<string, string>()
  let secret: string | undefined

  function secretOf(caller: Caller): string {
    if (caller === 'ada' || caller === 'bob') return product.sessionOf?.(caller) ?? secretOf('writer')
    return secrets.get(caller) ?? adminKey
  }

  async function send(request: Request, key: string, more: Readonly<Record<string, string>> = {}): Promise<Outcome> {
    const { method, body } = request
    const content = body !== undefined && { 'content-type': 'application/json' }
    const init = { method, headers: { 'x-api-key': key, ...content, ...more }, body: JSON.stringify(body) }
    const response = await fetchFrom(`${url}${targetOf(request)}`, init)
    const { status, headers } = response
    const out = await response.text()
    const json = out !== '' && /\bjson\b/.test(headers.get('content-type') ?? '') ? JSON.parse(out) : undefined
    if (method === 'POST' && request.path === '/keys') secret = json?.secret
    return { status, isDone: response.ok && status !== 202, out, err: headers.get('flags-warning') ?? '', json }
  }

  async function runCommand({ caller, argv, files = {} }: CommandLine): Promise<Outcome> {
    if (Object.keys(files).length > 0) {
      rmSync(folder, { recursive: true, force: true })
      mkdirSync(folder)
    }
    for (const [name, content] of Object.entries(files))
      writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content))
    const env = { FLAGS_URL: url, FLAGS_API_KEY: secretOf(caller), XDG_CONFIG_HOME: product.folder }
    const { code, out, err } = await product.runCommand(argv, env)
    // With `--wait`, the exit code also depends on the right to see clients, and on their next poll.
    return { status: code, isDone: code === 0 || /The (change is stored|flag was changed), but/.test(err), out, err }
  }

  const read = async (path: string) => (await send({ caller: 'owner', method: 'GET', path }, adminKey)).json

  const driver: Driver = {
    secretOf,
    resolve: (step) => resolved(step, { startMs, folder, secret, read }),
    run: (step, headers) => (isRequest(step) ? send(step, secretOf(step.caller), headers) : runCommand(step)),
    async setUp(company) {
      for (const [caller, rights] of Object.entries(keyRights)) {
        const create = (body: object) => {
          const whole = { name: authorName(caller as Caller), rateLimit: 0, ...body }
          return send({ caller: 'owner', method: 'POST', path: '/keys', body: whole }, adminKey)
        }
        // Earlier releases know no reviewed keys.
        if (!(await create(rights)).isDone) await create({ ...rights, reviewed: undefined })
        if (secret === undefined) throw new Error(`The node at ${url} rejects the key of ${caller}.`)
        secrets.set(caller, secret)
      }
      const outcomes: Outcome[] = []
      for (const request of company) outcomes.push(await driver.run(await driver.resolve(request)))
      return outcomes
    },
  }
  return driver
}

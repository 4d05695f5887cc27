import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { freeTcpPort } from '../../../scripts/cluster/free-ports.ts'
import { until } from '../../support/cluster/until.ts'

/** The folder in which scripts/ci/client-services.sh has installed the services. */
const folder = process.env.CLIENT_SERVICES ?? ''
const node = [process.execPath, join(import.meta.dirname, 'service/service.ts')]
const gunicorn = '--preload --worker-class uvicorn_worker.UvicornWorker --timeout 0 --keep-alive 600 client_service:app'
const commands: Record<string, readonly string[]> = {
  python: [join(folder, 'venv/bin/gunicorn'), ...gunicorn.split(' '), '--bind'],
  go: [join(folder, 'go-service')],
  java: [
    'java',
    '-XX:TieredStopAtLevel=1',
    '-XX:+UseSerialGC',
    '-Xmx128m',
    `@${folder}/java-options`,
    'service.ClientService',
  ],
  typescript: [...node, 'local'],
  remote: [...node, 'remote'],
  custom: ['sh', '-c', `${process.env.CLIENT_SERVICE} "$0"`],
}

export const installedLanguages = folder ? ['python', 'go', 'java'] : []
export const contractLanguages = process.env.CLIENT_SERVICE
  ? ['custom']
  : ['typescript', 'remote', ...installedLanguages]

export interface ServiceOptions {
  readonly urls: readonly string[]
  readonly apiKey?: string
  readonly namespace?: string
  readonly environment?: string
  readonly cache?: string
  readonly discover?: boolean
  readonly serverless?: boolean
  /** Further variables of the process. */
  readonly env?: NodeJS.ProcessEnv
  /** The processes that gunicorn forks after it has created the client. */
  readonly workers?: number
}

/** A running service of `service/`. */
export interface ClientService {
  readonly language: string
  /** The number of its processes. Each has a client, also the master of gunicorn. */
  readonly clients: number
  evaluate(flag: string, context?: object): Promise<{ value: unknown; variation?: string; errorCode?: string }>
  track(event: string, context: object, value: number): Promise<unknown>
  status(): Promise<{ state: string; node: string; error: string; warning?: string }>
  post(path: string, body: object): Promise<unknown>
  /** Returns the number of processes whose listener has last seen this value. The key must end with `-export`. */
  processesWith(key: string, isOn: boolean): number
  /** Returns the different values that the listeners have seen since `forgetValues`. */
  valuesOf(key: string): string[]
  forgetValues(): void
  /** Returns everything that the service has printed. */
  log(): string
  signal(name: NodeJS.Signals): void
  stop(): void
}

export async function startService(
  language: string,
  { workers = 1, env: variables, ...options }: ServiceOptions,
  whenOver: (end: () => void) => void,
): Promise<ClientService> {
  const address = `127.0.0.1:${await freeTcpPort()}`
  const [program = '', ...args] = [...(commands[language] ?? []), address]
  const env = {
    ...(language === 'custom' ? process.env : { PATH: process.env.PATH, HOME: folder }),
    ...variables,
    WEB_CONCURRENCY: `${workers}`,
    // A busy machine can exceed the default timeout.
    CLIENT_OPTIONS: JSON.stringify({ ...options, remoteTimeoutMs: 10_000 }),
    PYTHONPATH: ['service', '../../../clients/python/src'].map((path) => join(import.meta.dirname, path)).join(':'),
  }
  // A process group of its own lets `stop` end the workers too.
  const child = spawn(program, args, { env, cwd: folder || undefined, detached: true })
  const isRunning = () => child.exitCode === null && child.signalCode === null && !isStopped
  let [errors, isStopped] = ['', false]
  function stop(): void {
    if (isRunning()) process.kill(-(child.pid as number), 'SIGKILL')
    isStopped = true
  }
  whenOver(stop)
  child.stderr.on('data', (text) => {
    errors += text
  })
  const seen = new Map<string, Map<string, string>>()
  const values = new Map<string, Set<string>>()
  createInterface({ input: child.stdout }).on('line', (line) => {
    errors += `${line}\n`
    const [pid = '', key = '', value = ''] = line.split(' ')
    seen.getOrInsert(key, new Map()).set(pid, value)
    values.getOrInsert(key, new Set()).add(value)
  })
  async function post<Result>(path: string, body: object): Promise<Result> {
    const headers = { 'content-type': 'application/json' }
    const request = { method: 'POST', headers, body: JSON.stringify(body) }
    const response = await fetch(`http://${address}${path}`, request).catch((cause) => {
      throw new Error(`The ${language} service did not answer ${path}: ${errors}`, { cause })
    })
    if (!response.ok) throw new Error(`${path} returns ${response.status}: ${errors}`)
    return JSON.parse((await response.text()) || 'null')
  }
  await until(`the service in ${language} responds`, async () => {
    if (!isRunning()) throw new Error(`The service in ${language} has ended: ${errors}`)
    const hasWorkers = language !== 'python' || errors.split('Application startup complete').length > workers
    return hasWorkers ? post('/status', {}).catch(() => null) : null
  })
  return {
    language,
    clients: language === 'python' ? workers + 1 : 1,
    post,
    log: () => errors,
    valuesOf: (key) => [...(values.get(key) ?? [])],
    forgetValues: () => values.clear(),
    signal: (name) => process.kill(-(child.pid as number), name),
    evaluate: (flag, context = {}) => post('/evaluate', { flag, context }),
    track: (event, context, value) => post('/track', { event, context, value }),
    status: () => post('/status', {}),
    processesWith: (key, isOn) => [...(seen.get(key)?.values() ?? [])].filter((value) => value === `${isOn}`).length,
    stop,
  }
}

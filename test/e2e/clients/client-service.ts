import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { freeTcpPort } from '../../../scripts/cluster/free-ports.ts'
import { until } from '../../support/cluster/until.ts'

/** The folder in which scripts/ci/client-services.sh has installed the services. */
const folder = process.env.CLIENT_SERVICES
const programs = { python: 'venv/bin/gunicorn', go: 'go-service' }

type Language = keyof typeof programs

export const installedLanguages = (Object.keys(programs) as Language[]).filter(
  (language) => folder !== undefined && existsSync(join(folder, programs[language])),
)

interface ServiceOptions {
  readonly urls: readonly string[]
  readonly apiKey?: string
  readonly cache?: string
  readonly discover?: boolean
  /** The processes that gunicorn forks after it has created the client. */
  readonly workers?: number
}

/** A running service of `service/`. */
export interface ClientService {
  readonly language: Language
  /** The number of its processes. Each has a client, also the master of gunicorn. */
  readonly clients: number
  evaluate(flag: string, context?: object): Promise<{ value: unknown; variation?: string; errorCode?: string }>
  track(event: string, context: object, value: number): Promise<unknown>
  status(): Promise<{ state: string; node: string; error: string; remoteFlags: string[] | null }>
  /** Returns the number of processes whose listener has last seen this value. The key must end with `-export`. */
  processesWith(key: string, isOn: boolean): number
  stop(): void
}

export async function startService(
  language: Language,
  { workers = 1, ...options }: ServiceOptions,
  whenOver: (end: () => void) => void,
): Promise<ClientService> {
  const address = `127.0.0.1:${await freeTcpPort()}`
  const gunicorn = `--preload --workers ${workers} --worker-class uvicorn_worker.UvicornWorker --timeout 0 --keep-alive 600`
  const args = language === 'go' ? [address] : [...gunicorn.split(' '), '--bind', address, 'client_service:app']
  const env = {
    // A busy machine can exceed the default timeout.
    CLIENT_OPTIONS: JSON.stringify({ ...options, remoteTimeoutMs: 10_000 }),
    PYTHONPATH: ['service', '../../../clients/python/src'].map((path) => join(import.meta.dirname, path)).join(':'),
    HOME: folder,
  }
  // A process group of its own lets `stop` end the workers too.
  const child = spawn(join(folder ?? '', programs[language]), args, { env, cwd: folder, detached: true })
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
  createInterface({ input: child.stdout }).on('line', (line) => {
    const [pid = '', key = '', value = ''] = line.split(' ')
    seen.getOrInsert(key, new Map()).set(pid, value)
  })
  async function post<Result>(path: string, body: object): Promise<Result> {
    const headers = { 'content-type': 'application/json' }
    const response = await fetch(`http://${address}${path}`, { method: 'POST', headers, body: JSON.stringify(body) })
    if (!response.ok) throw new Error(`${path} returns ${response.status}: ${errors}`)
    return (await response.json()) as Result
  }
  await until(`the service in ${language} responds`, async () => {
    if (!isRunning()) throw new Error(`The service in ${language} has ended: ${errors}`)
    const hasWorkers = language === 'go' || errors.split('Application startup complete').length > workers
    return hasWorkers ? post('/status', {}).catch(() => null) : null
  })
  return {
    language,
    clients: language === 'go' ? 1 : workers + 1,
    evaluate: (flag, context = {}) => post('/evaluate', { flag, context }),
    track: (event, context, value) => post('/track', { event, context, value }),
    status: () => post('/status', {}),
    processesWith: (key, isOn) => [...(seen.get(key)?.values() ?? [])].filter((value) => value === `${isOn}`).length,
    stop,
  }
}

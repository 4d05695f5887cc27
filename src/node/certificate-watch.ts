import { unwatchFile, watchFile } from 'node:fs'
import type { Logger } from 'pino'
import type { Certificate } from '../http/ports.ts'
import type { TlsFiles } from '../http/transport/limits.ts'
import { createTlsIdentity } from '../http/transport/tls-identity.ts'

/** Time before the end at which the warnings begin. */
const warnBeforeMs = 7 * 86_400_000
/** Interval of the warnings. */
const warnEveryMs = 86_400_000
/** Interval of the checks for a new file. */
const lookMs = 5_000

/** Warns when the TLS certificate is invalid or about to expire. */
export class CertificateWatch {
  readonly #files: TlsFiles | undefined
  readonly #logger: Logger
  #certificate: Certificate | null = null
  /** Why the current files cannot be used. The server then keeps the earlier certificate. */
  #fault: string | undefined
  #timer: NodeJS.Timeout | undefined
  readonly #load = () => {
    this.#certificate = this.#read() ?? this.#certificate
    this.#warn()
  }

  constructor(files: TlsFiles | undefined, logger: Logger) {
    this.#files = files
    this.#logger = logger
    if (files === undefined) return
    this.#load()
    this.#timer = setInterval(() => this.#warn(), warnEveryMs).unref()
    for (const file of [files.certFile, files.keyFile])
      watchFile(file, { interval: files.lookMs ?? lookMs, persistent: false }, this.#load)
  }

  /** Returns null for a node without TLS. */
  get certificate(): Certificate | null {
    return this.#certificate
  }

  hints(): readonly string[] {
    const hint = this.#certificate && describeProblem(this.#certificate, Date.now())
    return [hint ?? [], this.#fault ?? []].flat()
  }

  stop(): void {
    clearInterval(this.#timer)
    for (const file of this.#files ? [this.#files.certFile, this.#files.keyFile] : []) unwatchFile(file, this.#load)
  }

  /** Returns null if the files do not match, for example while only one is replaced. */
  #read(): Certificate | null {
    if (this.#files === undefined) return null
    try {
      const { cert } = createTlsIdentity(this.#files, this.#logger).read()
      this.#fault = undefined
      const { validFromDate, validToDate } = new (process.getBuiltinModule('node:crypto').X509Certificate)(cert)
      return { file: this.#files.certFile, fromMs: validFromDate.getTime(), untilMs: validToDate.getTime() }
    } catch (error) {
      const { certFile, keyFile } = this.#files
      const reason = error instanceof Error ? error.message : String(error)
      const until = this.#certificate && `, which expires at ${new Date(this.#certificate.untilMs).toISOString()}`
      this.#fault = `the new certificate ${certFile} with the key ${keyFile} cannot be used (${reason}): replace both files. The node serves the earlier certificate${until ?? ''}`
      return null
    }
  }

  #warn(): void {
    for (const reason of this.hints()) this.#logger.warn({ reason }, 'check the TLS certificate')
  }
}

function describeProblem({ file, fromMs, untilMs }: Certificate, nowMs: number): string | null {
  const at = (ms: number) => new Date(ms).toISOString()
  if (nowMs < fromMs)
    return `clients reject the certificate ${file} until ${at(fromMs)}: check the clock, or replace it`
  if (nowMs > untilMs) return `clients reject the certificate ${file}, which expired at ${at(untilMs)}: replace it`
  if (untilMs - nowMs > warnBeforeMs) return null
  return `the certificate ${file} expires at ${at(untilMs)}: replace it, unless it renews automatically`
}

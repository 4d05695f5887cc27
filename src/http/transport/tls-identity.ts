import { readFileSync, unwatchFile, watchFile } from 'node:fs'
import type { Logger } from 'pino'
import type { TlsFiles } from './limits.ts'

/** A TLS server's certificate and key in PEM format. */
export interface Pem {
  readonly cert: Buffer
  readonly key: Buffer
}

export interface TlsIdentity {
  /** Throws errors of the operating system or OpenSSL. */
  read(): Pem
  /**
   * Calls `onChange` with each new identity. Logs an invalid one and keeps the old one. Returns a function that stops
   * this.
   */
  follow(onChange: (pem: Pem) => void): () => void
}

/**
 * Milliseconds between checks of the files. Polling is necessary because secret mounts replace symbolic links, and a
 * file watcher would follow the old target.
 */
const lookIntervalMs = 5_000

export function createTlsIdentity(files: TlsFiles, logger: Logger): TlsIdentity {
  const { certFile, keyFile, lookMs = lookIntervalMs } = files

  function read(): Pem {
    const pem = { cert: readFileSync(certFile), key: readFileSync(keyFile) }
    // Throws if certificate and key do not match, for example while only one of them has been replaced.
    process.getBuiltinModule('node:tls').createSecureContext(pem)
    return pem
  }

  return {
    read,
    follow(onChange) {
      const look = () => {
        try {
          onChange(read())
          logger.info({ certFile }, 'loaded a new TLS certificate')
        } catch (error) {
          logger.error({ err: error, certFile, keyFile }, 'new TLS certificate cannot be used')
        }
      }
      for (const file of [certFile, keyFile]) watchFile(file, { interval: lookMs, persistent: false }, look)
      return () => {
        for (const file of [certFile, keyFile]) unwatchFile(file, look)
      }
    },
  }
}

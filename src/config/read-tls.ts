import { readFileSync } from 'node:fs'
import { UsageError } from './option-parser.ts'

/** Validates the certificate before the node joins the mesh. Throws UsageError. */
export function readTls(
  certFile: string,
  keyFile: string,
): { readonly certFile: string; readonly keyFile: string } | undefined {
  if (certFile === '' && keyFile === '') return undefined
  if (certFile === '' || keyFile === '') throw new UsageError('Set both --tls-cert and --tls-key, or neither.')
  try {
    process
      .getBuiltinModule('node:tls')
      .createSecureContext({ cert: readFileSync(certFile), key: readFileSync(keyFile) })
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    throw new UsageError(`--tls-cert ${certFile} and --tls-key ${keyFile} cannot be used together: ${reason}.`)
  }
  return { certFile, keyFile }
}

import { createCipheriv, createDecipheriv, hkdfSync, type KeyObject, randomBytes, scryptSync } from 'node:crypto'
import { messageNonce, nonceBytes } from '../../base/hashing/message-nonce.ts'

/** Secrets that all nodes of the mesh have. */
export interface SharedSecrets {
  /** Current and earlier mesh keys, so that a new one does not invalidate texts of the others. */
  /** Null stands for a secret from the admin key, as an empty keyring does. */
  readonly meshKeyring: readonly (KeyObject | null)[]
  /** Replaces a missing mesh key. */
  readonly adminKey: string
}

/**
 * Derives a purpose-specific key from each mesh key. Without a mesh key it takes 50 ms, because the admin key may be a
 * weak one that someone chose.
 */
export function deriveKeys({ meshKeyring, adminKey }: SharedSecrets, purpose: string): readonly Buffer[] {
  const keys = meshKeyring.length > 0 ? meshKeyring : [null]
  const secrets = keys.map((key) => key ?? scryptSync(adminKey, 'flags-mesh sign-in', 32))
  return secrets.map((secret) => Buffer.from(hkdfSync('sha256', secret, '', purpose, 32)))
}

/** What a sealed text is for. A text for one purpose cannot be used for another. */
type Purpose = 'login' | 'session' | 'renewal' | 'state' | 'device'

/** Encrypts strings so that any node in the mesh can decrypt them, which is why no node has to store sessions. */
export interface Seals {
  seal(purpose: Purpose, value: object): string
  /** Returns undefined if no node of this mesh has sealed the text for this purpose. */
  open(purpose: Purpose, text: string): unknown
}

export interface SealsDeps extends SharedSecrets {
  /** Texts from nodes with another context are invalid. */
  readonly context: string
}

const algorithm = 'aes-256-gcm'
const tagBytes = 16

export function createSeals({ context, ...secrets }: SealsDeps): Seals {
  let derived: readonly Buffer[] | undefined
  let nonceSecret: Buffer | undefined
  /** Derived on first use, which can be slow. The first key encrypts, all decrypt. */
  function keys(): readonly Buffer[] {
    derived ??= deriveKeys(secrets, `flags-mesh sign-in ${context}`)
    return derived
  }

  return {
    seal(purpose, value) {
      const key = keys()[0] as Buffer
      const text = JSON.stringify(value)
      nonceSecret ??= Buffer.from(hkdfSync('sha256', key, '', 'nonce', 32))
      const nonce = messageNonce(nonceSecret, randomBytes(nonceBytes), Buffer.from(`${purpose} ${text}`))
      const cipher = createCipheriv(algorithm, key, nonce).setAAD(Buffer.from(purpose))
      const body = Buffer.concat([cipher.update(text, 'utf8'), cipher.final()])
      return Buffer.concat([nonce, cipher.getAuthTag(), body]).toString('base64url')
    },

    open(purpose, text) {
      const bytes = Buffer.from(text, 'base64url')
      if (bytes.length < nonceBytes + tagBytes) return undefined
      for (const key of keys()) {
        const decipher = createDecipheriv(algorithm, key, bytes.subarray(0, nonceBytes), { authTagLength: tagBytes })
        decipher.setAAD(Buffer.from(purpose)).setAuthTag(bytes.subarray(nonceBytes, nonceBytes + tagBytes))
        try {
          const body = decipher.update(bytes.subarray(nonceBytes + tagBytes))
          return JSON.parse(Buffer.concat([body, decipher.final()]).toString('utf8'))
        } catch {
          // Another key of the keyring may open it.
        }
      }
      return undefined
    },
  }
}

import { createSecretKey, type KeyObject } from 'node:crypto'

/**
 * The first key encrypts and all keys decrypt, so that you can rotate them one node at a time. Null, or an empty
 * keyring, means no encryption.
 */
export type Keyring = readonly (KeyObject | null)[]

const keyBytes = 32

/**
 * Parses `--mesh-key`: keys of 32 bytes in base64, or `none`, separated by commas. Ignores spaces and line breaks
 * around them. Empty text is an empty keyring.
 *
 * Throws an Error with the position of the first invalid key, but never with the key.
 */
export function parseKeyring(text: string): Keyring {
  if (text.trim() === '') return []
  return text.split(',').map((part, index) => parseKey(part.trim(), index + 1))
}

function parseKey(text: string, position: number): KeyObject | null {
  if (text === 'none') return null
  const bytes = Buffer.from(text, 'base64')
  // Node.js ignores invalid characters in base64, which would silently change the key.
  const exact = [bytes.toString('base64'), bytes.toString('base64').replaceAll('=', '')].includes(text)
  if (text === '' || !exact) {
    throw new Error(`Mesh key ${position} is not base64; create one with: flags-mesh keygen mesh`)
  }
  if (bytes.length !== keyBytes) {
    const found = `Mesh key ${position} has ${bytes.length} bytes instead of ${keyBytes}`
    throw new Error(`${found}; create one with: flags-mesh keygen mesh`)
  }
  return createSecretKey(bytes)
}

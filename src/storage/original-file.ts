import { createCipheriv, createDecipheriv, createHash, randomBytes } from 'node:crypto'
import { type FileHandle, open, rename } from 'node:fs/promises'

const cipher = 'aes-256-gcm'
const nonceBytes = 12
const tagBytes = 16

/**
 * A text file that becomes unreadable when copied, such as into a backup. The file's identity serves as the key, so
 * this guards against accidents, not attackers. A full disk image preserves the identity.
 */
export class OriginalFile {
  readonly #path: string

  constructor(path: string) {
    this.#path = path
  }

  /** Returns the text, or null if the file is missing, unreadable or a copy. */
  async read(): Promise<string | null> {
    let file: FileHandle | undefined
    try {
      file = await open(this.#path, 'r')
      const content = await file.readFile()
      const nonce = content.subarray(0, nonceBytes)
      const tag = content.subarray(nonceBytes, nonceBytes + tagBytes)
      const decipher = createDecipheriv(cipher, await deriveKey(file), nonce, { authTagLength: tagBytes }).setAuthTag(
        tag,
      )
      return decipher.update(content.subarray(nonceBytes + tagBytes), undefined, 'utf8') + decipher.final('utf8')
    } catch {
      return null
    } finally {
      await file?.close()
    }
  }

  /** Replaces the file. After a power cut, the old or the new one is complete. Rejects with errors of the system. */
  async write(text: string): Promise<void> {
    const path = `${this.#path}.new`
    const file = await open(path, 'w', 0o600)
    try {
      const nonce = randomBytes(nonceBytes)
      const encipher = createCipheriv(cipher, await deriveKey(file), nonce)
      const content = Buffer.concat([encipher.update(text, 'utf8'), encipher.final()])
      await file.writeFile(Buffer.concat([nonce, encipher.getAuthTag(), content]))
      await file.sync()
    } finally {
      await file.close()
    }
    // A renamed file keeps its identity.
    await rename(path, this.#path)
  }
}

/** The creation time distinguishes files that reuse an inode number. */
async function deriveKey(file: FileHandle): Promise<Buffer> {
  const { ino, birthtimeNs } = await file.stat({ bigint: true })
  return createHash('sha256').update(`${ino} ${birthtimeNs}`).digest()
}

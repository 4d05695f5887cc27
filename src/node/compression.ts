import { deflateRawSync, inflateRawSync } from 'node:zlib'
import type { CatalogDeps } from '../catalog/catalog.ts'

/**
 * With a window of 8 KB and little memory, zlib does not allocate 256 KB of tables for each audit log entry.
 * Decompression takes about 20 us.
 */
const options = { level: 3, windowBits: 13, memLevel: 5 }

export const compression: CatalogDeps['compression'] = {
  deflate: (bytes, dictionary) => deflateRawSync(bytes, { ...options, dictionary }),
  inflate: (bytes, dictionary, bytesMax) => inflateRawSync(bytes, { dictionary, maxOutputLength: bytesMax }),
}

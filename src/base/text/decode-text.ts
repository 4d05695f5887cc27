/** A decoded text, or the reason why it cannot be decoded, such as `is UTF-32, not UTF-8`. */
export type DecodedText = { readonly text: string } | { readonly fault: string }

/**
 * Decodes UTF-8 and UTF-16, which PowerShell writes. Removes the byte order mark. Rejects other encodings, because
 * replaced characters would change the meaning of rules.
 */
export function decodeText(bytes: Uint8Array): DecodedText {
  const encoding = detectEncoding(bytes)
  if (encoding === 'UTF-32') return { fault: 'is UTF-32, not UTF-8' }
  try {
    return { text: new TextDecoder(encoding, { fatal: true }).decode(bytes) }
  } catch {
    if (encoding !== 'UTF-8') return { fault: 'is damaged UTF-16, not UTF-8' }
    return { fault: isArchive(bytes) ? 'is a workbook or an archive, not text' : 'is not UTF-8' }
  }
}

/** Detects the encoding by the mark, or by the zeros around the first character, which is ASCII in JSON and YAML. */
function detectEncoding([a, b, c, d]: Uint8Array): 'UTF-8' | 'UTF-16LE' | 'UTF-16BE' | 'UTF-32' {
  if ((a === 0 && b === 0) || (c === 0 && d === 0)) return 'UTF-32'
  if (a === 0 || (a === 0xfe && b === 0xff)) return 'UTF-16BE'
  return b === 0 || (a === 0xff && b === 0xfe) ? 'UTF-16LE' : 'UTF-8'
}

/** Detects ZIP, which is also the format of Excel and Numbers, gzip, and the format of Excel until 2003. */
function isArchive([a, b, c, d]: Uint8Array): boolean {
  if (a === 0x1f && b === 0x8b) return true
  return (a === 0x50 && b === 0x4b && c === 3 && d === 4) || (a === 0xd0 && b === 0xcf && c === 0x11 && d === 0xe0)
}

import { createHmac, timingSafeEqual } from 'node:crypto'

/**
 * Tokens change every hour and expire at the end of the next one, so a browser that reconnects can use the same URL.
 */
const hourMs = 60 * 60_000
const pattern = /^([0-9a-z]{1,16})\.(\d{1,9})\.([\w-]{22})$/

export interface StreamToken {
  /** Id of the key that the token belongs to. */
  readonly keyId: string
  /** The last valid hour, counted from 1970. */
  readonly hour: number
  readonly signature: string
}

/** Returns the last hour in which a token created at `nowMs` is valid. */
export function computeExpiryHour(nowMs: number): number {
  return Math.floor(nowMs / hourMs) + 1
}

/**
 * Creates a token that opens event streams and nothing else. Browsers need it, because EventSource sends no headers.
 */
export function makeStreamToken(keyId: string, signingKey: string | Buffer, nowMs: number): string {
  const hour = computeExpiryHour(nowMs)
  return `${keyId}.${hour}.${sign(keyId, hour, signingKey)}`
}

/** Parses a token without verifying it. Returns undefined if it is malformed. */
export function readStreamToken(text: string): StreamToken | undefined {
  const [, keyId, hour, signature] = pattern.exec(text) ?? []
  return keyId && hour && signature ? { keyId, hour: Number(hour), signature } : undefined
}

/** Returns a token's expiry as wall clock time. */
export function computeExpiryMs({ hour }: Pick<StreamToken, 'hour'>): number {
  return (hour + 1) * hourMs
}

/** True if this key signed the token and it has not expired. */
export function isValidStreamToken(
  { keyId, hour, signature }: StreamToken,
  signingKey: string | Buffer,
  nowMs: number,
): boolean {
  const signed = timingSafeEqual(Buffer.from(signature), Buffer.from(sign(keyId, hour, signingKey)))
  return signed && nowMs < computeExpiryMs({ hour })
}

/** Returns 128 bits as base64url. */
function sign(keyId: string, hour: number, signingKey: string | Buffer): string {
  return createHmac('sha256', signingKey).update(`stream ${keyId} ${hour}`).digest('base64url').slice(0, 22)
}

import { existsSync } from 'node:fs'
import { isIP, isIPv4 } from 'node:net'
import { availableParallelism } from 'node:os'
import { resolve } from 'node:path'
import { type Endpoint, parseAddress } from '../mesh/transport/address.ts'
import { isName } from '../mesh/transport/fields.ts'
import { type Keyring, parseKeyring } from '../mesh/transport/keyring.ts'
import { unquote } from './unquote.ts'

// The functions of this file parse the text of a setting, and return null if it is invalid.

export function readHost(text: string): string | null {
  const host = text.toLowerCase()
  return isIP(host) !== 0 || /^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/.test(host) ? host : null
}

/** Reads a host, or a host with a port. */
export function readAdvertised(text: string): { readonly host: string; readonly port: number | null } | null {
  const endpoint = parseAddress(text.toLowerCase())
  const host = endpoint?.host ?? readHost(text)
  return host === null || host === '0.0.0.0' || host === '::' ? null : { host, port: endpoint?.port ?? null }
}

/** Removes the trailing slash, so that paths can follow. */
export function readPublicUrl(text: string): { readonly url: string } | null {
  if (!/^https?:\/\/[^\s,?#]+$/.test(text) || !URL.canParse(text)) return null
  const { origin, pathname } = new URL(text)
  return { url: origin + pathname.replace(/\/{1,9}$/, '') }
}

export function readInteger(text: string, max: number): number | null {
  return /^\d{1,9}$/.test(text) && Number(text) <= max ? Number(text) : null
}

export function atLeast(least: number, value: number | null): number | null {
  return value === null || value < least ? null : value
}

export function readPort(text: string): number | null {
  return readInteger(text, 65_535)
}

export function readMulticast(text: string): { readonly endpoint: Endpoint | null } | null {
  if (text.toLowerCase() === 'off') return { endpoint: null }
  const endpoint = parseAddress(text)
  if (endpoint === null || !isIPv4(endpoint.host)) return null
  const firstByte = Number.parseInt(endpoint.host, 10)
  return firstByte >= 224 && firstByte <= 239 ? { endpoint } : null
}

/** Ignores empty parts, such as the one after a comma at the end. */
function splitList(text: string): string[] {
  return text.split(',').flatMap((part) => part.trim() || [])
}

export function readSeeds(text: string): readonly Endpoint[] | null {
  const endpoints = splitList(text).map(parseAddress)
  return endpoints.every((endpoint) => endpoint !== null) ? endpoints : null
}

export function readOrigins(text: string): readonly string[] | null {
  if (text.toLowerCase() === 'off') return []
  const origins = splitList(text)
  const isOrigin = (origin: string) => origin === '*' || (URL.canParse(origin) && new URL(origin).origin === origin)
  return origins.every(isOrigin) ? origins : null
}

/** Reads addresses and CIDR blocks. Rejects a block with all addresses, which lets every caller choose its own. */
export function readNetworks(
  text: string,
): readonly { readonly address: string; readonly prefixBits: number }[] | null {
  const networks = splitList(text).map((part) => {
    const [, address = '', bits] = /^([^/%]+)(?:\/(\d+))?$/.exec(part) ?? []
    const bitsMax = isIPv4(address) ? 32 : 128
    const prefixBits = bits === undefined ? bitsMax : atLeast(1, readInteger(bits, bitsMax))
    return isIP(address) === 0 || prefixBits === null ? null : { address, prefixBits }
  })
  return networks.every((network) => network !== null) ? networks : null
}

export function readNames(text: string): readonly string[] {
  return splitList(text)
}

/**
 * Warns about an impossible namespace name, such as `billing shop`, because the intended flags would reach browsers.
 */
export function namespaceMistake(text: string): string | undefined {
  const wrong = splitList(text).find((name) => !/^[\w.\-/:]+$/.test(name))
  return wrong === undefined
    ? undefined
    : `contains '${wrong}', which is not a valid namespace: separate names with commas`
}

export function readName(text: string): string | null {
  return text !== '' && isName(text) ? text : null
}

export function readKeyring(text: string): Keyring | null {
  try {
    return parseKeyring(text)
  } catch {
    return null
  }
}

/** Listing `none` next to a key is only for introducing the first key. If it stays, anyone can still send writes. */
export function openMeshMistake(text: string): string | undefined {
  const keyring = readKeyring(text) ?? []
  if (!keyring.includes(null) || keyring.length === 1) return undefined
  return 'also accepts messages without encryption: remove none when all nodes have the key'
}

export function readSwitch(text: string): boolean | null {
  const plain = text.toLowerCase()
  if (['true', '1', 'yes', 'on'].includes(plain)) return true
  return ['false', '0', 'no', 'off'].includes(plain) ? false : null
}

/** Removes quotes, which secret files can also contain. */
export function readAdminKey(text: string): string | null {
  const key = unquote(text)
  return key === '' || /^[\x21-\x7e]{16,256}$/.test(key) ? key : null
}

/**
 * Rejects paths that a shell would expand, comments, URLs and Windows drives, for which the node would create a new
 * directory.
 */
export function readDirectory(text: string): string | null {
  if (text.toLowerCase() === ':memory:') return ':memory:'
  const isDrive = process.platform !== 'win32' && /^[a-z]:\\/i.test(text)
  return isDrive || /^~|[$"'\r\n]|\s#\s|^%|^[a-z]{2,9}:\//i.test(text) ? null : text
}

/** Names a directory that an earlier release has created because of quotes or a comment in an env file. */
export function explainDirectory(text: string): string {
  if (text === '' || !existsSync(text)) return ''
  return ` There is a directory with this name, in which an earlier release stored its data. Rename '${resolve(text)}', and set the new name.`
}

/** Returns a mistake if an earlier release has stored its data in a directory whose name contains the quotes. */
export function directoryMistake(text: string, typed: string): string | undefined {
  if (text === typed || !existsSync(typed)) return undefined
  return `is '${text}'. An earlier release stored its data in '${resolve(typed)}', because it kept the quotes`
}

export function readWorkers(text: string): number | null {
  return text.toLowerCase() === 'auto' ? Math.min(availableParallelism(), 64) : atLeast(1, readInteger(text, 64))
}

export function parsePort(text: string, least = 0): { readonly port: number } | null {
  const port = atLeast(least, readPort(text))
  return port === null ? null : { port }
}

/** Returns why the node ignores `--workers` and uses one thread; undefined if it does not. */
export function explainSingleWorker(logLevel: string): string | undefined {
  if (process.platform !== 'linux') return '--workers requires Linux, where threads can share a port.'
  if (logLevel !== 'debug' && logLevel !== 'trace') return undefined
  return '--workers does not apply with the log level debug, which records each request in the main thread.'
}

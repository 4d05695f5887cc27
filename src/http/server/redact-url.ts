import type { Access } from '../access/access.ts'

/** An API key or the token of a session or login in a URL. Only the part after the second underscore is secret. */
const madeSecret = /(flags(?:_|%5f)(?:[0-9a-f]{16}|session|login)(?:_|%5f))[\w%-]+/gi
/** A JSON object in base64url, such as the parts of a JSON Web Token. */
const encodedObject = /\beyJ[\w-]+/g

/** Query parameters whose values appear. Any other parameter of a read can be an attribute of a user. */
const shownInReads = new Set(['namespace', 'environment'])
const shownInWrites = new Set([
  ...shownInReads,
  ...'ack timeoutMs propose emergency reason from dryRun format mode keepUnset skipInvalid hold turnOn'.split(' '),
])

/** True for routes that change flags, keys or other stored data. */
export function isWrite(access: Access | undefined): boolean {
  return (access?.role === 'write' || access?.role === 'admin') && !access.storesNothing
}

interface LoggedRequest {
  readonly originalUrl: string
  readonly routeOptions: { readonly config?: { readonly access?: Access } }
}

/**
 * Strips secrets and context values from a request's URL, for logs and traces. No route accepts API keys in the URL,
 * but some clients send them anyway.
 */
export function redactUrl({ originalUrl, routeOptions }: LoggedRequest): string {
  const shown = isWrite(routeOptions.config?.access) ? shownInWrites : shownInReads
  const [path = '', ...rest] = originalUrl.split('?')
  const parameters = rest.join('?').split('&')
  const query = rest.length === 0 ? '' : `?${parameters.map((one) => maskedParameter(one, shown)).join('&')}`
  return (maskedPath(path) + query).replace(madeSecret, '$1***').replace(encodedObject, '***')
}

/** Masks a context in base64 up to the end of the path, because it can contain slashes. */
function maskedPath(path: string): string {
  const segments = path.split('/')
  const first = segments.findIndex((segment) => /^\{\s*"/.test(Buffer.from(segment, 'base64').toString('latin1')))
  return first < 0 ? path : [...segments.slice(0, first), '***'].join('/')
}

function maskedParameter(parameter: string, shown: ReadonlySet<string>): string {
  const [name = ''] = parameter.split('=', 1)
  if (parameter === '' || shown.has(name)) return parameter
  // A part without a name can be the rest of a value with an unescaped ampersand.
  return name === parameter ? '***' : `${name}=***`
}

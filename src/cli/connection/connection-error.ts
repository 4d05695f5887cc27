import { CommandError } from '../command-error.ts'

export interface ConnectionFailure {
  readonly node: string
  readonly code: string
  readonly message: string
}

/** The next step for each kind of error, by its code or else its message. */
const advice: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED|bad port/, 'Start a node, or set FLAGS_URL to a running one.'],
  [/ENOTFOUND|EAI_/, 'The host name does not resolve. Check FLAGS_URL and your DNS or VPN.'],
  [/UNREACH|ETIMEDOUT|CONNECT_TIMEOUT/, 'The host is unreachable. Check FLAGS_URL, your VPN and the firewall.'],
  [
    /UND_ERR_SOCKET|ECONNRESET|EPIPE/,
    'The server closed the connection. If it is a proxy, check its log and connection limit, or use --url to reach a node directly.',
  ],
  [/SSL|TLS|CERT|UNABLE_TO_VERIFY/, 'The TLS handshake failed.'],
]

export function createConnectionError(failures: readonly ConnectionFailure[]): CommandError {
  const causes = failures.map((failure) => `${failure.node} (${describeCause(failure)})`)
  const steps = failures.map(
    ({ code, message }) =>
      advice.find(([pattern]) => pattern.test(code || message))?.[1] ??
      'Check FLAGS_URL, or use --url to reach another node.',
  )
  return new CommandError(`No node responds at ${causes.join(', ')}. ${[...new Set(steps)].join(' ')}`)
}

/** Throws CommandError for a redirect that `fetch` has not followed, with the URL to use instead. */
export function checkRedirect({ status, headers, url }: Response, node: string): void {
  const location = status >= 300 && status < 400 && headers.get('location')
  const target = location && URL.parse(location, url)
  if (!target) return
  const [prefix, route] = target.pathname.split('/api/v1/')
  const base = `${target.origin}${prefix}`
  // Without our path, the target is probably a proxy's login page.
  const step =
    route === undefined
      ? 'Set FLAGS_URL to a URL that reaches a node without a redirect'
      : `Set FLAGS_URL or --url to ${base}`
  throw new CommandError(
    `${node} redirects to ${base} (status ${status}), so nothing was changed. ${step} and try again.`,
  )
}

/** Unwraps an error from `fetch`. */
export function findCause(error: unknown): Omit<ConnectionFailure, 'node'> {
  // A host with several addresses fails with one error for each, and no message of its own.
  if (error instanceof AggregateError) return findCause(error.errors[0])
  if (!(error instanceof Error)) return { code: '', message: String(error) }
  const { code = '', message, cause } = error as NodeJS.ErrnoException
  return code === '' && cause instanceof Error ? findCause(cause) : { code, message }
}

function describeCause({ node, code, message }: ConnectionFailure): string {
  if (code === 'ERR_SSL_WRONG_VERSION_NUMBER') return 'it uses http:, not https:'
  if (code === 'UND_ERR_SOCKET' && node.startsWith('http:')) return `${message}; does it use https:?`
  // Trusting another CA does not help with an expired certificate, or one for another host.
  if (!/CERT|UNABLE_TO_VERIFY/.test(code) || /EXPIRED|ALTNAME/.test(code)) return message
  // The advice of Node.js follows a semicolon, and does not apply to the command.
  return `${message.split(';')[0]}; set NODE_EXTRA_CA_CERTS to the CA certificate file`
}

import { unescape as decodePercent } from 'node:querystring'
import { defineSetting } from './option-parser.ts'
import { readPublicUrl } from './read-values.ts'

export interface PrometheusServer {
  /** Has no credentials and no trailing slash. */
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
}

export const prometheusSettings = {
  /** Secret, because it can contain a password. */
  prometheusUrl: defineSetting(
    {
      value: 'URL',
      secret: true,
      help: 'Prometheus server for release --stop-if. Anyone who can change a flag can read numbers from it.',
    },
    'a URL that begins with https:// or http://, without a query',
    (text) => (text === '' ? undefined : readServer(text)),
  ),
  prometheusHeaders: defineSetting(
    { value: 'NAME=VALUE,...', secret: true, help: 'Headers for Prometheus, such as Authorization or X-Scope-OrgID.' },
    'NAME=VALUE pairs separated by commas, like Authorization=Bearer TOKEN,X-Scope-OrgID=shop',
    readHeaders,
  ),
}

/** Moves a user and password into a header, because `fetch` rejects URLs that contain them. */
function readServer(text: string): PrometheusServer | null {
  const { url } = readPublicUrl(text) ?? {}
  if (url === undefined) return null
  const { username, password } = new URL(text)
  const credentials = Buffer.from(decodePercent(`${username}:${password}`)).toString('base64')
  return { url, headers: username || password ? { authorization: `Basic ${credentials}` } : {} }
}

function readHeaders(text: string): PrometheusServer['headers'] | null {
  const headers: Record<string, string> = {}
  for (const pair of text.split(/[,\n]/).flatMap((part) => part.trim() || [])) {
    const [, name, value] = /^([\w-]+)=([ -~]+)$/.exec(pair) ?? []
    if (!name || !value) return null
    headers[name.toLowerCase()] = value
  }
  return headers
}

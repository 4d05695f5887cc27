import { hash } from 'node:crypto'

export type Traffic =
  | 'generator' // A load generator, which repeats the same few headers.
  | 'service' // A traced service behind an ingress.
  | 'browser' // A visitor's Chrome behind the same ingress.
  | 'mixed' // 30 kinds of services, each with its own header names and order.
  | 'shuffled' // A service whose headers never come in the same order twice, which is the parser's worst case.

type Headers = Record<string, string>

/** Distinct requests in a benchmark. A small number would reward a cache that real traffic never hits. */
export const distinctRequests = 5_000

const libraries = ['Go-http-client/1.1', 'okhttp/4.12.0', 'python-requests/2.32.3', 'node', 'Faraday v2.12.2']
const traceHeaders = ['traceparent', 'b3', 'X-Amzn-Trace-Id', 'uber-trace-id', 'sentry-trace', 'X-Cloud-Trace-Context']

/** Returns the headers of request number `index` as a node sees them, apart from its key and content type. */
export function createHeaders(traffic: Traffic, index: number): Headers {
  if (traffic === 'generator') return {}
  const random = hash('sha512', String(index))
  const address = traffic === 'browser' ? createVisitorAddress(index, random) : `192.0.2.${index % 20}`
  const ingress = {
    'X-Request-ID': random.slice(0, 32),
    'X-Real-IP': address,
    'X-Forwarded-For': address,
    'X-Forwarded-Host': 'flags.example.com',
    'X-Forwarded-Port': '443',
    'X-Forwarded-Proto': 'https',
  }
  if (traffic === 'browser') return { ...ingress, ...createChromeHeaders(140 + (index % 8)) }

  const kind = traffic === 'mixed' ? index % (libraries.length * traceHeaders.length) : 0
  const library = kind % libraries.length
  const sampled = index % 100 === 0 ? '01' : '00'
  const headers = Object.entries({
    ...ingress,
    'user-agent': libraries[library] as string,
    [traceHeaders[kind % traceHeaders.length] as string]:
      `00-${random.slice(32, 64)}-${random.slice(64, 80)}-${sampled}`,
    accept: 'application/json',
  })
  if (traffic === 'shuffled') headers.sort(([a], [b]) => hash('md5', a + index).localeCompare(hash('md5', b + index)))
  return Object.fromEntries([...headers.slice(library), ...headers.slice(0, library)])
}

/** Differs for the first ten million indexes. One visitor in three uses IPv6. */
function createVisitorAddress(index: number, random: string): string {
  if (index % 3 > 0) return `10.${100 + (index >> 16)}.${(index >> 8) & 255}.${index & 255}`
  const groups = random.slice(-24).match(/..../g) ?? []
  return `2001:db8:${groups.map((group) => Number.parseInt(group, 16).toString(16)).join(':')}`
}

function createChromeHeaders(version: number): Headers {
  return {
    'sec-ch-ua-platform': '"Windows"',
    'user-agent': `Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/${version}.0.0.0 Safari/537.36`,
    'sec-ch-ua': `"Chromium";v="${version}", "Not=A?Brand";v="24", "Google Chrome";v="${version}"`,
    'sec-ch-ua-mobile': '?0',
    accept: '*/*',
    origin: 'https://shop.example.com',
    'sec-fetch-site': 'same-site',
    'sec-fetch-mode': 'cors',
    'sec-fetch-dest': 'empty',
    referer: 'https://shop.example.com/',
    'accept-encoding': 'gzip, deflate, br, zstd',
    'accept-language': 'en-US,en;q=0.9',
    priority: 'u=1, i',
  }
}

import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'

/** Answers every range query with `value` at each point, unless the test sets `respond`. */
export async function startFakePrometheus() {
  const fake = {
    url: '',
    value: '0.005' as string | undefined,
    respond: undefined as ((response: ServerResponse) => unknown) | undefined,
    requests: [] as { path?: string; query?: string; headers: IncomingHttpHeaders }[],
  }
  const server = createServer(async (request, response) => {
    const { query, start, end, step } = Object.fromEntries(new URLSearchParams(await text(request)))
    fake.requests.push({ path: request.url, query, headers: request.headers })
    if (fake.respond) return fake.respond(response)
    const values = []
    for (let at = Number(start); at <= Number(end); at += Number(step)) values.push([at, fake.value])
    const result = fake.value === undefined ? [] : [{ metric: {}, values }]
    return response.end(JSON.stringify({ status: 'success', data: { resultType: 'matrix', result } }))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  fake.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return fake
}

import { subscribe } from 'node:diagnostics_channel'
import { expect, test } from 'vitest'
import { appRoutes } from '../../../src/features/app-routes.ts'
import { createTestbed } from '../testbed.ts'

/** The number of requests that reached `node:http`. */
let parsed = 0
subscribe('http.server.request.start', () => parsed++)

const shop = 'https://shop.example'
const ofrep = { method: 'POST', url: '/ofrep/v1/evaluate/flags' }

async function startNode(corsOrigins: string[]) {
  const { app } = await createTestbed({ corsOrigins }, { instrument: undefined })
  return { app, url: await app.listen({ host: '127.0.0.1', port: 0 }) }
}

const createPreflight = (origin: string, method: string) => ({
  method: 'OPTIONS' as const,
  headers: { origin, 'access-control-request-method': method, 'access-control-request-headers': 'x-api-key' },
})

const omitTransport = ({ date, connection, 'keep-alive': _, ...headers }: Record<string, unknown>) => headers

test.for([['*'], [shop], []])('the fast path answers preflights as Fastify does, with origins %j', async (origins) => {
  const { app, url } = await startNode(origins)
  for (const route of [ofrep, ...appRoutes])
    for (const origin of [shop, 'https://other.example']) {
      const path = `${route.url.replace(':id', 'id').replace('*', 'e30')}?environment=qa`
      const expected = await app.inject({ ...createPreflight(origin, route.method), url: path })
      const before = parsed
      const { status, headers } = await fetch(url + path, createPreflight(origin, route.method))
      const isAllowed = origins.includes('*') || origins.includes(origin)
      expect([status, headers.has('access-control-allow-origin')]).toEqual([expected.statusCode, isAllowed])
      expect(parsed === before, path).toBe(isAllowed)
      if (isAllowed) expect(omitTransport(Object.fromEntries(headers))).toEqual(omitTransport(expected.headers))
    }
})

test('both ways count in the same series, and other routes stay closed', async () => {
  const { app, url } = await startNode(['*'])
  await app.inject({ ...createPreflight(shop, 'POST'), url: ofrep.url })
  await fetch(url + ofrep.url, createPreflight(shop, 'POST'))
  expect((await app.inject('/metrics')).body).toMatch(/_count\{method="OPTIONS",.*\} 2\n/)
  const closed = await fetch(`${url}/evaluate`, createPreflight(shop, 'POST'))
  expect(closed.headers.has('access-control-allow-origin')).toBe(false)
})

import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { createServer } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import { freeTcpPort } from '../../../scripts/cluster/free-ports.ts'
import { makeDirectory } from '../../support/cluster/node-process.ts'
import { call } from '../one-server/testbed.ts'
import { recipes, startFlags, startHost } from './testbed.ts'

const root = join(import.meta.dirname, '../../..')
const pem = (name: string) => join(root, `test/http/fixtures/first.${name}.pem`)
/** scripts/ci/hosts.sh installs the programs. */
const python = {
  PATH: `${process.env.CLIENT_SERVICES}/venv/bin:${process.env.PATH}`,
  PYTHONPATH: `${recipes}:${root}/clients/python/src:.`,
  PYTHONDONTWRITEBYTECODE: '1',
  SSL_CERT_FILE: pem('cert'),
}
const workers = 3

/** Returns a URL with TLS, because gevent also patches the module `ssl`. */
async function encrypted(url: string): Promise<string> {
  const server = createServer({ cert: readFileSync(pem('cert')), key: readFileSync(pem('key')) }, (socket) =>
    pipeline(socket, connect(Number(new URL(url).port), '127.0.0.1'), socket, () => undefined),
  ).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`
}

async function startShop(command: string, { env }: Awaited<ReturnType<typeof startFlags>>) {
  const address = `127.0.0.1:${await freeTcpPort()}`
  const variables = { ...python, ...env, FLAGS_URL: await encrypted(env.FLAGS_URL) }
  const folder = makeDirectory()
  writeFileSync(join(folder, 'patched.py'), 'from gevent import monkey\nmonkey.patch_all()\nfrom wsgi_shop import *')
  const host = startHost([...command.split(' '), address], folder, variables)
  const served: { readonly worker: string | null; readonly value: string }[] = []
  async function visit(): Promise<string> {
    const response = await fetch(`http://${address}/${crypto.randomUUID()}`, { headers: { connection: 'close' } })
    const value = await response.text()
    served.push({ worker: response.headers.get('worker'), value })
    return value
  }
  return { host, served, visit }
}

test.each([
  `gunicorn --preload --workers ${workers} --threads 2 wsgi_shop --bind`,
  `gunicorn --preload --workers ${workers} --worker-class gevent wsgi_shop --bind`,
  `gunicorn --preload --workers ${workers} --worker-class gevent patched --bind`,
  `gunicorn --workers ${workers} --worker-class gevent wsgi_shop --bind`,
  `uwsgi --master --processes ${workers} --module wsgi_shop --http-socket`,
  `uwsgi --processes ${workers} --threads 2 --module wsgi_shop --http-socket`,
  `uwsgi --master --processes ${workers} --module django_shop --http-socket`,
])('each worker is off after the receipt, and reports: %s', async (command) => {
  const flags = await startFlags()
  const { host, served, visit } = await startShop(command, flags)
  await expect.poll(visit).toBe('on')
  flags.balancer.closeConnections()
  await flags.turnOff()
  const before = served.length
  async function countWorkers(): Promise<number> {
    expect.soft(await Promise.all(Array.from({ length: 20 }, visit))).not.toContain('on')
    return new Set(served.slice(before).map(({ worker }) => worker)).size
  }
  await expect.poll(countWorkers).toBe(workers)
  await expect.poll(flags.evaluations).toBe(served.length)
  expect(host.output).not.toContain('Traceback')
})

test('rules read the query sets and lazy strings of Django, and its prices count', async () => {
  const flags = await startFlags()
  const rules = Object.entries({ groups: 'staff', plan: 'pro' }).map(([attribute, value]) => ({
    if: { attribute, op: 'notIn', values: [value] },
    serve: { variation: 'off' },
  }))
  await call(flags.node, 'PATCH', '/flags/pay', { rules, rolloutPercentage: 50 })
  const { served, visit } = await startShop('gunicorn django_shop --bind', flags)
  await expect.poll(visit).toBe('on')
  const results = async () => (await call(flags.node, 'GET', '/flags/pay/experiment')).body.events[0].variations
  await expect.poll(results).toMatchObject([{ outcomes: 1 }, { outcomes: served.length - 1 }])
})

test('the tasks of Celery are off after the receipt, and report at the shutdown', async () => {
  const [flags, folder] = [await startFlags(), makeDirectory()]
  const folders = JSON.stringify({ data_folder_in: folder, data_folder_out: folder })
  writeFileSync(
    join(folder, 'celeryconfig.py'),
    `broker_url = "filesystem://"\nbroker_transport_options = ${folders}\n`,
  )
  const start = (...command: string[]) => startHost(command, folder, { ...python, ...flags.env })
  const worker = start('celery', '--app', 'celery_tasks', 'worker', '--concurrency', `${workers}`, '--loglevel', 'info')
  const results = () => worker.output.match(/(?<=succeeded in \S+ ')\w+/g)
  const send = () => start('python', '-c', 'from celery_tasks import pay; [pay.delay(user) for user in "abcdef"]')
  await expect.poll(() => worker.output).toContain('ready.')
  send()
  await expect.poll(results).toHaveLength(6)
  await flags.turnOff()
  send()
  await expect.poll(results).toEqual([...Array(6).fill('on'), ...Array(6).fill('off')])
  await worker.stop()
  await expect.poll(flags.evaluations).toBe(12)
})

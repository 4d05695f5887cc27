import { readdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { Webhook } from 'standardwebhooks'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { createTestbed } from '../http/testbed.ts'
import * as cloudwatch from './contracts/cloudwatch.ts'
import * as datadog from './contracts/datadog.ts'
import * as flagd from './contracts/flagd.ts'
import * as githubActions from './contracts/github-actions.ts'
import * as goFeatureFlag from './contracts/go-feature-flag.ts'
import * as grafana from './contracts/grafana.ts'
import * as kubernetes from './contracts/kubernetes.ts'
import * as launchdarkly from './contracts/launchdarkly.ts'
import * as modelContextProtocol from './contracts/model-context-protocol.ts'
import * as npm from './contracts/npm.ts'
import * as ofrep from './contracts/ofrep.ts'
import * as openidConnect from './contracts/openid-connect.ts'
import * as opentelemetry from './contracts/opentelemetry.ts'
import * as pagerduty from './contracts/pagerduty.ts'
import * as prometheus from './contracts/prometheus.ts'
import * as sentry from './contracts/sentry.ts'
import type { Source } from './contracts/source.ts'
import * as standardWebhooks from './contracts/standard-webhooks.ts'
import * as systemd from './contracts/systemd.ts'
import * as unleash from './contracts/unleash.ts'

/** By the name of the file, in camel case. */
const contracts: Readonly<Record<string, { readonly sources: readonly Source[] }>> = {
  cloudwatch,
  datadog,
  flagd,
  githubActions,
  goFeatureFlag,
  grafana,
  kubernetes,
  launchdarkly,
  modelContextProtocol,
  npm,
  ofrep,
  openidConnect,
  opentelemetry,
  pagerduty,
  prometheus,
  sentry,
  standardWebhooks,
  systemd,
  unleash,
}

const load = createRequire(import.meta.url)
const docs = (name: string) => readFileSync(join(import.meta.dirname, '../../docs', name), 'utf8')

test('each contract names its sources and the day on which they were read', () => {
  const files = readdirSync(join(import.meta.dirname, 'contracts')).filter((name) => name !== 'source.ts')
  const names = files.map((name) => name.replace('.ts', '').replace(/-./g, ([, letter = '']) => letter.toUpperCase()))
  expect(Object.keys(contracts).sort()).toEqual(names.sort())
  for (const { sources } of Object.values(contracts)) {
    expect(sources.length).toBeGreaterThan(0)
    for (const { url, read } of sources) {
      expect(new URL(url).protocol).toBe('https:')
      expect(new Date(read).toISOString().slice(0, 10)).toBe(read)
    }
  }
})

test('the documentation of CI jobs has the subjects, issuers and roles of today', () => {
  const { subjects, issuer } = githubActions
  const { discoveryRole, authorityConfigMap } = kubernetes
  for (const fact of [subjects.withIds, subjects.withNames, issuer, discoveryRole, authorityConfigMap.name])
    expect(docs('guides/sign-in.md')).toContain(fact)
})

test('the documentation names the limits that the default options of clients set', () => {
  expect(docs('reference/other-sdks.md')).toContain(`flagd providers wait ${flagd.deadlineMs} ms for all flags`)
})

test('the published clients still have the numbers of the contracts', async () => {
  const { isHttpRecoverable } = load('@launchdarkly/js-sdk-common') as { isHttpRecoverable(status: number): boolean }
  const clientErrors = Array.from({ length: 100 }, (_, index) => 400 + index)
  expect(clientErrors.filter(isHttpRecoverable)).toEqual(launchdarkly.passingStatuses)
  expect(load('unleash-client/lib/repository')).toMatchObject({ SUPPORTED_SPEC_VERSION: unleash.specificationVersion })
  const conventions = Object.values(load('@opentelemetry/semantic-conventions/incubating') as object)
  expect(conventions).toEqual(
    expect.arrayContaining([opentelemetry.evaluationEvent, ...Object.values(opentelemetry.attributes)]),
  )
  const document = readFileSync(join(import.meta.dirname, 'ofrep/openapi.yaml'), 'utf8')
  expect(parse(document)).toMatchObject({ info: { version: ofrep.version } })
  const webhook = new Webhook(btoa('a secret'))
  const signedAgo = (seconds: number) => {
    const at = new Date(Date.now() - seconds * 1_000)
    const headers = { 'webhook-id': 'a', 'webhook-timestamp': `${Math.floor(at.getTime() / 1_000)}` }
    return () => webhook.verify('{}', { ...headers, 'webhook-signature': webhook.sign('a', at, '{}') })
  }
  expect(signedAgo(standardWebhooks.toleranceSeconds - 10)).not.toThrow()
  expect(signedAgo(standardWebhooks.toleranceSeconds + 10)).toThrow('too old')
})

test('Prometheus can read the metrics of a node', async () => {
  const { send } = await createTestbed()
  expect((await send('GET', '/metrics')).headers['content-type']).toContain(prometheus.mediaType)
})

test('releases reach npm without a stored token', () => {
  const workflow = readFileSync(join(import.meta.dirname, '../../.github/workflows/release.yml'), 'utf8')
  const { permissions, steps } = parse(workflow).jobs.npm
  expect(Object.entries(permissions).map((entry) => entry.join(': '))).toContain(npm.publishingPermission)
  expect(JSON.stringify(steps)).not.toMatch(/NODE_AUTH_TOKEN|NPM_TOKEN/)
  const [major] = readFileSync(join(import.meta.dirname, '../../.nvmrc'), 'utf8').split('.')
  expect(Number(major)).toBeGreaterThanOrEqual(npm.nodeMajor)
})

test('a node announces the version of Unleash that its SDKs support', async () => {
  const { send } = await createTestbed()
  const { headers } = await send('GET', '/api/client/features')
  expect(headers['unleash-client-spec']).toBe(unleash.specificationVersion)
})

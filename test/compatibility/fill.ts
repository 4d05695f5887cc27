import { setTimeout as delay } from 'node:timers/promises'
import { createSeals } from '../../src/http/access/seals.ts'
import { flags, foreign, segments } from './data-set.ts'
import { fillReleases } from './fill-releases.ts'
import { fillStaged } from './fill-staged.ts'
import type { Recording } from './questions.ts'
import { signIn } from './recordings.ts'
import { runCommands } from './run-commands.ts'
import { createSend, type Send } from './send.ts'

type Filled = Pick<Recording, 'keys' | 'at' | 'alerts'>

/** Keys of every role, each with a different restriction. */
const apiKeys: Readonly<Record<string, object>> = {
  reader: { role: 'read' },
  writer: { role: 'write', namespaces: ['default', 'shop'] },
  asker: { role: 'evaluate', environments: ['qa', 'default'], rateLimit: 100_000 },
  ended: { role: 'read' },
  late: { role: 'evaluate', expiresAt: '2099-01-01T00:00:00Z' },
  page: { role: 'evaluate', browser: true, namespaces: ['default'], environments: ['default'] },
  reviewed: { role: 'write', reviewed: true },
}

/** Milliseconds between writes that must have different times. */
const apartMs = 20

/** Stores everything that users can store in a node. Throws if the node rejects a request. */
export async function fill(url: string, admin: string): Promise<Filled> {
  const send = createSend(url, admin)
  await fillDefinitions(send)
  const keys: Record<string, string> = {}
  for (const [name, restrictions] of Object.entries(apiKeys)) {
    const made = await send('POST', '/keys', { name, ...restrictions })
    keys[name] = String(made.secret ?? made.key)
    if (name === 'ended') await send('DELETE', `/keys/${made.id}`)
  }
  const at = await fillHistory(send, keys.writer as string)
  for (const [format, document] of Object.entries(foreign)) await send('POST', `/import?format=${format}`, document)
  const hook = { url: 'https://hooks.example/flags', events: ['flag.stale'] }
  await send('POST', '/hooks', { ...hook, secret: `whsec_${Buffer.alloc(32, 9).toString('base64')}` })
  await send('POST', '/grants', { claim: 'groups', value: 'shop', role: 'write', namespaces: ['shop'] })
  await fillOutcomes(send)
  await fillLongSegment(send)
  await fillExistingUsers(send)
  Object.assign(keys, await fillProposals(send, admin))
  await fillCreatedEnvironments(send)
  await fillFreezes(send)
  await fillKeyPatterns(send)
  await fillDefaultAlgorithms(send)
  await fillEmergency(send)
  const alerts = await fillAlerts(send)
  await fillRenames(send, url, admin)
  await fillReleases(url, admin)
  await fillStaged(url, admin)
  return { keys, at, alerts }
}

async function fillDefinitions(send: Send): Promise<void> {
  for (const segment of segments) await send('POST', '/segments', segment)
  await send('POST', '/segments', { key: 'gone-segment', included: ['x'] })
  await send('DELETE', '/segments/gone-segment')
  for (const flag of flags) await send('POST', '/flags', { enabled: true, ...flag })
  for (const [namespace, variation] of [
    ['shop', 'on'],
    ['team/a', 'off'],
  ] as const) {
    const query = `?namespace=${encodeURIComponent(namespace)}`
    const flag = { enabled: true, fallthrough: { variation } }
    await send('POST', `/flags${query}`, { ...flag, key: 'same-key', description: namespace })
    await send('POST', `/segments${query}`, { key: 'beta', included: ['user-5'] })
    const rules = [{ if: { segment: 'beta' }, serve: { variation: 'on' } }]
    await send('POST', `/flags${query}`, { ...flag, key: 'in-beta', rules, fallthrough: { variation: 'off' } })
  }
}

/** Changes by several keys, a rollback, a deletion and a second life. Returns a time in between. */
async function fillHistory(send: Send, writer: string): Promise<string> {
  const flag = (key: string, variation: string) => ({ key, enabled: true, fallthrough: { variation } })
  await send('POST', '/flags', flag('storied', 'off'))
  await delay(apartMs)
  await send('PATCH', '/flags/storied', { description: 'one' }, writer)
  await send('PATCH', '/flags/storied', { enabled: false, description: 'two' }, writer)
  await send('POST', '/flags/storied/rollout', { percentage: 40 }, writer)
  await send('PATCH', '/flags/storied', { enabled: true, environments: { qa: { enabled: false } } })
  await delay(apartMs)
  const at = new Date().toISOString()
  await delay(apartMs)
  const { versions = [] } = await send('GET', '/flags/storied/history')
  const rollback = { version: versions.at(-2)?.version, reason: 'It was better' }
  await send('POST', '/flags/storied/rollback', rollback, writer)
  await send('POST', '/flags', flag('deleted', 'on'))
  await send('DELETE', '/flags/deleted')
  await send('POST', '/flags', flag('reborn', 'on'))
  await send('DELETE', '/flags/reborn', undefined, writer)
  await send('POST', '/flags', flag('reborn', 'off'))
  const [beta] = segments
  await send('PUT', '/segments/beta', { ...beta, included: ['user-1', 'user-2', 'user-77', 'user-9'] }, writer)
  return at
}

/** Creates 300 subjects. Every seventh with the variation `on` buys something, and every twelfth of the others. */
async function fillOutcomes(send: Send): Promise<void> {
  const events: object[] = []
  for (let i = 0; i < 300; i++) {
    const context = { targetingKey: `s${i}` }
    const { value } = await send('POST', '/evaluate', { flagKey: 'compared', context })
    await send('POST', '/evaluate', { flagKey: 'guarded', context })
    if (i % (value ? 7 : 12) === 0)
      events.push({ event: 'purchase', context }, { event: 'revenue', context, value: 10 + (i % 17) })
    if (i % 20 === 0) events.push({ event: 'error', context })
  }
  await send('POST', '/track', { batch: 'b1', events })
  const count = { flag: 'text', variation: 'a', reason: 'DEFAULT', count: 1_234 }
  await send('POST', '/usage', { client: 'c1', sequence: 1, counts: [count] })
}

/** Creates a segment that the node stores in several registers, and changes one user. */
async function fillLongSegment(send: Send): Promise<void> {
  const included = Array.from({ length: 6_000 }, (_, i) => `${'long-'.repeat(40)}${i}`)
  await send('POST', '/segments?namespace=shop', { key: 'long', included, if: { segment: 'beta' } })
  await send('POST', '/segments/long/users?namespace=shop', { add: ['user-6'], remove: included.slice(0, 1) })
  const rules = [{ if: { segment: 'long' }, serve: { variation: 'on' } }]
  const flag = { key: 'in-long', enabled: true, rules, fallthrough: { variation: 'off' } }
  await send('POST', '/flags?namespace=shop', flag)
}

/** Reduces rollouts, but not for the users who have a variation. */
async function fillExistingUsers(send: Send): Promise<void> {
  for (const [key, keepExisting] of [
    ['kept', 'assigned'],
    ['kept-by-date', 'signedUp'],
  ]) {
    await send('POST', '/flags', { key, enabled: true, rolloutPercentage: 80 })
    await send('POST', `/flags/${key}/rollout`, { percentage: 10, keepExisting })
  }
}

/**
 * Protects an environment, and proposes changes: one is applied, one has the first of two approvals. Returns the
 * sessions of the people. That of cyd has ended.
 */
async function fillProposals(send: Send, admin: string): Promise<Readonly<Record<string, string>>> {
  const job = { claim: 'sub', value: 'repo:acme/shop', issuer: signIn.FLAGS_SIGN_IN_ISSUER, role: 'write' }
  await send('POST', '/grants', { ...job, reviewed: true })
  const [ada, bob, cyd] = ['ada', 'bob', 'cyd'].map((name) => sessionOf(name, admin)) as [string, string, string]
  await send('PUT', '/protections/production?namespace=shop', { approvals: 2 })
  const propose = async (variation: string) => {
    const change = { environments: { production: { fallthrough: { variation } } } }
    const path = '/flags/same-key?namespace=shop&propose=true&reason=sale'
    return `/proposals/${(await send('PATCH', path, change, ada)).id}`
  }
  const applied = await propose('off')
  await send('POST', `${applied}/approve`, { comment: 'fine' }, bob)
  await send('POST', `${applied}/approve`, undefined, cyd)
  await send('POST', `${await propose('on')}/approve`, { comment: 'later' }, bob)
  await send('DELETE', '/sessions/cyd')
  const events = ['proposal.changed', 'protection.changed', 'protection.overridden']
  await send('POST', '/hooks', { url: 'https://hooks.example/approvals', events })
  return { ada, bob, cyd }
}

/** Returns the session of a person in the group `shop`, as the node creates it after a sign-in. */
function sessionOf(name: string, adminKey: string): string {
  const context = `${signIn.FLAGS_SIGN_IN_ISSUER} ${signIn.FLAGS_SIGN_IN_CLIENT}`
  const provenMs = Date.now()
  const session = { id: `person:${name}`, name, claims: { groups: ['shop'] }, provenMs, untilMs: provenMs + 86_400_000 }
  return `flags_session_${createSeals({ meshKeyring: [], adminKey, context }).seal('session', session)}`
}

/** Creates environments in which flags start off: a new one, a former one of a flag, and a deleted one. */
async function fillCreatedEnvironments(send: Send): Promise<void> {
  const create = (flag: object) => send('POST', '/flags?namespace=stages', { enabled: true, ...flag })
  await create({ key: 'before', environments: { production: { rolloutPercentage: 50 }, old: { enabled: false } } })
  for (const name of ['qa', 'production']) await send('PUT', `/environments/${name}?namespace=stages`)
  await create({ key: 'after' })
  await create({ key: 'after-on', environments: { qa: { enabled: true } } })
  await send('PUT', '/environments/old?namespace=stages')
  await send('DELETE', '/environments/old?namespace=stages')
}

/** Creates a freeze with an emergency change, a future freeze, and a removed freeze. */
async function fillFreezes(send: Send): Promise<void> {
  const [on, until] = [{ enabled: true }, '2099-01-01T00:00:00Z']
  const environments = { production: on, qa: on, staging: on }
  await send('POST', '/flags?namespace=frozen', { key: 'sale', enabled: true, environments })
  await send('PUT', '/freezes/production?namespace=frozen&reason=sale', { until })
  await send('PUT', '/freezes/qa?namespace=frozen', { from: '2098-01-01T00:00:00Z', until })
  await send('PUT', '/freezes/staging?namespace=frozen', { until })
  await send('DELETE', '/freezes/staging?namespace=frozen')
  const emergency = '/flags/sale?namespace=frozen&environment=production&emergency=true&reason=overload'
  await send('PATCH', emergency, { rolloutPercentage: 50 })
}

/** Creates a percentage before the setting, and another after it. */
async function fillDefaultAlgorithms(send: Send): Promise<void> {
  await send('POST', '/flags?namespace=hashed', { key: 'before', enabled: true, rolloutPercentage: 25 })
  await send('PUT', '/default-algorithms/hashed', { algorithm: 'launchdarkly' })
  await send('POST', '/flags?namespace=hashed', { key: 'after', enabled: true, rolloutPercentage: 25 })
}

/** Creates a flag that is held off in production, and an environment that inherits. */
async function fillEmergency(send: Send): Promise<void> {
  const environments = { production: { enabled: true, rolloutPercentage: 60 } }
  await send('POST', '/flags?namespace=stopped', { key: 'held', enabled: true, environments })
  await send('PATCH', '/flags/held?namespace=stopped&environment=production&hold=true&reason=outage', {
    enabled: false,
  })
  await send('PUT', '/environments/pr-1?namespace=stopped&inherit=true')
}

/** Creates a pattern that an earlier key does not match, and a pattern that is removed. */
async function fillKeyPatterns(send: Send): Promise<void> {
  await send('POST', '/flags?namespace=tidy', { key: 'Before_Pattern', enabled: true })
  await send('PUT', '/key-patterns/tidy?reason=order', { pattern: '^[a-z]+(-[a-z0-9]+)*$' })
  await send('PUT', '/key-patterns/untidy', { pattern: '^a' })
  await send('DELETE', '/key-patterns/untidy')
}

/** Creates URLs for alerts: one has fired, two have not, and one is revoked. Returns their secrets. */
async function fillAlerts(send: Send): Promise<Readonly<Record<string, string>>> {
  const environments = { production: { enabled: true, rolloutPercentage: 60 } }
  for (const key of ['fired', 'off', 'back'])
    await send('POST', '/flags?namespace=watched', { key, enabled: true, environments })
  const alerts = {
    fired: { flag: 'fired' },
    off: { flag: 'off' },
    back: { flag: 'back', action: 'back' },
    revoked: { flag: 'off' },
  }
  const secrets: Record<string, string> = {}
  for (const [name, alert] of Object.entries(alerts)) {
    const key = { name: `alert-${name}`, role: 'alert', alert, namespaces: ['watched'], environments: ['production'] }
    const { id, secret } = await send('POST', '/keys', key)
    secrets[name] = String(secret)
    if (name === 'revoked') await send('DELETE', `/keys/${id}`)
  }
  await send('POST', `/alerts/${secrets.fired}`, { status: 'firing', title: 'Error rate' })
  return secrets
}

/** Renames two flags and removes a user, with the command line. */
async function fillRenames(send: Send, url: string, admin: string): Promise<void> {
  const create = (flag: object) => send('POST', '/flags?namespace=renamed', { enabled: true, ...flag })
  await create({
    key: 'old-name',
    rolloutPercentage: 40,
    overrides: { targetingKey: { 'user-3': 'on', leaver: 'on' } },
  })
  await create({ key: 'needs-it', prerequisites: [{ flag: 'old-name', variations: ['on'] }] })
  const shares = { red: 2_000, green: 4_000, blue: 4_000 }
  await create({
    key: 'old-colors',
    type: 'string',
    variations: { red: 'r', green: 'g', blue: 'b' },
    offVariation: 'red',
    fallthrough: { rollout: { weights: Object.entries(shares).map(([variation, weight]) => ({ variation, weight })) } },
  })
  await send('POST', '/segments?namespace=renamed', { key: 'people', included: ['user-1', 'leaver'] })
  const commands = ['rename old-name new-name', 'rename old-colors new-colors', 'user leaver --remove --yes']
  await runCommands(
    url,
    admin,
    commands.map((command) => `${command} -n renamed`.split(' ')),
  )
}

/** Fills a mesh of its own, because declared environments change the rules for writes in all namespaces. */
export async function fillDeclared(url: string, admin: string): Promise<void> {
  const commands = [
    'create before --on -n shop',
    'rollout before 30 -n shop',
    'init staging production --yes',
    'environments create pr-1 --inherit -n shop',
    'create waiting -n shop',
    'release waiting --steps 5,25,100 --every 1h --guard error --min-users 1000 -e production -n shop --yes',
    'create held -n shop',
    'on held -e production -n shop',
    'off held --hold --reason outage -e production -n shop',
    'keys create orders --role evaluate -e production -n shop',
    'create untested -n shop',
    'release untested --steps 5,25,100 --every 1h --guard error --min-events 1 -e production -n shop --yes',
    'create suspended -n shop',
    'release suspended --steps 5,25,100 --every 1h -e production -n shop --yes',
    'off suspended -e production -n shop',
    'create staff-only -n shop',
    'target staff-only user-1 --serve on --only -e production -n shop',
    'protect production',
    'freeze staging --until 2099-01-01T00:00:00Z',
  ]
  await runCommands(
    url,
    admin,
    commands.map((command) => command.split(' ')),
  )
}

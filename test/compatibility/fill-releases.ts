import { setTimeout as delay } from 'node:timers/promises'
import { runCommands } from './run-commands.ts'
import { createSend, type Send } from './send.ts'

type Run = (namespace: string, commands: readonly string[]) => Promise<unknown>

const guardsTimeoutMs = 120_000
const releasedToSome = { enabled: true, environments: { production: { enabled: true, rolloutPercentage: 60 } } }

/** Stores releases, each kind of stop, previews and a chain of former keys, for the questions of `askReleases`. */
export async function fillReleases(url: string, admin: string): Promise<void> {
  const send = createSend(url, admin)
  const run: Run = (namespace, commands) =>
    runCommands(
      url,
      admin,
      commands.map((command) => `${command} -n ${namespace}`.split(' ')),
    )
  await fillStops(send, run)
  await fillGuardedReleases(send, run)
  await run('previews', [
    'create shown --on',
    'rollout shown 50',
    ...['pr-1', 'pr-2', 'pr-3'].map((name) => `environments create ${name} --inherit`),
    'off shown -e pr-2',
    'environments delete pr-3 --yes',
  ])
  for (const key of ['first', 'was-held']) await send('POST', '/flags?namespace=former', { key, ...releasedToSome })
  await run('former', [
    'rename first second',
    'rename second third',
    'off was-held --hold -e production',
    'rename was-held is-held',
  ])
}

async function fillStops(send: Send, run: Run): Promise<void> {
  for (const key of ['plain', 'ended', 'in-default', 'back', 'deleted'])
    await send('POST', '/flags?namespace=stopped', { key, ...releasedToSome })
  await run('stopped', [
    'off plain -e production',
    'off ended --hold -e production',
    'on ended -e production',
    'off in-default --hold -e default',
    'off deleted --hold -e production',
    'delete deleted --yes',
  ])
  const scope = { namespaces: ['stopped'], environments: ['production'] }
  const alert = { flag: 'back', action: 'back' }
  const { secret } = await send('POST', '/keys', { name: 'alert-set-back', role: 'alert', alert, ...scope })
  await send('POST', `/alerts/${secret}`, { status: 'firing' })
}

/** Starts three releases. Guards turn one off and pause another one. */
async function fillGuardedReleases(send: Send, run: Run): Promise<void> {
  const scope = 'namespace=released&environment=production'
  await run('released', ['environments create production'])
  for (const [flagKey, action] of Object.entries({ running: 'off', harmful: 'off', paused: 'pause' })) {
    const event = `error-${flagKey}`
    await run('released', [
      `create ${flagKey}`,
      `release ${flagKey} --steps 40,100 --every 1d --guard ${event} --then ${action} -e production --yes`,
    ])
    const events: object[] = []
    for (let i = 0; i < 800; i++) {
      const context = { targetingKey: `s${i}` }
      const { value } = await send('POST', `/evaluate?${scope}`, { flagKey, context })
      if (flagKey === 'running' ? i % 20 === 0 : value) events.push({ event, context })
    }
    await send('POST', `/track?${scope}`, { events })
  }
  const deadline = AbortSignal.timeout(guardsTimeoutMs)
  while ((await send('GET', '/stops?namespace=released')).stops?.length !== 2) {
    if (deadline.aborted) throw new Error('The guards did not stop exactly the two harmful releases.')
    await delay(100)
  }
}

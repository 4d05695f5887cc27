import { setTimeout as delay } from 'node:timers/promises'
import { FlagdProvider } from '@openfeature/flagd-provider'
import { OpenFeature } from '@openfeature/server-sdk'

/** Evaluates in process with flagd's provider for Node.js, and prints each new result. Arguments: flagd, host, port. */
const [, host = '', port = ''] = process.argv.slice(2)

// The default deadline of 0.5 s is too short for a busy machine.
const options = { host, port: Number(port), resolverType: 'in-process', deadlineMs: 30_000 } as const
await OpenFeature.setProviderAndWait(new FlagdProvider({ ...options, selector: process.env.FLAGS_API_KEY }))
const client = OpenFeature.getClient()
for (let last = ''; ; await delay(10)) {
  const pro = await client.getStringValue('color', 'none', { targetingKey: 'user-7', plan: 'pro' })
  const free = await client.getStringValue('color', 'none', { targetingKey: 'user-8' })
  const values = `${pro} ${free}`
  if (values !== last) console.log(values)
  last = values
}

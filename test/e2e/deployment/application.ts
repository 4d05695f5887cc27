import { FlagsClient } from '../../../src/sdk/node.ts'

/** A service that answers each message from its parent with the flag's value. It never calls `close`. */
const [url = '', apiKey, instance] = process.argv.slice(2)
const flags = await FlagsClient.connect({ urls: [url], apiKey, instance, discover: false })
process.on('message', () => process.send?.(flags.getValue('pay', { targetingKey: 'u' }, true)))
process.send?.('connected')

import { FlagsClient } from '../../../src/sdk/node.ts'

/** Follows one node until the process is killed. Argument: the URL of the node. */
const client = await FlagsClient.connect({ urls: process.argv.slice(2), discover: false })
console.log('connected')
// The client alone does not keep a process alive.
setInterval(() => client.isEnabled('asked'), 1_000)

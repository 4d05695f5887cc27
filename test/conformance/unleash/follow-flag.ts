import { connectSdk, modes } from '../../../scripts/unleash/sdk.ts'

/**
 * `follow-flag.ts URL FLAG`: follows a flag with an SDK in each mode and prints each new value, such as `streaming
 * true`.
 */
const [url = '', flag = ''] = process.argv.slice(2)

for (const [name, mode] of modes) {
  const sdk = await connectSdk(url, { mode, refreshMs: 200 })
  let last: boolean | undefined
  const tell = () => {
    const response = sdk.isEnabled(flag, {})
    if (response !== last) console.log(`${name} ${response}`)
    last = response
  }
  sdk.on('changed', tell)
  // Without a listener, an error while a node is down would end the process.
  sdk.on('warn', () => undefined)
  tell()
}

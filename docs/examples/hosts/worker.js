// A Cloudflare Worker. Other functions need the same three calls, and await `flush` before they return.
import { FlagsClient } from 'flags-mesh-client'

let flags

export default {
  async fetch(request, env, context) {
    flags ??= await FlagsClient.connect({ urls: [env.FLAGS_URL], apiKey: env.FLAGS_API_KEY, serverless: true })
    await flags.refresh()
    try {
      const user = { targetingKey: new URL(request.url).pathname.slice(1) }
      return new Response(flags.isEnabled('pay', user) ? 'on' : 'off')
    } finally {
      context.waitUntil(flags.flush())
    }
  },
}

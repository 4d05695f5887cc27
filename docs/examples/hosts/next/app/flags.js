import { FlagsClient } from 'flags-mesh-client'
import { connection } from 'next/server'

/** Returns the client of this process. A page that calls this is rendered for each request, and not by the build. */
export async function getFlags() {
  await connection()
  globalThis.flags ??= FlagsClient.connect({ urls: [process.env.FLAGS_URL], apiKey: process.env.FLAGS_API_KEY })
  return globalThis.flags
}

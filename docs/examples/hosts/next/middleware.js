import { FlagsClient } from 'flags-mesh-client'
import { NextResponse } from 'next/server'

let flags

export async function middleware(_request, event) {
  const options = { urls: [process.env.FLAGS_URL], apiKey: process.env.FLAGS_API_KEY, serverless: true }
  flags ??= await FlagsClient.connect(options)
  await flags.refresh()
  const isOn = flags.isEnabled('pay', { targetingKey: 'ann' })
  event.waitUntil(flags.flush())
  return NextResponse.next({ headers: { pay: isOn ? 'on' : 'off' } })
}

export const config = { matcher: '/' }

'use client'
import { FlagsSnapshot } from 'flags-mesh-client/snapshot'

export function Checkout({ snapshot }) {
  return <p>{new FlagsSnapshot(snapshot).isEnabled('pay') ? 'on' : 'off'}</p>
}

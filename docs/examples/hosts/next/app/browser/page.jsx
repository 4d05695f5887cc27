'use client'
import { OpenFeature, OpenFeatureProvider, useBooleanFlagValue } from '@openfeature/react-sdk'
import { FlagsMeshWebProvider } from 'flags-mesh-client/openfeature-web'
import dynamic from 'next/dynamic'
import { Suspense } from 'react'

// The provider has one user, so it runs only in the browser.
if (typeof window !== 'undefined') {
  const options = { urls: [process.env.NEXT_PUBLIC_FLAGS_URL], apiKey: process.env.NEXT_PUBLIC_FLAGS_KEY }
  OpenFeature.setProvider(new FlagsMeshWebProvider(options), { targetingKey: 'ann' })
}

function Checkout() {
  return <h1>{useBooleanFlagValue('pay', false) ? 'on' : 'off'}</h1>
}

function Page() {
  return <OpenFeatureProvider suspendUntilReady><Suspense><Checkout /></Suspense></OpenFeatureProvider>
}

export default dynamic(async () => Page, { ssr: false })

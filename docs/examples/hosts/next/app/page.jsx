import { Checkout } from './checkout.jsx'
import { getFlags } from './flags.js'

export default async function Page() {
  const [flags, user] = [await getFlags(), { targetingKey: 'ann' }]
  return (
    <>
      <h1>{flags.isEnabled('pay', user) ? 'on' : 'off'}</h1>
      <Checkout snapshot={flags.snapshot(user, ['pay'])} />
    </>
  )
}

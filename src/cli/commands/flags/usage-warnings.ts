import { counted, listed } from '../../../authoring/description/words.ts'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { pathOf } from '../../connection/api-client.ts'
import { readOptional } from '../../connection/read-optional.ts'
import { resolveNamespace } from '../../connection/resolve-namespace.ts'
import type { Session } from '../../connection/session.ts'

interface Usage {
  readonly evaluations: number
  readonly counts: readonly { readonly environment: string }[]
  readonly clients: readonly string[]
  readonly services?: readonly string[]
  readonly uncounted?: readonly string[]
}

interface Overview extends Pick<Usage, 'uncounted'> {
  readonly flags: readonly { readonly key: string; readonly evaluations: number }[]
}

/** Flags with a warning of their own. Each takes a request that reads all counts. */
const detailedMax = 5
const dayMs = 86_400_000

/** Returns a warning for each flag that services have evaluated in the last day, and one if the counts are incomplete. */
export async function usageWarnings(session: Session, keys: readonly string[]): Promise<readonly string[]> {
  const { namespace } = session
  const overview = keys.length > detailedMax ? await readOverview(session) : undefined
  const used =
    overview?.flags.flatMap(({ key, evaluations }) => (evaluations > 0 && keys.includes(key) ? key : [])) ?? keys
  let uncounted = overview?.uncounted
  const query = { namespace, by: 'environment', from: new Date(clusterNow() - dayMs).toISOString() }
  const warnings: string[] = []
  for (const key of used.slice(0, detailedMax)) {
    const usage = await readOptional<Usage>(session, `the usage of ${key}`, pathOf('flags', key, 'usage'), query)
    uncounted ??= usage?.uncounted
    if (!usage?.evaluations) continue
    const { evaluations, counts, clients, services = clients } = usage
    const places = listed(counts.map(({ environment }) => environment))
    const senders = services.length > 0 ? `, by ${listed(services)}` : ''
    warnings.push(
      `${key} is in use: ${counted(evaluations, 'evaluation')} in ${places} in the last 24 hours${senders}. Without the flag, services get the default in their code`,
    )
  }
  const others = used.slice(detailedMax)
  if (others.length > 0) warnings.push(`also in use: ${others.join(', ')}`)
  if (uncounted)
    warnings.push(
      `${keys.length === 1 ? keys[0] : 'these flags'} may be in use by ${listed(uncounted)}. Search your code to be sure`,
    )
  return warnings
}

async function readOverview(session: Session): Promise<Overview> {
  const namespace = await resolveNamespace(session)
  return (await readOptional<Overview>(session, 'which flags are in use', '/usage', { namespace })) ?? { flags: [] }
}

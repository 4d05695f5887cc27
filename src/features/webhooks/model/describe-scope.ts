import type { Confinement } from '../../../base/confinement.ts'
/** Returns a suffix such as ` in production (namespace shop)`, or '' for a webhook that receives everything. */
export function describeScope({ namespaces, environments }: Confinement): string {
  return (
    (environments ? ` in ${environments.join(', ')}` : '') + (namespaces ? ` (namespace ${namespaces.join(', ')})` : '')
  )
}

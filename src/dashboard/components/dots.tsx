import type { MemberStatus } from '../state/mesh.ts'

const looks: Readonly<Record<MemberStatus, string>> = { agrees: '', waits: 'wait', suspect: 'late', dead: 'gone' }

/** Shows one dot per node. Callers add the same information as text. */
export function Dots({ standings }: { readonly standings: readonly MemberStatus[] }) {
  const dots = standings.map((standing) => <i class={looks[standing]} />)
  return (
    <span class="dots" aria-hidden="true">
      {dots}
    </span>
  )
}

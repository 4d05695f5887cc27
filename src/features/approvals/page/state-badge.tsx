import { proposalTexts } from './texts.ts'

const looks = {
  open: 'badge accent',
  approved: 'badge warn',
  declined: 'badge bad',
  outdated: 'badge warn',
  applied: 'badge',
  withdrawn: 'badge',
  expired: 'badge',
}

export function StateBadge({ state }: { readonly state: keyof typeof looks }) {
  return <span class={looks[state]}>{proposalTexts.states[state]}</span>
}

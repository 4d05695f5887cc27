import { useState } from 'preact/hooks'
import { listChangedKeys } from '../../authoring/description/entry-text.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import { describeStop } from '../../evaluation/model/stop.ts'
import type { CompanyStatus } from '../../schemas/overview.ts'
import type { Proposal } from '../api/types.ts'
import { Button } from '../components/button.tsx'
import { formatExactTime, now } from '../components/format.ts'
import { Card } from '../components/layout.tsx'
import { EnvironmentBadge } from '../components/reason-dialog.tsx'
import { ErrorMessage } from '../components/states.tsx'
import { ScopedLink } from '../flags/scoped-link.tsx'
import { mesh } from '../state/mesh.ts'
import { namespace } from '../state/scope.ts'
import { useResponse } from '../state/use-response.ts'
import { texts } from '../texts.ts'
import { flagPath, proposalPath, rolloutPath } from './paths.ts'

const t = texts.now
const firstItemsMax = 5

interface Item {
  readonly namespace: string
  readonly key: string
  readonly environment: string | undefined
  readonly path: string
  readonly text: string
}

/** Lists stopped flags, running releases and waiting proposals of all namespaces. */
export function CompanyStatusCards() {
  // Steps of schedules change no root.
  const version = `${mesh.value?.ruleset.root} ${Math.floor(now.value / 60_000)}`
  const status = useResponse<CompanyStatus>('/status', {}, version)
  const open = useResponse<{ readonly proposals: readonly Proposal[] }>('/proposals', {}, version)
  const pending = open.body?.proposals.filter(({ state }) => state === 'open' || state === 'approved')
  const stops = status.body?.stops.map((stop) => ({
    ...stop,
    path: flagPath(stop.key),
    text: describeStop({ ...stop, environment: 'default' }, formatExactTime(stop.at)),
  }))
  const releases = status.body?.releases.map((one) => ({
    ...one,
    path: rolloutPath(one.key),
    text: one.next ? `${one.now} (${localizeTime(one.next)})` : one.now,
  }))
  return (
    <div class="statusgrid">
      <Items heading={t.stops} items={stops} problem={status.problem} />
      <Items heading={t.releases} items={releases} problem={status.problem} />
      <Items heading={t.proposals} items={pending?.map(toItem)} problem={open.problem} />
    </div>
  )
}

/** The node describes a step with its time in UTC. */
function localizeTime(text: string): string {
  return text.replace(/(\d{4}-\d\d-\d\d) ([\d:.]{5,12}) UTC/, (_, day, time) => formatExactTime(`${day}T${time}Z`))
}

function toItem({ id, changes, environments, author, reason }: Proposal): Item {
  return {
    namespace: changes[0]?.namespace ?? namespace.peek(),
    key: abbreviateList(listChangedKeys(changes), 2),
    environment: environments[0]?.environment,
    path: proposalPath(id),
    text: [author.name, reason].filter(Boolean).join(': '),
  }
}

interface ItemsProps {
  readonly heading: string
  readonly items: readonly Item[] | undefined
  readonly problem: Error | undefined
}

function Items({ heading, items, problem }: ItemsProps) {
  const [shownMax, setShownMax] = useState(firstItemsMax)
  return (
    <Card heading={heading}>
      {problem && <ErrorMessage problem={problem} />}
      {items?.length === 0 && <p class="stat quiet none">{t.none}</p>}
      {items?.slice(0, shownMax).map((item) => (
        <p class="stat">
          <ScopedLink {...item} name={item.key} />
          <span>{item.environment && <EnvironmentBadge name={item.environment} />}</span>
          <bdi class="quiet">{item.text}</bdi>
        </p>
      ))}
      {items && items.length > shownMax && (
        <p class="stat">
          <Button look="ghost" onClick={() => setShownMax(items.length)}>
            {t.showAll(items.length)}
          </Button>
        </p>
      )}
    </Card>
  )
}

import { nodeUrl, notLoaded } from '../api/client.ts'
import { formatClockTime, now } from '../components/format.ts'
import { Icon } from '../components/icon.tsx'
import { NotLoaded } from '../components/states.tsx'
import { paths } from '../screens/paths.ts'
import { lostSince, timeoutMs } from '../state/connection.ts'
import { cutOffSince, home, mesh } from '../state/mesh.ts'
import { texts } from '../texts.ts'

const t = texts.banner

/** Warns that the dashboard may be out of date, because the node is isolated or not responding. */
export function Banner() {
  const lost = lostSince.value
  const cutOff = cutOffSince.value
  if (lost && now.value - lost.getTime() > timeoutMs) return <Lost since={lost} />
  if (!mesh.value) return null
  if (!cutOff) return <Moved node={mesh.value.self.name} />
  return (
    <div class="banner" role="status">
      <Icon name="cut" />
      <span class="grow">
        <b>{t.cutOff(mesh.value.self.name, formatClockTime(cutOff))}</b> {t.cutOffMeans(formatClockTime(cutOff))}
      </span>
      <a class="link" href={paths.mesh}>
        {t.details}
      </a>
    </div>
  )
}

/** Warns that the dashboard may be out of date, because requests are failing. */
export function FailedRequests() {
  return (
    <>
      {[...notLoaded.value].map(([what, problem]) => (
        <NotLoaded what={what} problem={problem} />
      ))}
    </>
  )
}

/** Shows that the page is connected to another node. A reload fails while the node that served the page is down. */
function Moved({ node }: { readonly node: string }) {
  const served = mesh.value?.members.find(({ id }) => id === home.value?.id)
  if (nodeUrl.value === '' || !served || served.state === 'alive') return null
  return (
    <div class="banner" role="status">
      <Icon name="cut" />
      <span class="grow">
        <b>{t.moved(served.name, node)}</b> {t.movedMeans(node)}
      </span>
      <a class="link" href={`${nodeUrl.value}${location.pathname}`}>
        {t.openAt(node)}
      </a>
    </div>
  )
}

/** Shows links to other known nodes while the page reconnects. */
function Lost({ since }: { readonly since: Date }) {
  const others = (mesh.value?.members ?? []).filter(
    ({ id, state, url }) => id !== mesh.value?.self.id && state === 'alive' && url,
  )
  return (
    <div class="banner" role="status">
      <Icon name="cut" />
      <span class="grow">
        <b>{t.lost(formatClockTime(since))}</b> {t.lostMeans}
      </span>
      {others.length > 0 && <span>{t.elsewhere}</span>}
      {others.slice(0, 3).map(({ name, url }) => (
        <a class="link" href={`${url}${location.pathname}`}>
          {name}
        </a>
      ))}
    </div>
  )
}

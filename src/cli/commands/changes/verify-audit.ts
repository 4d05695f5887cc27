import type { ApiResponse } from '../../../schemas/responses.ts'
import { CommandError } from '../../command-error.ts'
import type { Session } from '../../connection/session.ts'
import { formatTable } from '../../output/table.ts'

type Verification = ApiResponse<'verification'>

type Member = ApiResponse<'mesh'>['members'][number]

interface Found extends Member {
  readonly verification: Verification
}

/** Retries if the logs of the nodes differ, because a change can still be on its way. */
const attemptsMax = 5
const betweenAttemptsMs = 1_000

/**
 * `audit verify`: checks that the audit log of every live node is unchanged and complete, and names the others. Throws
 * CommandError otherwise, and if a node does not respond.
 */
export async function verifyAudit(session: Session): Promise<void> {
  let found: readonly Found[] = []
  for (let attempt = 1; attempt <= attemptsMax; attempt++) {
    found = await askAll(session)
    if (agree(found)) break
    if (attempt < attemptsMax) await new Promise((resolve) => setTimeout(resolve, betweenAttemptsMs))
  }
  const nodes = found.map(({ id, url, verification }) => ({ id, url, ...verification }))
  const intact = nodes.every((node) => node.intact) && agree(found)
  await session.print({ intact, nodes }, () => describe(found))
  if (!intact) throw new CommandError(complaint(found))
}

async function askAll({ api, at, warn }: Session): Promise<Found[]> {
  const { members } = (await api.request({ method: 'GET', path: '/mesh' })) as { members: readonly Member[] }
  for (const { name, address, state } of members)
    if (state === 'suspect' || state === 'dead') warn(`the log of ${name || address} was not checked: it is ${state}`)
  const live = members.filter(({ state }) => state === 'alive')
  return Promise.all(
    live.map(async (member) => {
      const verification = await at(member.url).request({ method: 'GET', path: '/audit/verify' })
      return { ...member, verification: verification as Verification }
    }),
  )
}

function agree(found: readonly Found[]): boolean {
  return new Set(found.map(({ verification }) => verification.digest)).size <= 1
}

function describe(found: readonly Found[]): string {
  return formatTable([
    ['NODE', 'URL', 'ENTRIES', 'BROKEN', 'REFUSED', 'DIGEST', 'FROM', 'TO'],
    ...found.map(({ id, url, verification: { entries, broken, unreadable, refused, digest, from = '', to = '' } }) => [
      id,
      url,
      String(entries),
      String(broken.length + unreadable.length),
      String(refused.length),
      digest.slice(0, 16),
      from,
      to,
    ]),
  ])
}

export function missingBefore({ kind, key, version }: Readonly<Record<'kind' | 'key' | 'version', string>>): string {
  return `the entry before ${kind} ${key} ${version} is missing or changed`
}

function complaint(found: readonly Found[]): string {
  const lines = found.flatMap(({ url, verification: { broken, unreadable, refused } }) => [
    ...broken.map((entry) => `  ${url}: ${missingBefore(entry)}`),
    ...unreadable.map((key) => `  ${url}: ${key} is unreadable`),
    ...refused.map((key) => `  ${url}: ${key} was forged and rejected`),
  ])
  if (lines.length > 0) return ['The audit log was changed:', ...lines].join('\n')
  return 'The audit logs differ. A node is behind, or its newest entries were removed.'
}

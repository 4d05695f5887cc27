import type { Flag } from '../../api/types.ts'
import { KeyLink, Table } from '../../components/item-table.tsx'
import { useGrowing } from '../../components/use-growing.ts'
import { Variation } from '../../flags/variation.tsx'
import { flags } from '../../state/scope.ts'
import { texts } from '../../texts.ts'
import { flagPath } from '../paths.ts'
import { differenceOf, reasonOf, segmentsOf, type UserResult } from './results.ts'

const t = texts.user

/** The results for a user, now and at the place or time to compare with. */
export interface Found {
  readonly environment: string
  readonly now: ReadonlyMap<string, UserResult>
  readonly before: ReadonlyMap<string, UserResult>
  /** The heading of the other answers. */
  readonly beforeLabel: string
}

interface Row {
  readonly key: string
  readonly flag: Flag
  readonly now: UserResult
  readonly before: UserResult | undefined
  /** 0 for the same result, 1 for a new flag, and 2 for another result. */
  readonly difference: number
}

/** Lists the flags of a user, with those that differ first. */
export function UserFlags({ found }: { readonly found: Found }) {
  const rows = rowsOf(found)
  const { shown, end } = useGrowing(rows.length)
  const different = rows.filter(({ difference }) => difference > 0).length
  const segments = segmentsOf(found.now.values())
  return (
    <>
      <p class="filters" role="status">
        <b>{t.count(rows.length, found.environment)}</b>
        <span class={different > 0 ? 'badge warn' : 'badge'}>{t.changed(different, found.beforeLabel)}</span>
        {segments.length > 0 && <span class="quiet">{t.segments(segments)}</span>}
      </p>
      <div class="card tablecard">
        <Table
          look="userflags"
          items={rows.slice(0, shown)}
          columns={{
            [texts.flags.flag]: ({ key }) => <KeyLink name={key} to={flagPath(key)} />,
            [t.gets]: ({ flag, now }) => <Variation flag={flag} name={now.variation ?? texts.none} />,
            [t.why]: ({ flag, now }) => reasonOf(flag, found.environment, now),
            [found.beforeLabel]: ({ before, difference }) => (
              <span class={difference > 0 ? 'badge warn' : 'quiet'} title={before?.detail}>
                {before?.variation ?? (before?.code === 'FLAG_NOT_FOUND' ? t.isNew : texts.unknown)}
              </span>
            ),
          }}
          actions={({ key }) => (
            <a class="btn" href={flagPath(key, 'try')} aria-label={`${t.explain} ${key}`}>
              {t.explain}
            </a>
          )}
        />
      </div>
      <div ref={end} />
    </>
  )
}

function rowsOf({ now, before }: Found): readonly Row[] {
  const rows = [...now].flatMap(([key, result]) => {
    const flag = flags.value.get(key)
    const then = before.get(key)
    return flag ? [{ key, flag, now: result, before: then, difference: differenceOf(flag, result, then) }] : []
  })
  return rows.sort((a, b) => b.difference - a.difference || (a.key < b.key ? -1 : 1))
}

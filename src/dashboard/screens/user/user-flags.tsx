import { useState } from 'preact/hooks'
import { servesOnly } from '../../../authoring/edits/only-targeted.ts'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../api/types.ts'
import { TextField } from '../../components/fields.tsx'
import { Table } from '../../components/item-table.tsx'
import { useGrowing } from '../../components/use-growing.ts'
import { ScopedLink } from '../../flags/scoped-link.tsx'
import { Variation } from '../../flags/variation.tsx'
import { buildSearchText } from '../../frame/palette-hits.ts'
import { withScope } from '../../state/environment-names.ts'
import { chooseEnvironment, flags, namespace } from '../../state/scope.ts'
import { texts } from '../../texts.ts'
import { flagPath } from '../paths.ts'
import { findMissingAttributes } from './missing-attributes.ts'
import { describeReason, listMatchedSegments, rankDifference, type UserResult } from './results.ts'

const t = texts.user

/** The results for a user, now and at the place or time to compare with. */
export interface Found {
  readonly environment: string
  /** The names of the attributes that were entered. */
  readonly given: readonly string[]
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
  /** Unless this is empty, the result is only a guess. */
  readonly missing: readonly string[]
}

interface UserFlagsProps {
  readonly found: Found
  /** Receives further attributes as `name=value`. */
  readonly onAdd: (lines: readonly string[]) => void
}

/** Lists the flags of a user, with those that differ first. */
export function UserFlags({ found, onAdd }: UserFlagsProps) {
  const [filter, setFilter] = useState('')
  const rows = buildRows(found).filter(({ flag }) =>
    `${flag.key} ${buildSearchText(flag)}`.toLowerCase().includes(filter.trim().toLowerCase()),
  )
  const select = () => chooseEnvironment(found.environment)
  const { shown, end } = useGrowing(rows.length)
  const different = rows.filter(({ difference }) => difference > 0).length
  const segments = listMatchedSegments(found.now.values())
  return (
    <>
      <MissingAttributes rows={rows} onAdd={onAdd} />
      <div class="filters">
        <input
          id="filter"
          class="input"
          type="search"
          aria-label={t.filter}
          placeholder={t.filter}
          value={filter}
          onInput={(event) => setFilter(event.currentTarget.value)}
        />
        <p class="usercount" role="status">
          <b>{t.count(rows.length, found.environment)}</b>
          <span class={different > 0 ? 'badge warn' : 'badge'}>{t.changed(different, found.beforeLabel)}</span>
          {segments.length > 0 && <span class="quiet">{t.segments(segments)}</span>}
        </p>
      </div>
      <div class="card tablecard">
        <Table
          look="userflags"
          items={rows.slice(0, shown)}
          columns={{
            [texts.flags.flag]: ({ key }) => (
              <ScopedLink
                namespace={namespace.value}
                environment={found.environment}
                name={key}
                path={flagPath(key)}
                isBrief
              />
            ),
            [t.gets]: ({ flag, now, missing }) =>
              missing.length > 0 ? (
                <span class="warn-t">{t.dependsOn(missing)}</span>
              ) : (
                <>
                  <Variation flag={flag} name={now.variation ?? texts.none} /> <Value {...now} />
                </>
              ),
            [t.why]: ({ flag, now, missing }) =>
              missing.length > 0 ? (
                <span class="quiet">{t.without(missing, now.variation ?? texts.none)}</span>
              ) : now.reason !== 'DISABLED' && isUniform(flag, found.environment, now) ? (
                t.reasons.STATIC
              ) : (
                describeReason(flag, found.environment, now)
              ),
            [found.beforeLabel]: ({ missing, before, difference }) =>
              missing.length > 0 && difference === 0 ? (
                <span class="quiet">{texts.unknown}</span>
              ) : (
                <span class={difference > 0 ? 'badge warn' : 'quiet'} title={before?.detail}>
                  {before?.variation ?? (before?.code === 'FLAG_NOT_FOUND' ? t.isNew : texts.unknown)}
                </span>
              ),
          }}
          actions={({ key }) => (
            <a
              class="btn"
              href={withScope(flagPath(key, 'try'), namespace.value, found.environment)}
              onClick={select}
              aria-label={`${t.explain} ${key}`}
            >
              {t.explain}
            </a>
          )}
        />
      </div>
      <div ref={end} />
    </>
  )
}

const valueCharactersMax = 60

/** Shows a variation's value, unless its name says it all. */
function Value({ variation, value }: UserResult) {
  const obviousName = typeof value === 'boolean' ? (value ? 'on' : 'off') : value
  if (value === undefined || variation === obviousName) return null
  const json = JSON.stringify(value)
  return (
    <code class="quiet" dir="auto" title={json}>
      {json.length > valueCharactersMax ? `${json.slice(0, valueCharactersMax)}…` : json}
    </code>
  )
}

/** Asks for the attributes that the listed answers depend on, starting with the one that most of them need. */
function MissingAttributes({ rows, onAdd }: { readonly rows: readonly Row[] } & Pick<UserFlagsProps, 'onAdd'>) {
  const open = rows.filter(({ missing }) => missing.length > 0)
  if (open.length === 0) return null
  const uses = Map.groupBy(
    open.flatMap(({ missing }) => missing),
    (name) => name,
  )
  const names = [...uses].sort(([, a], [, b]) => b.length - a.length).map(([name]) => name)
  return (
    <form
      class="card body form userform"
      onSubmit={(event) => {
        event.preventDefault()
        const values = new FormData(event.currentTarget).getAll('attribute')
        onAdd(names.flatMap((name, index) => (values[index] ? `${name}=${values[index]}` : [])))
      }}
    >
      <p>{t.missing(open.length)}</p>
      <div class="fields">
        {names.map((name) => (
          <TextField key={name} label={name} name="attribute" />
        ))}
        <button type="submit" class="btn">
          {t.update}
        </button>
      </div>
    </form>
  )
}

/** True if every rule and target serves the same variation, so that no attribute can change the result. */
function isUniform(flag: Flag, environment: string, { variation = '' }: UserResult): boolean {
  const { targeting } = getEffectiveSettings(flag, environment)
  const targeted = Object.values(targeting.overrides ?? {}).flatMap(Object.values)
  return (
    !targeting.prerequisites?.length &&
    targeted.every((one) => one === variation) &&
    servesOnly(variation, targeting, clusterNow())
  )
}

function buildRows({ now, before, given, environment }: Found): readonly Row[] {
  const rows = [...now].flatMap(([key, result]) => {
    const flag = flags.value.get(key)
    const then = before.get(key)
    const missing = flag && isUniform(flag, environment, result) ? [] : findMissingAttributes(key, now, given)
    return flag
      ? [{ key, flag, missing, now: result, before: then, difference: rankDifference(flag, result, then) }]
      : []
  })
  return rows.sort((a, b) => b.difference - a.difference || (a.key < b.key ? -1 : 1))
}

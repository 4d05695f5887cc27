import { abbreviateList } from '../../base/text/list-text.ts'
import type { TimeText } from '../description/definition-text.ts'
import { formatName } from '../description/format-value.ts'
import { capitalize, joinWithAnd, pluralize } from '../description/words.ts'
import type { AudienceChange, Exception, Impact, ImpactChange, ImpactNote, ImpactPlace } from './impact.ts'

/** An impact in words, for the dashboard, the CLI, chat messages and agents. */
export interface ImpactText {
  readonly sections: readonly ImpactSection[]
  /** What to know beyond the sections, such as `Nobody is affected, now or later.` Can be empty. */
  readonly summary: string
}

export interface ImpactSection {
  /** `checkout in production and staging` */
  readonly title: string
  readonly lines: readonly { readonly effect: AudienceChange['effect'] | 'note'; readonly text: string }[]
}

const namesMax = 5
const exceptionsMax = 4

/** Puts an impact into words. Flags and environments with the same changes share a section. */
export function describeImpact(impact: Impact, time: TimeText, sectionsMax = 30): ImpactText {
  const { complete, changes, notes = [], unlistedFlags, uncheckedFlags } = impact
  const entries = [...changes, ...notes.filter(({ code }) => code !== 'OFF')]
  const sections = groupPlaces(entries, (own) => describeEntries(own, time))
  const off = groupPlaces(
    notes.filter(({ code }) => code === 'OFF'),
    () => [],
  ).map(
    ({ flags, environments }) =>
      `${listNames(flags)} ${flags.length > 1 ? 'are' : 'is'} off in ${listNames(environments)}`,
  )
  const hidden = new Set(sections.slice(sectionsMax).flatMap(({ flags }) => flags)).size + (unlistedFlags ?? 0)
  const reason = off.length > 0 ? `: ${abbreviateList(off, namesMax)}` : ''
  const sentences = [
    complete && entries.length === 0
      ? `Nobody is affected, now or later${reason}.`
      : reason && `Some of this has no effect yet${reason}.`,
    hidden > 0 && `Not shown: more changes to ${unlistedFlags ? 'about ' : ''}${pluralize(hidden, 'flag')}.`,
    uncheckedFlags &&
      `The change is too large to check completely. Users of ${pluralize(uncheckedFlags, 'flag')} may be affected in other ways.`,
    !complete && entries.length === 0 && !uncheckedFlags && 'Could not work out who is affected.',
  ]
  return {
    sections: sections
      .slice(0, sectionsMax)
      .map(({ flags, environments, lines }) => ({ title: `${listNames(flags)} in ${listNames(environments)}`, lines })),
    summary: sentences.filter(Boolean).join(' '),
  }
}

/** Returns the lines of the text, with each section's sentences indented below its title. */
export function listImpactLines({ sections, summary }: ImpactText): readonly string[] {
  return [
    ...sections.flatMap(({ title, lines }) => [title, ...lines.map(({ text }) => `  ${text}`)]),
    ...(summary ? [summary] : []),
  ]
}

export function describeShare(share: number): string {
  return `${Number((share * 100).toFixed(share < 0.001 || share > 0.999 ? 4 : 2))}%`
}

export function describeVariation(variation: string | null): string {
  return variation === null ? "the application's default" : formatName(variation)
}

function groupPlaces<Entry extends ImpactPlace>(
  entries: readonly Entry[],
  describe: (entries: readonly Entry[]) => ImpactSection['lines'],
) {
  const places = group(entries, ({ namespace, key, environment }) => [namespace, key, environment]).map((own) => {
    const [{ namespace, key, environment }] = own
    return {
      flag: formatName(namespace === 'default' ? key : `${namespace}/${key}`),
      environment,
      lines: describe(own),
    }
  })
  const flags = group(places, ({ flag, lines }) => [flag, lines]).map((own) => ({
    ...own[0],
    environments: own.map(({ environment }) => environment),
  }))
  return group(flags, ({ environments, lines }) => [environments, lines]).map((own) => ({
    ...own[0],
    flags: own.map(({ flag }) => flag),
  }))
}

type Group<Item> = readonly [Item, ...Item[]]

function group<Item>(items: readonly Item[], identify: (item: Item) => unknown): readonly Group<Item>[] {
  return [...Map.groupBy(items, (item) => JSON.stringify(identify(item))).values()] as [Item, ...Item[]][]
}

function listNames(names: readonly string[]): string {
  return names.length > namesMax ? abbreviateList(names, namesMax - 1) : joinWithAnd(names)
}

function describeEntries(entries: readonly (ImpactChange | ImpactNote)[], time: TimeText): ImpactSection['lines'] {
  const changes = entries.filter((entry) => 'audience' in entry)
  const lines = group(changes, ({ at }) => at).flatMap((step) => {
    const audiences = group(step, ({ audience, except, until, result }) => [audience, except, until, result])
    const hasOwnLine = ({ audience }: Exception) => step.some((other) => other.audience === audience)
    const isRest = ([{ audience, except = [] }]: Group<ImpactChange>) =>
      audience === 'everyone else' && except.some(hasOwnLine)
    return [...audiences.filter((own) => !isRest(own)), ...audiences.filter(isRest)].map((own) => {
      const [first] = own
      const { effect, at, until } = first
      const hasNextStep = changes.some((other) => other.at === until && other.audience === first.audience)
      const period = [at && `from ${time(at)}`, until && !hasNextStep && `until ${time(until)}`]
        .filter(Boolean)
        .join(' ')
      // "Everyone else" only makes sense below the lines for the others.
      const audience = isRest(own) ? first.audience : first.audience.replace(/^everyone else$/, 'everyone')
      const except = first.except?.filter((one) => !isRest(own) || !hasOwnLine(one))
      // Each step is compared with the flag as it is today, so its share includes the earlier steps.
      const isTotal =
        at &&
        first.share < 1 &&
        changes.some((other) => other.until === at && other.audience === first.audience && other.to === first.to)
      const moves = describeRemoval(audience, own) ?? `${isTotal ? 'a total of ' : ''}${describeMoves(audience, own)}`
      const sentence = moves + describeExceptions({ ...first, except }, hasOwnLine)
      return { effect, text: capitalize(`${period && `${period}, `}${sentence}.`) }
    })
  })
  return [
    ...lines,
    ...entries.flatMap((entry) => ('message' in entry ? { effect: 'note' as const, text: entry.message } : [])),
  ]
}

/** Returns undefined unless a split audience loses the flag altogether. */
function describeRemoval(audience: string, changes: Group<AudienceChange>): string | undefined {
  if (changes.length < 2 || changes[0].result !== describeVariation(null) || changes[0].approximate) return undefined
  const former = changes.map(({ share, from }) => `${describeShare(share)} ${describeVariation(from)}`)
  return `${audience} get${pickEnding(audience)} ${describeVariation(null)} instead of ${joinWithAnd(former)}`
}

/** Returns the ending of the verb that follows an audience. */
function pickEnding(audience: string): string {
  return /^(everyone|user )/.test(audience) ? 's' : ''
}

/** `25% of users in segment beta gain the feature (making it 50% on)` */
function describeMoves(audience: string, changes: Group<AudienceChange>): string {
  const [first] = changes
  if (first.share === 1) return `${audience} ${describeMove(first, pickEnding(audience))}`
  const users = { everyone: 'users', 'everyone else': 'other users' }[audience] ?? audience
  const moves = changes.map((change) => {
    const share = change.approximate
      ? `about ${Math.max(1, Math.round(change.share * 100))}%`
      : describeShare(change.share)
    return `${share}${change === first ? ` of ${users}` : ''} ${describeMove(change, '')}`
  })
  const isResultObvious =
    first.approximate ||
    first.result === `${describeShare(first.share)} ${describeVariation(first.to)}` ||
    changes.every(({ from, to }) => from === to || from === null || to === null)
  const result = first.result?.includes('%') ? first.result : `${first.result} for all of them`
  return `${joinWithAnd(moves)}${isResultObvious ? '' : ` (making it ${result})`}`
}

/** `ending` is `s` after a singular subject. */
function describeMove({ effect, from, to, value, canceled }: AudienceChange, ending: string): string {
  const details = value === undefined ? '' : ` (${value})`
  if (effect !== 'change' && canceled)
    return effect === 'loss'
      ? `stay${ending} without the feature instead of gaining it`
      : `keep${ending} the feature instead of losing it`
  if (effect !== 'change' && to !== null) return `${effect === 'loss' ? 'lose' : 'gain'}${ending} the feature${details}`
  if (from === to) return `get${ending} a new value for ${describeVariation(to)}${details}`
  const former = from === null ? '' : ` instead of ${canceled ? 'the scheduled ' : ''}${describeVariation(from)}`
  return `get${ending} ${describeVariation(to)}${former}${details}`
}

function describeExceptions(
  { audience, except = [], to, effect, share }: AudienceChange,
  hasOwnLine: (exception: Exception) => boolean,
): string {
  if (except.length === 0) return ''
  const hasIt = (keeps: string | undefined) => keeps === describeVariation(to)
  if (effect === 'gain' && share === 1 && audience !== 'everyone else' && except.every(({ keeps }) => hasIt(keeps)))
    return ', unless they already have it'
  const names = except.map((one) => {
    if (one.keeps) return `${one.audience} (${hasIt(one.keeps) ? 'already' : 'still'} ${one.keeps})`
    return hasOwnLine(one) ? `${one.audience} (listed separately)` : one.audience
  })
  const rest = names.splice(exceptionsMax)
  return `, except ${joinWithAnd(rest.length > 0 ? [...names, pluralize(rest.length, 'other group')] : names)}`
}

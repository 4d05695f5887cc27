import type { InputIssue } from '../../base/errors.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import { splitEnvironmentPath, splitResourcePath } from './part-labels.ts'
import { capitalize, isSentence } from './words.ts'

/** The names of the parts of a flag or segment, by their paths with positions from 1. The first match counts. */
const nouns: readonly (readonly [path: RegExp, noun: string])[] = [
  [/^(?:enabled|key)$/, 'the flag'],
  [/^switchSchedule\b.*/, 'the on/off schedule'],
  [/^rules\[(\d+)\]\.serve\.rollout\.(coverage|schedule)\b.*/, 'the $2 of rule $1'],
  [/^rules\[(\d+)\].*/, 'rule $1'],
  [/^prerequisites\[(\d+)\].*/, 'prerequisite $1'],
  [/^fallthrough\.rollout\.guards\[(\d+)\].*/, 'guard $1'],
  [/^fallthrough\.rollout\.(coverage|schedule|curve|bandit)\b.*/, 'the $1 of the rollout'],
  [/^fallthrough\.rollout\.bucketBy$/, 'the attribute of the split'],
  [/^fallthrough\.rollout\b.*/, 'the rollout'],
  [/^fallthrough\b.*/, 'the default rule'],
  [/^overrides\b.*/, 'an individual target'],
  [/^variations(?:\.|\[")(.*?)(?:"\])?$/, 'the variation $1'],
  [/^variations$/, 'the variations'],
  [/^environments(?:\.|\[")(.*?)(?:"\])?$/, 'the environment $1'],
  [/^experiment\b.*/, 'the experiment'],
  [/^(included|excluded)\b.*/, 'the list of $1 users'],
  [/^if\b.*/, 'the condition'],
]

/** Messages that name an internal value, and their replacements. */
const replacements: readonly (readonly [message: RegExp, words: string])[] = [
  [/^is false, so/, 'is off, so'],
  [/^must be true to turn the flag on there, .*/, 'stays off, because new flags start off there'],
  [/^(.*): add a fallthrough$/, 'is missing, so $1: add a fallthrough'],
  [/in a rule or the fallthrough/, 'in a rule or the default rule'],
  [/add an offVariation$/, 'add an off variation'],
  [/(\d) %/g, '$1%'],
]

/** Most messages of a node continue their path, such as `has no effect`. These have a subject of their own. */
const ownSubject = /^(?:["\d]|(?:the|there|users|nothing) )/

/** Further places that a text names, of those with the same warning. */
const placesNamed = 2

/** Returns one line per distinct message, with the places where it applies. */
export function formatWarnings(warnings: readonly InputIssue[]): readonly string[] {
  return [...Map.groupBy(warnings, ({ message }) => message)].map(([message, found]) => {
    const [path = '', ...others] = new Set(found.map(({ path }) => path))
    const places = isSentence(message) ? [] : others.map(locateWarning)
    const also = places.length > 0 ? ` The same applies to ${abbreviateList(places, placesNamed)}.` : ''
    return formatWarning({ path, message }) + also
  })
}

/** Returns a warning as a sentence for people: `Rule 2 in qa has no effect: rule 1 matches all users of this rule.` */
export function formatWarning({ path, message }: InputIssue): string {
  if (isSentence(message)) return message
  const numbered = message.replaceAll(
    /\b(?:environments(?:\.[\w$-]{1,200}|\["[^"]{1,200}"\])\.)?rules\[(\d{1,5})\]/g,
    (_, index) => `rule ${Number(index) + 1}`,
  )
  const said = replacements.reduce((text, [found, words]) => text.replace(found, words), numbered)
  const place = locateWarning(path)
  const sentence = place === '' ? said : `${place}${ownSubject.test(said) ? ':' : ''} ${said}`
  const text = capitalize(sentence)
  return /[.?]$/.test(text) ? text : `${text}.`
}

/** Names the part at a path: `rule 2 of the flag pay in qa` for `flags.pay.environments.qa.rules[1].if`. */
export function locateWarning(path: string): string {
  const { resource, rest: inResource } = splitResourcePath(path)
  const { environment, rest } = splitEnvironmentPath(inResource)
  const fromOne = rest.replaceAll(/\[(\d{1,9})\]/g, (_, index) => `[${Number(index) + 1}]`)
  const found = nouns.find(([pattern]) => pattern.test(fromOne))
  const noun = found ? fromOne.replace(...found) : rest && `the property ${rest}`
  const named = resource && noun === 'the flag' ? resource : [noun, resource].filter(Boolean).join(' of ')
  return environment === undefined ? named : `${named} in ${environment}`
}

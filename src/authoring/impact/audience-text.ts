import type { Condition, Json } from '../../evaluation/model/model.ts'
import { toSharedKey } from '../../evaluation/model/override-keys.ts'
import { describeCondition, describeOperator, joinPieces } from '../description/describe-rule.ts'
import { formatName, formatValue } from '../description/format-value.ts'
import { shorten } from '../description/words.ts'
import { unfoldExpression } from './expressions.ts'
import { type Comparison, type PlainOperator, toPlainOperator } from './plain-operator.ts'

/** Words for a trait: a noun phrase such as `users ann and bob`, or a qualifier such as `in segment beta`. */
export type Phrase = { readonly users: string } | { readonly qualifier: string; readonly isAlternative?: boolean }

/** Longer lists end with the number of other names. */
export const namesMax = 5
const nameCharactersMax = 80

/** Names the users who have all of these traits. */
export function describeAudience(phrases: readonly Phrase[]): string {
  const [users = 'users', ...others] = phrases.flatMap((phrase) => ('users' in phrase ? phrase.users : []))
  const qualifiers = [...phrases.filter((phrase) => 'qualifier' in phrase), ...others.map((one) => ({ users: one }))]
  return `${users} ${join(qualifiers, 'and')}`.trimEnd()
}

export function phraseValues(attribute: string, values: readonly unknown[]): Phrase {
  return phraseCondition({ attribute, op: 'in', values: values as Json[] })
}

export function phraseCondition(given: Condition): Phrase {
  const condition = unfold(given)
  if ('attribute' in condition) return phraseComparison(condition, toPlainOperator(condition))
  if ('not' in condition) return phraseOpposite(unfold(condition.not))
  if ('segment' in condition) return { qualifier: `in segment ${formatName(toSharedKey(condition.segment))}` }
  if ('all' in condition || 'any' in condition) {
    const isAlternative = 'any' in condition
    const phrases = (isAlternative ? condition.any : condition.all).map(phraseCondition)
    if (phrases.length === 1) return phrases[0] as Phrase
    return { qualifier: join(phrases, isAlternative ? 'or' : 'and'), isAlternative }
  }
  if ('during' in condition)
    return { qualifier: joinPieces(describeCondition(condition, { time: String, overviewAtMs: 0 })) }
  return { qualifier: `where ${joinPieces(describeCondition(condition, { time: String }))}` }
}

function unfold(condition: Condition): Condition {
  return ('jsonLogic' in condition && unfoldExpression(condition.jsonLogic)) || condition
}

const opposites: readonly (readonly PlainOperator[])[] = [
  ['in', 'notIn'],
  ['eq', 'neq'],
  ['contains', 'notContains'],
  ['exists', 'notExists'],
  ['cidr', 'notCidr'],
]

function phraseOpposite(condition: Condition): Phrase {
  if ('attribute' in condition) {
    const operator = toPlainOperator(condition)
    const opposite = opposites.find((pair) => pair.includes(operator))?.find((other) => other !== operator)
    if (opposite) return phraseComparison(condition, opposite)
  }
  const text = join([phraseCondition(condition)], 'and')
  if ('during' in condition) return { qualifier: text.replace('during', 'at times other than') }
  return { qualifier: 'segment' in condition ? `not ${text}` : `who do not match (${text.replace(/^where /, '')})` }
}

function phraseComparison({ attribute, values = [], caseInsensitive }: Comparison, operator: PlainOperator): Phrase {
  const isUser = attribute === 'targetingKey'
  const words = describeOperator({ in: 'eq', notIn: 'neq' }[operator as string] ?? operator)
  if (isUser && words === 'is' && !caseInsensitive)
    return { users: `${values.length === 1 ? 'user' : 'users'} ${listNames(values, 'and')}` }
  const subject = isUser ? 'the user ID' : formatName(attribute)
  if (operator === 'modulo') return { qualifier: `where ${subject} modulo ${values[0]} is ${values[1]}` }
  const names = listNames(values, operator === 'between' || operator === 'arrayContainsAll' ? 'and' : 'or')
  return { qualifier: ['where', subject, words, names, caseInsensitive && '(ignoring case)'].filter(Boolean).join(' ') }
}

function listNames(values: readonly Json[], conjunction: string): string {
  const shown = values.length > namesMax ? values.slice(0, namesMax - 2) : values
  const names = shown.map((value) =>
    shorten(typeof value === 'string' ? formatName(value) : formatValue(value), nameCharactersMax),
  )
  const last = shown === values ? names.pop() : `${(values.length - shown.length).toLocaleString('en')} more`
  return names.length === 0 ? (last ?? '') : `${names.join(', ')} ${conjunction} ${last}`
}

/** Says `where` once for a run of comparisons. */
function join(phrases: readonly Phrase[], conjunction: 'and' | 'or'): string {
  const texts = phrases.map((phrase) => {
    if ('users' in phrase) return `among ${phrase.users}`
    return phrase.isAlternative && phrases.length > 1 ? `(${phrase.qualifier})` : phrase.qualifier
  })
  if (conjunction === 'or') return texts.join(', or ')
  return texts
    .map((text, index) => (texts[index - 1]?.startsWith('where ') ? text.replace(/^where /, '') : text))
    .join(' and ')
}

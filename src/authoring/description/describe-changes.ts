import type {
  Condition,
  Experiment,
  Overrides,
  Prerequisite,
  Rule,
  Serve,
  SwitchStep,
} from '../../evaluation/model/model.ts'
import { describeSegmentKey, parseOverrideKey } from '../../evaluation/model/override-keys.ts'
import { collectFlagReferences } from '../../evaluation/model/references.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { diffParts, parsePartPath, splitIntoParts } from '../edits/parts.ts'
import { listChangedFields } from './changed-fields.ts'
import { experimentLines, serveLines, type TimeText } from './definition-text.ts'
import { describeCondition, describeRule, joinPieces } from './describe-rule.ts'
import { formatName, formatValue } from './format-value.ts'

/** A changed setting. Its lines contain everything that differs, so that people can approve what they read. */
export interface ChangedSetting {
  /** `rules`, or `environments.production.rules`. */
  readonly path: string
  /** Undefined for settings that the environments share or inherit. */
  readonly environment: string | undefined
  /** `rules` */
  readonly name: string
  readonly removed: readonly string[]
  readonly added: readonly string[]
}

const storedTime: TimeText = (at) => at

/**
 * Describes the difference between two versions of a flag or segment, where null means that it does not exist.
 * Different changes never get the same description. An environment's unset settings are compared by their inherited
 * values.
 */
export function describeChanges(
  before: object | null,
  after: object | null,
  time: TimeText = storedTime,
): readonly ChangedSetting[] {
  const left = splitIntoParts(before)
  const right = splitIntoParts(after)
  return diffParts(before, after).map(({ path, ...own }) => {
    const { environment, name } = parsePartPath(path)
    // Null is a setting that an environment did not have, although it could inherit one now.
    const inherits = (value: unknown, top: unknown) =>
      environment !== undefined && value === undefined && top !== undefined
    const inheritsBefore = inherits(own.before, left.get(name))
    const inheritsAfter = inherits(own.after, right.get(name))
    const values = {
      before: inheritsBefore ? left.get(name) : (own.before ?? undefined),
      after: inheritsAfter ? right.get(name) : own.after,
    }
    const { removed, added } = diffLines(name, values.before, values.after, time)
    const marked = (lines: readonly string[], isInherited: boolean) =>
      isInherited ? lines.map((line) => `${line} (inherited)`) : lines
    return { path, environment, name, removed: marked(removed, inheritsBefore), added: marked(added, inheritsAfter) }
  })
}

/** Joins the lines of a changed setting: `enabled: false -> true`. */
export function formatChange({ path, removed, added }: ChangedSetting): string {
  return `${path}: ${removed.join('; ') || 'nothing'} -> ${added.join('; ') || 'nothing'}`
}

interface Lines {
  readonly removed: readonly string[]
  readonly added: readonly string[]
}

/** Returns the lines that differ, or all of them if only their order does. */
function diffLines(name: string, before: unknown, after: unknown, time: TimeText): Lines {
  let lines: Lines
  try {
    lines = name === 'rules' ? changedRules(before, after, time) : changedLines(name, before, after, time)
    if (name === 'rules' && sameJson(lines.removed, lines.added)) lines = describeRepointing(before, after) ?? lines
  } catch {
    // Drafts on the page can have any structure.
    lines = { removed: [], added: [] }
  }
  if (lines.removed.length + lines.added.length > 0) return lines
  if (sameJson(before, after)) {
    // The environment starts or ends to have a value of its own, which equals the inherited one.
    const all = changedLines(name, before, undefined, time).removed
    if (all.length > 0) return { removed: all, added: all }
  }
  const json = (value: unknown) => (value === undefined ? [] : [formatValue(value)])
  return { removed: json(before), added: json(after) }
}

/** A rule reads the same whether it uses a shared segment or its override, so this spells out the difference. */
function describeRepointing(before: unknown, after: unknown): Lines | undefined {
  const listKeys = (rules: unknown) =>
    new Set(collectFlagReferences({ rules: rules as readonly Rule[] }).segments.keys())
  const describeOnly = (own: unknown, other: unknown) =>
    [...listKeys(own)]
      .filter((key) => !listKeys(other).has(key))
      .map((key) =>
        parseOverrideKey(key) ? `override of segment ${describeSegmentKey(key)}` : `shared segment ${key}`,
      )
  const [removed, added] = [describeOnly(before, after), describeOnly(after, before)]
  return added.length > 0 ? { removed, added } : undefined
}

function changedLines(name: string, before: unknown, after: unknown, time: TimeText): Lines {
  const texts = (value: unknown, former: unknown) =>
    value === undefined ? [] : describeSetting(name, value, former, time)
  const left = texts(before, after)
  const right = texts(after, before)
  const wasThere = new Set(left)
  const isThere = new Set(right)
  return { removed: left.filter((line) => !isThere.has(line)), added: right.filter((line) => !wasThere.has(line)) }
}

/** Shows only the changed fields of a JSON value that both versions have. */
function describeVariations(variations: object, others: object = {}): readonly string[] {
  const otherValues = new Map(Object.entries(others))
  return Object.entries(variations).flatMap(([name, value]) =>
    listChangedFields(value, otherValues.get(name), formatName(name)).flatMap(({ path, before }) =>
      before === undefined ? [] : `${path}: ${formatValue(before)}`,
    ),
  )
}

function describeSetting(name: string, value: unknown, former: unknown, time: TimeText): readonly string[] {
  switch (name) {
    case 'switchSchedule':
      return (value as readonly SwitchStep[]).map(({ at, enabled }) => `${time(at)}: ${enabled ? 'on' : 'off'}`)
    case 'rules':
      return (value as readonly Rule[]).map(
        (rule, index) => `${index + 1}. ${joinPieces(describeRule(rule, { time }))}`,
      )
    case 'if':
      return [joinPieces(describeCondition(value as Condition, { time }, former))]
    case 'fallthrough':
      return serveLines(value as Serve, time)
    case 'overrides':
      return Object.entries(value as Overrides).flatMap(([attribute, variations]) =>
        Object.entries(variations).map(
          ([one, variation]) => `${formatName(attribute)} ${formatValue(one)}: ${formatName(variation)}`,
        ),
      )
    case 'variations':
      return describeVariations(value as object, former as object | undefined)
    case 'metadata':
      return Object.entries(value as object).map(([one, content]) => `${formatName(one)}: ${formatValue(content)}`)
    case 'experiment':
      return experimentLines(value as Experiment)
    case 'prerequisites':
      return (value as readonly Prerequisite[]).map(
        ({ flag, variations, enabled }) =>
          `${formatValue(flag)} serves ${variations.map(formatName).join(' or ')}${enabled ? ' and is on' : ''}`,
      )
    case 'offVariation':
      return [formatName(value as string)]
    default:
      return Array.isArray(value) && value.length > 0 ? value.map(formatValue) : [formatValue(value)]
  }
}

/** Returns the changed rules with their positions, because the first matching rule decides. */
function changedRules(before: unknown, after: unknown, time: TimeText): Lines {
  const left = (before ?? []) as readonly Rule[]
  const right = (after ?? []) as readonly Rule[]
  const kept = keptItems(left, right)
  const gone = [...left.entries()].filter(([index]) => !kept.before.has(index))
  const come = [...right.entries()].filter(([index]) => !kept.after.has(index))
  // A rule replaces the one with the same id, or the one at its place if neither has an id.
  const text =
    (others: typeof gone) =>
    ([index, rule]: readonly [number, Rule], order: number) => {
      const found = rule.id === undefined ? others[order] : others.find(([, other]) => other.id === rule.id)
      const former = found?.[1].id === rule.id ? found?.[1] : undefined
      return `${index + 1}. ${joinPieces(describeRule(rule, { time }, former))}`
    }
  return { removed: gone.map(text(come)), added: come.map(text(gone)) }
}

/** Returns the positions of items that both lists have in the same order. */
function keptItems(left: readonly unknown[], right: readonly unknown[]) {
  const before = new Set<number>()
  const after = new Set<number>()
  let next = 0
  for (const [index, item] of left.entries()) {
    const found = right.findIndex((other, at) => at >= next && sameJson(item, other))
    if (found < 0) continue
    before.add(index)
    after.add(found)
    next = found + 1
  }
  return { before, after }
}

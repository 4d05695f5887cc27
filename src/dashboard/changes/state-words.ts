import { settingsIn } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { onOf, rolledOut, type Served, servedIn } from '../../evaluation/model/served.ts'
import { percent, weekdayTime } from '../components/format.ts'
import { texts } from '../texts.ts'
import { stepsMs, unsharedWords } from './served-words.ts'

const t = texts.state

/** Describes who gets what in an environment: `40% get on, 60% on Thu 09:00`. */
export function stateWords(flag: FlagDefinition, environment: string, nowMs: number): string {
  const served = servedIn(flag, environment, nowMs)
  const nextMs = Math.min(...stepsMs(flag, environment).filter((atMs) => atMs > nowMs))
  const next = Number.isFinite(nextMs) && shortWords(flag, environment, servedIn(flag, environment, nextMs))
  const { rules = [], overrides = {} } = settingsIn(flag, environment).targeting
  const hasRules = served.enabled && rules.length + Object.keys(overrides).length > 0
  return [
    served.enabled ? t.get(shortWords(flag, environment, served), hasRules) : texts.off,
    next && t.from(next, weekdayTime(new Date(nextMs).toISOString())),
  ]
    .filter(Boolean)
    .join(', ')
}

/** `40% on`, `on` or `off` */
function shortWords(flag: FlagDefinition, environment: string, served: Served): string {
  if (!served.enabled) return texts.off
  const share = rolledOut(flag, served)
  const weights = served.weights.filter(({ weight }) => weight > 0)
  if (weights.length === 1) return weights[0]?.variation ?? ''
  if (share !== undefined) return `${percent(share)} ${onOf(flag)}`
  if (weights.length === 0) return unsharedWords(flag, environment)
  return weights.map(({ variation, weight }) => `${percent(weight)} ${variation}`).join(', ')
}

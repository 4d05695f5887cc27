import { useLayoutEffect, useState } from 'preact/hooks'
import { clusterNow } from '../../../../base/cluster-clock.ts'
import { getEffectiveSettings } from '../../../../evaluation/model/effective-settings.ts'
import { findOnVariation, findRolloutShare, resolveDefaultResult } from '../../../../evaluation/model/served.ts'
import { createPercentageServe } from '../../../../evaluation/model/values/percentage.ts'
import type { Flag, Serve } from '../../../api/types.ts'
import { Button } from '../../../components/button.tsx'
import { now, percent } from '../../../components/format.ts'
import { PercentField } from '../../../components/percent-field.tsx'
import { Variation } from '../../../flags/variation.tsx'
import { setPart } from '../../../state/drafts.ts'
import { environment, hasPermission } from '../../../state/scope.ts'
import { texts } from '../../../texts.ts'
import { WhoMoves } from './who-moves.tsx'

const t = texts.rollout
const columns = 50
const people = 100

interface SliderProps {
  readonly flag: Flag
  readonly stored: Flag
}

/** Shows the slider if the default rule has a percentage. Otherwise, a button opens it. */
export function RolloutSlider({ flag, stored }: SliderProps) {
  const [isOpened, setOpened] = useState(false)
  useLayoutEffect(() => {
    if (isOpened) document.querySelector<HTMLElement>('.slider input')?.focus()
  }, [isOpened])
  const isSplit = [flag, stored].some(
    (one) => resolveDefaultResult(one, environment.value, now.value).weights.length > 1,
  )
  if (isSplit || isOpened) return <Slider flag={flag} stored={stored} />
  if (!hasPermission('write')) return null
  return (
    <div class="offers">
      <Button look="ghost open-slider" icon="rollouts" onClick={() => setOpened(true)}>
        {texts.rollouts.addPercentage}
      </Button>
    </div>
  )
}

/** A slider for the default rollout, and 100 circles that each represent 1% of the users. */
function Slider({ flag, stored }: SliderProps) {
  const name = environment.value
  const before = resolveDefaultResult(stored, name, clusterNow())
  const after = resolveDefaultResult(flag, name, clusterNow())
  const share = findRolloutShare(flag, after) ?? 0
  const isOff = !before.enabled && !after.enabled
  // A flag that the draft turns on or off has no users before or after.
  const was = before.enabled || isOff ? (findRolloutShare(stored, before) ?? 0) : 0
  const is = after.enabled || isOff ? share : 0
  const low = Math.min(was, is)
  const high = Math.max(was, is)
  const main = findOnVariation(flag)
  const set = (next: number) =>
    setPart('fallthrough', withShare(flag, next, findCoverage(stored) ?? findCoverage(flag)))
  return (
    <div class={isOff ? 'body rollout idle' : 'body rollout'}>
      <p>
        {isOff && <span class="quiet">{was === is ? t.afterOn : t.noneAffected}</span>}
        {was !== is && !isOff && (
          <span class={is < was ? 'warn-t' : ''}>
            <b>{percent(high - low)}</b> {is > was ? t.moveTo : t.moveFrom} <Variation flag={flag} name={main} />
          </span>
        )}
      </p>
      <People low={low} high={high} />
      <div class="slider">
        <input
          type="range"
          min="0"
          max="100"
          step="1"
          aria-label={t.label(main)}
          disabled={!hasPermission('write')}
          value={share / 100}
          onInput={(event) => set(event.currentTarget.valueAsNumber * 100)}
        />
        <svg viewBox="0 0 100 6" preserveAspectRatio="none" class="track" aria-hidden="true">
          <rect width="100" height="6" class="rest" />
          <rect width={low / 100} height="6" class="stay" />
          <rect x={low / 100} width={(high - low) / 100} height="6" class={is < was ? 'back' : 'go'} />
        </svg>
      </div>
      <div class="ends">
        <span>0%</span>
        <label>
          {t.exact} <PercentField value={share} disabled={!hasPermission('write')} onChange={set} /> %
        </label>
        <span>100%</span>
      </div>
      <WhoMoves flag={flag} />
    </div>
  )
}

/** Filled circles keep their variation, hatched ones change, and empty ones are not included. */
function People({ low, high }: { readonly low: number; readonly high: number }) {
  const pickStyle = (index: number) =>
    index < Math.round(low / 100) ? 'stay' : index < Math.round(high / 100) ? 'go' : 'rest'
  return (
    <svg viewBox={`0 0 ${columns * 10} 24`} class="people" aria-hidden="true">
      {Array.from({ length: people }, (_, index) => (
        <circle cx={Math.floor(index / 2) * 10 + 5} cy={(index % 2) * 12 + 6} r="3.8" class={pickStyle(index)} />
      ))}
    </svg>
  )
}

/**
 * Returns the fallthrough with another percentage. Keeps the order and the hash of the variations, so that included
 * users stay included. Removes the schedule, because the user sets the percentage. `stored` is the coverage before the
 * draft: a larger one, and a larger weight within it, both keep the included users.
 */
function withShare(flag: Flag, share: number, stored: number | undefined): Serve | undefined {
  const { targeting } = getEffectiveSettings(flag, environment.value)
  const main = findOnVariation(flag)
  const held = targeting.fallthrough
  if (held && 'rollout' in held && held.rollout.weights.length === 2) {
    const { schedule: _s, curve: _c, waitingSteps: _w, release: _r, ...rollout } = held.rollout
    const coverage = stored === undefined ? undefined : Math.max(stored, share)
    const inside = coverage ? Math.round((share * 10_000) / coverage) : share
    const weights = rollout.weights.map(({ variation }) => ({
      variation,
      weight: variation === main ? inside : 10_000 - inside,
    }))
    return { rollout: { ...rollout, weights, ...(coverage !== undefined && { coverage }) } }
  }
  const serve = createPercentageServe(share / 100, Object.keys(flag.variations), targeting, main)
  return typeof serve === 'string' ? held : serve
}

function findCoverage(flag: Flag): number | undefined {
  const { fallthrough } = getEffectiveSettings(flag, environment.value).targeting
  return fallthrough && 'rollout' in fallthrough ? fallthrough.rollout.coverage : undefined
}

import { useState } from 'preact/hooks'
import { describeRule, describeServe } from '../../../../authoring/description/describe-rule.ts'
import { fallthroughLabel } from '../../../../authoring/description/part-labels.ts'
import { findWeeklyHours, isHoursRule } from '../../../../authoring/edits/weekly-hours.ts'
import { releaseState } from '../../../../authoring/releases/states.ts'
import { getEffectiveSettings } from '../../../../evaluation/model/effective-settings.ts'
import { findNewRuleIndex } from '../../../../evaluation/model/existing-users.ts'
import {
  findDefaultRollout,
  findOffVariation,
  findOnVariation,
  findRolloutShare,
  resolveDefaultResult,
} from '../../../../evaluation/model/served.ts'
import { sameJson } from '../../../../evaluation/model/values/same-json.ts'
import type { Flag, Rule } from '../../../api/types.ts'
import { overviewAt } from '../../../changes/lines.ts'
import { Button } from '../../../components/button.tsx'
import { now } from '../../../components/format.ts'
import { Card } from '../../../components/layout.tsx'
import { Sentence } from '../../../flags/sentence.tsx'
import { Panels } from '../../../frame/panels.tsx'
import { setPart, shown } from '../../../state/drafts.ts'
import { environment, hasPermission } from '../../../state/scope.ts'
import { texts } from '../../../texts.ts'
import { RecentChanges } from '../history.tsx'
import { ScheduleCard } from '../schedule/schedule-card.tsx'
import { ScheduleDialog } from '../schedule/schedule-dialog.tsx'
import { WeeklyHours } from '../schedule/weekly-hours.tsx'
import { AboutCard } from './about-card.tsx'
import { blankCondition, isBlankCondition } from './condition-editor.tsx'
import { ExistingUsers } from './existing-users.tsx'
import { GetStarted } from './get-started.tsx'
import { IndividualTargets } from './individual-targets.tsx'
import { Line } from './line.tsx'
import { MoreSettings } from './more-settings.tsx'
import { Prerequisites } from './prerequisites.tsx'
import { RolloutSlider } from './rollout-slider.tsx'
import { RuleEditor } from './rule-editor.tsx'
import { ServeEditor } from './serve-editor.tsx'
import { setTargeting } from './set-targeting.ts'
import { useBlankRows } from './use-blank-rows.ts'
import { VariationsCard } from './variations-card.tsx'

const t = texts.targeting

/** Shows who gets which variation as sentences, which open an editor. */
export function Targeting({ flag: stored }: { readonly flag: Flag }) {
  const flag = shown.value ?? stored
  const [isPlanning, setPlanning] = useState(false)
  return (
    <div class="two">
      <div class="stack">
        <GetStarted flag={flag} onPlan={() => setPlanning(true)} />
        <Rules key={environment.value} flag={flag} stored={stored} onPlan={() => setPlanning(true)} />
        <ExistingUsers flag={flag} stored={stored} />
        {(!isReleasing(flag, stored) || getEffectiveSettings(flag, environment.value).switchSchedule.length > 0) && (
          <ScheduleCard flag={flag} />
        )}
        {isPlanning && <ScheduleDialog flag={flag} onClose={() => setPlanning(false)} />}
        <Panels place="targeting" flag={stored} />
        <VariationsCard flag={flag} />
      </div>
      <div class="stack">
        <AboutCard flag={flag} />
        <RecentChanges flag={stored} />
      </div>
    </div>
  )
}

interface RulesProps {
  readonly flag: Flag
  readonly stored: Flag
  /** Opens the schedule dialog. */
  readonly onPlan: () => void
}

function Rules({ flag, stored, onPlan }: RulesProps) {
  const { targeting } = getEffectiveSettings(flag, environment.value)
  const { rules: filled = [], fallthrough } = targeting
  const [rules, setRules] = useBlankRows(filled, isBlankRule, (next) => setTargeting(flag, 'rules', next))
  const [added, setAdded] = useState<string>()
  const add = () => {
    const place = findNewRuleIndex(filled)
    setAdded(`rules[${place}]`)
    setRules(filled.toSpliced(place, 0, newRule(flag)))
  }
  const blanks = rules.flatMap((rule, index) => (isBlankRule(rule) ? index : []))
  const hours = findWeeklyHours(rules)
  const set = (index: number, rule: Rule | undefined) =>
    setRules(rules.flatMap((one, i) => (i === index ? (rule ?? []) : one)))
  const move = (index: number, by: number) => {
    const next = [...rules]
    const [rule] = next.splice(index, 1)
    next.splice(index + by, 0, rule as Rule)
    setRules(next)
  }
  return (
    <Card
      heading={t.heading}
      head={
        <>
          <span class="quiet">
            {resolveDefaultResult(flag, environment.value, now.value).enabled ? t.order : t.whenOn}
          </span>
          <span class="grow" />
          {hasPermission('write') && (
            <Button look="ghost" icon="plus" onClick={add}>
              {t.addRule}
            </Button>
          )}
        </>
      }
    >
      <Prerequisites flag={flag} prerequisites={targeting.prerequisites ?? []} isNew={added === 'prerequisites'} />
      <IndividualTargets
        flag={flag}
        overrides={targeting.overrides ?? {}}
        isNew={added === 'overrides'}
        onEmpty={() => setAdded(undefined)}
      />
      {hours && <WeeklyHours hours={hours} rules={filled} isNew={added === 'hours'} />}
      {rules.map((rule, index) =>
        isHoursRule(rule) ? null : (
          <Line
            key={rule.id ?? index}
            path={isBlankRule(rule) ? 'blank' : `rules[${index - blanks.filter((blank) => blank < index).length}]`}
            number={index + (hours ? 0 : 1)}
            isNew={added === `rules[${index}]`}
            sentence={
              isBlankRule(rule) ? (
                <span class="quiet">{texts.sentence.blankRule}</span>
              ) : (
                <Sentence flag={flag} pieces={describeRule(rule, overviewAt(now.value))} />
              )
            }
            editor={
              <RuleEditor
                flag={flag}
                rule={rule}
                onChange={(next) => set(index, next)}
                onMove={{
                  up: index > 0 ? () => move(index, -1) : undefined,
                  down: index < rules.length - 1 ? () => move(index, 1) : undefined,
                }}
              />
            }
          />
        ),
      )}
      <Line
        path="fallthrough"
        isLast
        sentence={
          <span>
            <span class="kw">{fallthroughLabel(flag, environment.value)}: </span>
            <Sentence flag={flag} pieces={describeServe(fallthrough, overviewAt(now.value))} />
          </span>
        }
        editor={<ServeEditor flag={flag} serve={fallthrough} onChange={(serve) => setPart('fallthrough', serve)} />}
      />
      <Panels place="release" flag={stored} />
      {!isReleasing(flag, stored) &&
        findRolloutShare(flag, resolveDefaultResult(flag, environment.value, 0)) !== undefined && (
          <RolloutSlider flag={flag} stored={stored} />
        )}
      <MoreSettings flag={flag} stored={stored} onAdd={setAdded} onPlan={onPlan} />
    </Card>
  )
}

/** True if a release is running, and the draft leaves it alone. */
function isReleasing(draft: Flag, stored: Flag): boolean {
  const name = environment.value
  return (
    releaseState(stored, name, now.value) === 'running' &&
    sameJson(findDefaultRollout(draft, name), findDefaultRollout(stored, name))
  )
}

function newRule(flag: Flag): Rule {
  return { if: blankCondition, serve: { variation: findOnVariation(flag) || findOffVariation(flag) } }
}

function isBlankRule(rule: Rule): boolean {
  return isBlankCondition(rule.if)
}

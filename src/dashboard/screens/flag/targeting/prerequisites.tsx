import type { Flag, Prerequisite } from '../../../api/types.ts'
import { Button, RemoveButton } from '../../../components/button.tsx'
import { SelectField } from '../../../components/fields.tsx'
import { setPart } from '../../../state/drafts.ts'
import { flags } from '../../../state/scope.ts'
import { taskTexts } from '../../../texts/tasks.ts'
import { texts } from '../../../texts.ts'
import { flagPath } from '../../paths.ts'
import { Line } from './line.tsx'

const t = taskTexts.prerequisites

interface PrerequisitesProps {
  readonly flag: Flag
  readonly prerequisites: readonly Prerequisite[]
  readonly isNew: boolean
}

/** Other flags that must serve certain variations. Otherwise, this flag serves its off variation. */
export function Prerequisites({ flag, prerequisites, isNew }: PrerequisitesProps) {
  if (prerequisites.length === 0) return null
  return (
    <Line
      path="prerequisites"
      isNew={isNew}
      sentence={
        <span>
          {prerequisites.map(({ flag: key, variations }, index) => (
            <>
              <span class="kw">{index === 0 ? texts.targeting.onlyIf : texts.sentence.and} </span>
              <b class="mono">{key}</b> <span class="kw">{texts.sentence.gives} </span>
              {variations.join(` ${texts.sentence.or} `)}{' '}
            </>
          ))}
        </span>
      }
      editor={<Editor flag={flag} all={prerequisites} />}
    />
  )
}

function listVariations(key: string): readonly string[] {
  return Object.keys(flags.value.get(key)?.variations ?? {})
}

function start(key: string): Prerequisite {
  return { flag: key, variations: listVariations(key).slice(0, 1) }
}

function othersThan(flag: Flag): readonly string[] {
  return [...flags.value.keys()].filter((key) => key !== flag.key).sort()
}

/** Returns a prerequisite to start with: the first other flag. */
export function createInitialPrerequisite(flag: Flag): Prerequisite {
  return start(othersThan(flag)[0] ?? '')
}

function Editor({ flag, all }: { readonly flag: Flag; readonly all: readonly Prerequisite[] }) {
  const set = (next: readonly Prerequisite[]) => setPart('prerequisites', next)
  const others = othersThan(flag)
  const change = (index: number, next: Prerequisite) => set(all.map((one, i) => (i === index ? next : one)))
  return (
    <>
      {all.map(({ flag: key, variations }, index) => (
        <div class="fields">
          <SelectField
            label={t.flag}
            look="grow"
            value={key}
            options={[...new Set([key, ...others])]}
            onChoose={(text) => change(index, start(text))}
          />
          <fieldset class="field grow">
            <legend>{t.variation}</legend>
            {listVariations(key).map((name) => (
              <label class="check">
                <input
                  type="checkbox"
                  checked={variations.includes(name)}
                  onChange={() => change(index, { ...all[index], flag: key, variations: toggled(variations, name) })}
                />
                {name}
              </label>
            ))}
          </fieldset>
          <a class="link" href={flagPath(key)}>
            {texts.rollouts.toFlag}
          </a>
          <RemoveButton label={t.remove} onClick={() => set(all.filter((_, i) => i !== index))} />
        </div>
      ))}
      <div class="actions">
        <Button
          look="ghost"
          disabled={others.length === 0}
          onClick={() => set([...all, createInitialPrerequisite(flag)])}
        >
          {t.add}
        </Button>
      </div>
    </>
  )
}

/** Adds or removes a variation. The last one stays, because a prerequisite needs one. */
function toggled(variations: readonly string[], name: string): readonly string[] {
  if (!variations.includes(name)) return [...variations, name]
  return variations.length === 1 ? variations : variations.filter((one) => one !== name)
}

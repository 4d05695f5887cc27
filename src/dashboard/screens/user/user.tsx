import { useEffect, useState } from 'preact/hooks'
import { useLocation } from 'preact-iso/router'
import { clusterNow } from '../../../base/cluster-clock.ts'
import { SelectField, TextField } from '../../components/fields.tsx'
import { formatExactTime } from '../../components/format.ts'
import { Screen } from '../../components/layout.tsx'
import { Empty, ErrorMessage, Skeleton } from '../../components/states.tsx'
import { UserFields } from '../../flags/user-fields.tsx'
import { type AskedUser, parseAttributes, recallUser, rememberUser } from '../../state/asked-user.ts'
import { isLoaded } from '../../state/flags.ts'
import { environment, environments, flags, namespace } from '../../state/scope.ts'
import { texts } from '../../texts.ts'
import { userPath } from '../paths.ts'
import { evaluateForUser } from './results.ts'
import { type Found, UserFlags } from './user-flags.tsx'

const t = texts.user
const hourMs = 3_600_000

/** What to compare with: a number of hours ago, another time, or an environment after a `/`. */
type Versus = string

interface Question {
  readonly user: AskedUser
  readonly versus: Versus
  readonly time: string
}

/** Shows what a user gets from all flags, why, and what differs from an earlier time or another environment. */
export function UserScreen() {
  const { query, route } = useLocation()
  const key = query.user ?? ''
  const [question, setQuestion] = useState<Question>({ user: recallUser(key), versus: '24', time: '' })
  const [asked, setAsked] = useState<Question>()
  const { user, versus, time } = question
  const change = (next: Partial<Question>) => setQuestion({ ...question, ...next })
  // A link or the search names the user.
  useEffect(() => {
    if (key === (asked ?? question).user.key && (asked || key === '')) return
    const linked = { ...question, user: recallUser(key) }
    setQuestion(linked)
    setAsked(key === '' ? undefined : linked)
  }, [key])
  const { found, problem } = useResults(asked)
  function addAttributes(lines: readonly string[]): void {
    if (!asked) return
    const next = { ...asked, user: { ...asked.user, attributes: [asked.user.attributes, ...lines].join('\n').trim() } }
    setQuestion(next)
    setAsked(next)
  }
  function changeUser(next: AskedUser): void {
    // One customer's attributes would give a wrong answer for the next.
    const isLeftOver = next.key !== user.key && user.attributes === recallUser(user.key).attributes
    change({ user: isLeftOver ? recallUser(next.key) : next })
  }
  return (
    <Screen heading={texts.screens.user} head={<span class="quiet">{t.question}</span>}>
      <form
        class="card body fields userform"
        onSubmit={(event) => {
          event.preventDefault()
          setAsked({ ...question })
          route(userPath(user.key), true)
        }}
      >
        <UserFields user={user} rows={2} onChange={changeUser} />
        <SelectField
          label={t.compare}
          value={versus}
          options={{ ...t.hoursAgo, time: t.otherTime, ...otherEnvironments() }}
          onChoose={(next) => change({ versus: next })}
        />
        {versus === 'time' && (
          <TextField
            label={t.time}
            look="medium"
            type="datetime-local"
            required
            value={time}
            onText={(next) => change({ time: next })}
          />
        )}
        <button type="submit" class="btn primary" disabled={user.key.trim() === ''}>
          {t.go}
        </button>
      </form>
      {problem && <ErrorMessage problem={problem} />}
      {found ? <UserFlags found={found} onAdd={addAttributes} /> : asked && !problem && <Skeleton />}
      {!asked && <Empty icon="user" heading={t.emptyHeading} text={t.emptyText} />}
    </Screen>
  )
}

/** Returns the options for the environments that are not selected. */
function otherEnvironments(): Readonly<Record<string, string>> {
  const names = environments.value.filter((name) => name !== environment.value)
  return Object.fromEntries(names.map((name) => [`/${name}`, name]))
}

/** Returns the results for the last question in the selected environment. */
function useResults(asked: Question | undefined): { readonly found?: Found; readonly problem?: Error } {
  const [result, setResult] = useState<{ readonly found?: Found; readonly problem?: Error }>({})
  const name = environment.value
  const space = namespace.value
  const isReady = isLoaded.value
  useEffect(() => {
    if (!asked || !isReady) return
    let isWanted = true
    look(asked, space, name).then(
      (found) => isWanted && setResult({ found }),
      (problem: Error) => isWanted && setResult({ problem }),
    )
    return () => {
      isWanted = false
    }
  }, [asked, name, space, isReady])
  return asked ? result : {}
}

async function look(asked: Question, namespace: string, environment: string): Promise<Found> {
  const { user, versus, time } = asked
  const keys = [...flags.peek().keys()]
  const isPlace = versus.startsWith('/')
  const atMs = versus === 'time' ? Date.parse(time) : clusterNow() - Number(versus) * hourMs
  const other = isPlace ? { environment: versus.slice(1) } : { environment, at: new Date(atMs).toISOString() }
  const [now, before] = await Promise.all([
    evaluateForUser(user, keys, { namespace, environment }),
    evaluateForUser(user, keys, { namespace, ...other }),
  ])
  rememberUser(user)
  return {
    environment,
    given: Object.keys(parseAttributes(user)),
    now,
    before,
    beforeLabel: isPlace ? versus.slice(1) : formatExactTime(atMs),
  }
}

import { useState } from 'preact/hooks'
import { type Role, roles } from '../../../base/roles.ts'
import { parseList } from '../../../base/text/list-text.ts'
import { callApi } from '../../../dashboard/api/client.ts'
import { SelectField, TextField } from '../../../dashboard/components/fields.tsx'
import { FormDialog } from '../../../dashboard/components/form-dialog.tsx'
import { ItemTable } from '../../../dashboard/components/item-table.tsx'
import { ListScreen } from '../../../dashboard/components/list-screen.tsx'
import { ReasonDialog } from '../../../dashboard/components/reason-dialog.tsx'
import { ErrorMessage } from '../../../dashboard/components/states.tsx'
import { Ago } from '../../../dashboard/components/time.tsx'
import { formatRole, formatScope } from '../../../dashboard/screens/keys/keys.tsx'
import { showProblem, showToast } from '../../../dashboard/state/toast.ts'
import { useResponse } from '../../../dashboard/state/use-response.ts'
import { texts } from '../../../dashboard/texts.ts'
import type { ListedGrant as Grant, PeopleList } from '../grant-schemas.ts'
import { peopleTexts as t } from './texts.ts'

/** People rarely need `evaluate`, so the form offers it last. */
const offeredRoles: readonly Role[] = [...roles.filter((role) => role !== 'evaluate'), 'evaluate']

type Kind = keyof typeof t.kinds

/** Gives a role to a group, an email address or a domain, to CI jobs, or to everyone with another claim. */
function NewGrant({ onClose }: { readonly onClose: () => void }) {
  const [kind, setKind] = useState<Kind>('groups')
  const hasClaim = kind === 'job' || kind === 'other'
  async function make(text: (name: string) => string): Promise<void> {
    const names = (name: string) => (text(name) === '' ? undefined : parseList(text(name)))
    const body = {
      claim: hasClaim ? text('claim') : kind,
      value: text('value'),
      issuer: text('issuer') || undefined,
      role: text('role'),
      namespaces: names('namespaces'),
      environments: names('environments'),
    }
    await callApi('/grants', { method: 'POST', body, warnings: 'toast' })
    onClose()
  }
  return (
    <FormDialog heading={t.create} onSubmit={make} onClose={onClose}>
      <SelectField label={t.who} value={kind} options={t.kinds} onChoose={(text) => setKind(text as Kind)} />
      {kind === 'job' && <TextField name="issuer" label={t.issuer} required placeholder={jobIssuer} />}
      {hasClaim && <TextField name="claim" label={t.claim} required placeholder={kind === 'job' ? 'sub' : ''} />}
      <TextField name="value" label={hasClaim ? t.value : t.kinds[kind]} required placeholder={t.examples[kind]} />
      <SelectField label={texts.apiKeys.role} name="role">
        {offeredRoles.map((one) => (
          <option value={one}>{texts.apiKeys.roles[one]}</option>
        ))}
      </SelectField>
      <TextField name="namespaces" label={texts.apiKeys.onlyNamespaces} placeholder={texts.apiKeys.everything} />
      <TextField name="environments" label={texts.apiKeys.onlyEnvironments} placeholder={texts.apiKeys.everything} />
    </FormDialog>
  )
}

const jobIssuer = 'https://token.actions.githubusercontent.com'

/** Names the people or jobs with the access: `Group platform`. */
function describeGrantee({ claim, value, issuer }: Pick<Grant, 'claim' | 'value' | 'issuer'>): string {
  if (issuer !== undefined) return `${t.kinds.job} ${claim}=${value}`
  if (claim === 'groups') return t.group(value)
  return claim === 'email' ? t.email(value) : `${claim}=${value}`
}

/** Lists, creates and removes the rights of people who sign in, and of CI jobs. Lists the people, and ends sessions. */
export function PeopleScreen() {
  return (
    <ListScreen<Grant>
      heading={t.title}
      create={t.create}
      path="/grants"
      name="grants"
      empty={{ icon: 'people', heading: t.emptyHeading, text: t.emptyText }}
      Table={AccessAndPeople}
      New={NewGrant}
      removal={({ own, ...grant }) => ({
        heading: t.removeHeading(describeGrantee(grant)),
        text: own ? t.removeOwnText : t.removeText,
        action: own ? t.removeOwn : t.remove,
        done: t.removed,
      })}
    />
  )
}

interface GrantTableProps {
  readonly items: readonly Grant[]
  readonly onRemove: (grant: Grant) => void
}

function AccessAndPeople({ items, onRemove }: GrantTableProps) {
  return (
    <div class="stack">
      <ItemTable
        heading={t.access}
        items={items}
        columns={{
          [t.who]: (grant) => (
            <>
              {describeGrantee(grant)} {grant.issuer && <span class="quiet">{grant.issuer}</span>}
            </>
          ),
          [texts.apiKeys.role]: formatRole,
          [texts.apiKeys.sees]: formatScope,
          [texts.apiKeys.made]: ({ createdAt, createdBy }) => <Ago at={createdAt} by={createdBy} />,
        }}
        action={{ label: t.remove, name: describeGrantee, onClick: onRemove }}
      />
      <People grants={items} />
    </div>
  )
}

type Person = PeopleList['people'][number]

/** Lists who has signed in, and ends their sessions. */
function People({ grants }: { readonly grants: readonly Grant[] }) {
  const { body, problem, again } = useResponse<PeopleList>('/sessions', {}, grants)
  const [ending, setEnding] = useState<Person>()
  async function end({ id, name }: Person, reason: string): Promise<void> {
    try {
      await callApi(`/sessions/${encodeURIComponent(id)}`, { method: 'DELETE', query: { reason }, warnings: 'toast' })
      showToast({ text: t.ended(name) })
    } catch (error) {
      showProblem(error)
    }
    again()
  }
  const describeSource = ({ grant }: Person) => {
    const source = grants.find(({ id }) => id === grant)
    return source && t.through(describeGrantee(source))
  }
  return (
    <>
      {problem && <ErrorMessage problem={problem} />}
      {body && (
        <ItemTable
          heading={t.title}
          empty={t.noPeople}
          items={body.people}
          columns={{
            [texts.apiKeys.name]: ({ name }) => <bdi>{name}</bdi>,
            [texts.apiKeys.role]: ({ role }) => role ?? t.noAccess,
            [t.source]: describeSource,
            [t.lastSeen]: ({ lastUsedAt }) => <Ago at={lastUsedAt} />,
          }}
          action={{ label: t.end, name: ({ name }) => name, onClick: setEnding }}
        />
      )}
      {ending && (
        <ReasonDialog
          heading={t.endHeading(ending.name)}
          text={t.endText}
          action={t.end}
          isDestructive
          onClose={() => setEnding(undefined)}
          onGo={(reason) => void end(ending, reason)}
        />
      )}
    </>
  )
}

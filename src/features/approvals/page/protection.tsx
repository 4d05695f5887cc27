import { useEffect } from 'preact/hooks'
import { callApi, readWarnings } from '../../../dashboard/api/client.ts'
import { withWarnings } from '../../../dashboard/changes/describe-issue.ts'
import { SelectField } from '../../../dashboard/components/fields.tsx'
import { Card } from '../../../dashboard/components/layout.tsx'
import { EnvironmentBadge } from '../../../dashboard/components/reason-dialog.tsx'
import { ErrorMessage } from '../../../dashboard/components/states.tsx'
import { environments, hasPermission, namespace, namespaceOfSettings } from '../../../dashboard/state/scope.ts'
import { provider, readProvider } from '../../../dashboard/state/session.ts'
import { showProblem, showToast } from '../../../dashboard/state/toast.ts'
import { useResponse } from '../../../dashboard/state/use-response.ts'
import { taskTexts } from '../../../dashboard/texts/tasks.ts'
import type { ProtectionList } from '../schemas.ts'
import { protectionTexts as t } from './texts.ts'

const choices = [0, 1, 2, 3]

/** Sets how many people must approve a change of an environment. Hidden on nodes without sign-in. */
export function Protection() {
  const { body, problem, again } = useResponse<ProtectionList>('/protections', { namespace: namespace.value })
  useEffect(() => void readProvider(), [])
  const required = new Map(body?.protections.map(({ environment, approvals }) => [environment, approvals]))
  if (required.size === 0 && !provider.value?.issuer) return null
  async function set(environment: string, approvals: number): Promise<void> {
    const path = `/protections/${encodeURIComponent(environment)}`
    const query = { namespace: namespaceOfSettings.peek() }
    try {
      const options = approvals === 0 ? { method: 'DELETE', query } : { method: 'PUT', query, body: { approvals } }
      const response = await callApi(path, { ...options, warnings: 'caller' })
      showToast({
        text: withWarnings(
          t.saved(query.namespace ? environment : taskTexts.environment.inAllNamespaces(environment)),
          readWarnings(response),
        ),
      })
    } catch (error) {
      showProblem(error)
    }
    again()
  }
  return (
    <Card heading={t.heading} head={<span class="quiet">{t.text}</span>}>
      {problem && <ErrorMessage problem={problem} />}
      <div class="body fields">
        {environments.value.map((name) => {
          const count = required.get(name) ?? 0
          return (
            <SelectField
              key={name}
              label={<EnvironmentBadge name={name} />}
              aria-label={t.label(name)}
              disabled={!hasPermission('admin')}
              value={count}
              onChoose={(text) => void set(name, Number(text))}
            >
              {[...new Set([...choices, count])].map((one) => (
                <option value={one}>{one === 0 ? t.none : t.people(one)}</option>
              ))}
            </SelectField>
          )
        })}
      </div>
    </Card>
  )
}

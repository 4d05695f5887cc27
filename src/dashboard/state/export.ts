import { callApi, readWarnings } from '../api/client.ts'
import { withWarnings } from '../changes/describe-issue.ts'
import { taskTexts } from '../texts/tasks.ts'
import { namespace } from './scope.ts'
import { showProblem, showToast } from './toast.ts'

/** Downloads all flags and segments of the namespace as a file that the Import screen reads. */
export async function exportFlags(): Promise<void> {
  const name = namespace.peek()
  try {
    const response = await callApi('/export', { query: { namespace: name } })
    const text = JSON.stringify(response.body, null, 2)
    const link = document.createElement('a')
    link.href = URL.createObjectURL(new Blob([text], { type: 'application/json' }))
    link.download = `flags-${name.replaceAll(/[^\w.-]/g, '-')}.json`
    link.click()
    URL.revokeObjectURL(link.href)
    const warnings = readWarnings(response)
    if (warnings.length > 0) showToast({ text: withWarnings(taskTexts.exported(link.download), warnings) })
  } catch (error) {
    showProblem(error)
  }
}

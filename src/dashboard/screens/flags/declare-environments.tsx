import { useState } from 'preact/hooks'
import { callApi } from '../../api/client.ts'
import { Button } from '../../components/button.tsx'
import { TextField } from '../../components/fields.tsx'
import { FormDialog } from '../../components/form-dialog.tsx'
import { loadDeclared } from '../../state/declared.ts'
import { pickInitialEnvironment } from '../../state/environment-names.ts'
import { chooseEnvironment, declared, hasPermission, self } from '../../state/scope.ts'
import { showToast } from '../../state/toast.ts'
import { taskTexts } from '../../texts/tasks.ts'

const t = taskTexts.environment

/** Offers `init` to the administrator of a mesh without flags. */
export function DeclareEnvironments() {
  const [isOpen, setOpen] = useState(false)
  const [text, setText] = useState('staging, production')
  const hasFlags = self.value?.namespaces.some((name) => name !== 'default')
  if (!hasPermission('admin') || hasFlags || declared.value.length > 0) return null

  async function declare(): Promise<void> {
    const environments = text.split(/[\s,]+/).filter(Boolean)
    await callApi('/init', { method: 'POST', body: { environments }, warnings: 'toast' })
    await loadDeclared()
    chooseEnvironment(pickInitialEnvironment(environments, ''))
    showToast({ text: t.done(environments.join(', ')) })
  }

  return (
    <div class="note filters">
      {t.firstVisit}
      <Button onClick={() => setOpen(true)}>{t.declare}</Button>
      {isOpen && (
        <FormDialog heading={t.declare} action={t.declareNow} onSubmit={declare} onClose={() => setOpen(false)}>
          <TextField label={t.names} required value={text} onText={setText}>
            <small class="quiet">{t.declareHint}</small>
          </TextField>
        </FormDialog>
      )}
    </div>
  )
}

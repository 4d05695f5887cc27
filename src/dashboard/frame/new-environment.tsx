import { signal } from '@preact/signals'
import { useState } from 'preact/hooks'
import { createInitialSettings } from '../../authoring/edits/copy-settings.ts'
import { buildApiPath } from '../api/client.ts'
import { SelectField, TextField } from '../components/fields.tsx'
import { FormDialog } from '../components/form-dialog.tsx'
import { changeFlags } from '../state/bulk.ts'
import { loadDeclared } from '../state/declared.ts'
import { chooseEnvironment, environments, flags, namespaceOfSettings } from '../state/scope.ts'
import { showToast } from '../state/toast.ts'
import { write } from '../state/writes.ts'
import { taskTexts } from '../texts/tasks.ts'

const t = taskTexts.environment
/** The choice for an environment that inherits from `default`. No name contains a space. */
const inherited = 'inherit all'
export const isNamingEnvironment = signal(false)

/** Creates an environment, in which flags are off, inherit from `default`, or begin as in another environment. */
export function NewEnvironment() {
  return isNamingEnvironment.value ? <Naming /> : null
}

function Naming() {
  const [name, setName] = useState('')
  const [from, setFrom] = useState('')
  const close = () => {
    isNamingEnvironment.value = false
  }
  const wrong = validateName(name)
  async function create(): Promise<void> {
    await write('', buildApiPath('environments', name), {
      method: 'PUT',
      query: { namespace: namespaceOfSettings.peek(), inherit: from === inherited ? 'true' : undefined },
    })
    void loadDeclared()
    const all = [...flags.peek().values()]
    if (from === inherited) showToast({ text: t.doneInheriting(name) })
    else if (from === '' || all.length === 0) showToast({ text: t.done(name) })
    else {
      const patches = Object.fromEntries(all.map((flag) => [flag.key, createInitialSettings(flag, from)]))
      await changeFlags(patches, { environment: name, done: t.done(name) })
    }
    chooseEnvironment(name)
    close()
  }
  return (
    <FormDialog heading={t.create} action={t.createNow} isInvalid={wrong !== ''} onSubmit={create} onClose={close}>
      <TextField
        label={t.name}
        required
        value={name}
        aria-invalid={wrong !== ''}
        aria-describedby="environment-hint"
        onText={(text) => setName(text.trim())}
      >
        <small id="environment-hint" class={wrong ? 'bad-t' : 'quiet'}>
          {wrong || t.hint}
        </small>
      </TextField>
      <SelectField label={t.start} value={from} onChoose={setFrom}>
        <option value="">{t.allOff}</option>
        <option value={inherited}>{t.inheriting}</option>
        {environments.value.map((one) => (
          <option value={one}>{t.copyOf(one)}</option>
        ))}
      </SelectField>
    </FormDialog>
  )
}

function validateName(name: string): string {
  if (name === '') return ''
  if (!/^[\w.\-/:]+$/.test(name)) return t.wrong
  return environments.value.includes(name) ? t.taken(name) : ''
}

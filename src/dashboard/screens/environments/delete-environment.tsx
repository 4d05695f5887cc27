import { useState } from 'preact/hooks'
import { previewRemoval } from '../../../authoring/edits/removed-environment.ts'
import { buildApiPath } from '../../api/client.ts'
import { Button } from '../../components/button.tsx'
import { Menu } from '../../components/menu.tsx'
import { ReasonDialog } from '../../components/reason-dialog.tsx'
import { loadDeclared } from '../../state/declared.ts'
import { pickInitialEnvironment } from '../../state/environment-names.ts'
import { chooseEnvironment, declared, flags, namespaceOfSettings } from '../../state/scope.ts'
import { showProblem, showToast } from '../../state/toast.ts'
import { write } from '../../state/writes.ts'
import { taskTexts } from '../../texts/tasks.ts'

const t = taskTexts.environment

/** A menu to delete an environment with its settings. The dialog names the flags that this turns on or off. */
export function DeleteEnvironment({ names }: { readonly names: readonly string[] }) {
  const [name, setName] = useState('')
  const { switched, retargeted } = previewRemoval(flags.value.values(), name)
  async function remove(reason?: string): Promise<void> {
    await write('', buildApiPath('environments', name), {
      method: 'DELETE',
      query: { namespace: namespaceOfSettings.peek(), reason },
    })
    void loadDeclared()
    chooseEnvironment(
      pickInitialEnvironment(
        declared.peek().filter((one) => one !== name),
        '',
      ),
    )
    showToast({ text: t.deleted(name) })
  }
  return (
    <>
      <Menu>
        <div class="form">
          {names.map((one) => (
            <Button look="ghost" onClick={() => setName(one)}>
              {t.remove(one)}
            </Button>
          ))}
        </div>
      </Menu>
      {name !== '' && (
        <ReasonDialog
          heading={t.removeHeading(declared.value.length > 0 ? t.inAllNamespaces(name) : name)}
          text={t.removeText(switched, retargeted)}
          action={taskTexts.remove.action}
          isDestructive
          isProposed={false}
          onClose={() => setName('')}
          onGo={(reason) => void remove(reason).catch(showProblem)}
        />
      )}
    </>
  )
}

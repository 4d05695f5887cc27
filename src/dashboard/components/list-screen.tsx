import type { ComponentType, JSX } from 'preact'
import { useState } from 'preact/hooks'
import { callApi } from '../api/client.ts'
import { showProblem, showToast } from '../state/toast.ts'
import { useResponse } from '../state/use-response.ts'
import { Button } from './button.tsx'
import { Screen } from './layout.tsx'
import { ReasonDialog } from './reason-dialog.tsx'
import { Empty, ErrorMessage, Skeleton } from './states.tsx'

interface ListScreenProps<Item> {
  readonly heading: string
  readonly create: string
  /** The route of the list, which returns it as the property `name`. */
  readonly path: string
  readonly name: string
  readonly empty: Parameters<typeof Empty>[0]
  readonly Table: ComponentType<{ readonly items: readonly Item[]; readonly onRemove: (item: Item) => void }>
  readonly New: ComponentType<{ readonly onClose: () => void }>
  /** The texts for the removal of an item. */
  readonly removal: (item: Item) => {
    readonly heading: string
    readonly text: string
    readonly action: string
    readonly done: string
    /** True if the route takes no reason. */
    readonly hasNoReason?: boolean
  }
}

/** A screen that lists, creates and removes items. */
export function ListScreen<Item extends { readonly id: string }>(props: ListScreenProps<Item>): JSX.Element {
  const { heading, create, path, name, empty, Table, New, removal } = props
  const [isCreating, setCreating] = useState(false)
  const [removing, setRemoving] = useState<Item>()
  const { body, problem, again } = useResponse<Readonly<Record<string, readonly Item[]>>>(path)
  const items = body?.[name]
  async function remove(item: Item, reason: string): Promise<void> {
    const { done, hasNoReason } = removal(item)
    try {
      const query = hasNoReason ? {} : { reason }
      await callApi(`${path}/${encodeURIComponent(item.id)}`, { method: 'DELETE', query, warnings: 'toast' })
      showToast({ text: done })
    } catch (error) {
      showProblem(error)
    }
    again()
  }
  return (
    <Screen
      heading={heading}
      head={
        <>
          <span class="grow" />
          <Button look="primary" icon="plus" aria-keyshortcuts="c" onClick={() => setCreating(true)}>
            {create}
          </Button>
        </>
      }
    >
      {problem && <ErrorMessage problem={problem} />}
      {!body && !problem && <Skeleton />}
      {items?.length === 0 && <Empty {...empty} />}
      {items && items.length > 0 && <Table items={items} onRemove={setRemoving} />}
      {isCreating && (
        <New
          onClose={() => {
            setCreating(false)
            again()
          }}
        />
      )}
      {removing && (
        <ReasonDialog
          {...removal(removing)}
          isDestructive
          onClose={() => setRemoving(undefined)}
          onGo={(reason) => void remove(removing, reason)}
        />
      )}
    </Screen>
  )
}

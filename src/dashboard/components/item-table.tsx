import type { ComponentChildren, JSX } from 'preact'
import { texts } from '../texts.ts'
import { Button } from './button.tsx'

/** Links to a flag, segment or proposal by its key. */
export function KeyLink({ name, to }: { readonly name: string; readonly to: string }) {
  return (
    <a class="key" dir="auto" href={to}>
      {name}
    </a>
  )
}

interface TableProps<Item> {
  readonly items: readonly Item[]
  /** The cells by the label of their column. The first one names the item. */
  readonly columns: Readonly<Record<string, (item: Item) => ComponentChildren>>
  /** The buttons at the end of each row. */
  readonly actions?: (item: Item) => ComponentChildren
  /** A CSS class with the widths of the columns. */
  readonly look?: string
}

/** A table with buttons in each row. Phones show each row as a card. */
export function Table<Item extends { readonly id?: string; readonly key?: string }>(
  props: TableProps<Item>,
): JSX.Element {
  const { items, columns, actions, look = '' } = props
  const cells = Object.entries(columns)
  return (
    <table class={`stacked ${look}`}>
      <thead>
        <tr>
          {cells.map(([label]) => (
            <th>{label}</th>
          ))}
          {actions && (
            <th class="num">
              <span class="sr">{texts.actions}</span>
            </th>
          )}
        </tr>
      </thead>
      <tbody>
        {items.map((item) => (
          <tr key={item.id ?? item.key}>
            {cells.map(([label, cell], index) => (
              <td class={index === 0 ? 'title' : 'muted'} data-label={index === 0 ? undefined : label}>
                {cell(item)}
              </td>
            ))}
            {actions && <td class="num action">{actions(item)}</td>}
          </tr>
        ))}
      </tbody>
    </table>
  )
}

interface ItemTableProps<Item> extends Pick<TableProps<Item>, 'items' | 'columns'> {
  readonly heading?: string
  /** The text below the heading if there are no items. */
  readonly empty?: string
  /** The button at the end of each row. `name` completes its label for screen readers. */
  readonly action: {
    readonly label: string
    readonly name: (item: Item) => string
    readonly onClick: (item: Item) => void
  }
}

/** A card that lists keys or people, each with a button to remove it. */
export function ItemTable<Item extends { readonly id: string }>(props: ItemTableProps<Item>): JSX.Element {
  const { heading, empty, items, columns, action } = props
  return (
    <div class="card tablecard">
      {heading && (
        <header>
          <h2>{heading}</h2>
        </header>
      )}
      {items.length === 0 ? (
        <p class="body quiet">{empty}</p>
      ) : (
        <Table
          look="named"
          items={items}
          columns={columns}
          actions={(item) => (
            <Button
              look="danger"
              aria-label={`${action.label} ${action.name(item)}`}
              onClick={() => action.onClick(item)}
            >
              {action.label}
            </Button>
          )}
        />
      )}
    </div>
  )
}

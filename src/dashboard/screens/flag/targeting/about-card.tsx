import { useId, useState } from 'preact/hooks'
import { formatList, parseList } from '../../../../base/text/list-text.ts'
import type { Flag } from '../../../api/types.ts'
import { Button } from '../../../components/button.tsx'
import { Facts } from '../../../components/facts.tsx'
import { SelectField } from '../../../components/fields.tsx'
import { Card } from '../../../components/layout.tsx'
import { ListField } from '../../../components/list-field.tsx'
import { Suggestions } from '../../../components/suggestions.tsx'
import { TextInput } from '../../../components/text-input.tsx'
import { setMetadata } from '../../../state/drafts.ts'
import { listFilterOptions } from '../../../state/flag-filter.ts'
import { hasPermission } from '../../../state/scope.ts'
import { texts } from '../../../texts.ts'
import { Lifecycle } from '../../flags/lifecycle.tsx'

const t = texts.about
const lifecycles = ['temporary', 'permanent'] as const

/** Shows and edits the metadata of a flag, which is the same in all environments and does not affect evaluations. */
export function AboutCard({ flag }: { readonly flag: Flag }) {
  const [isEditing, setEditing] = useState(false)
  return (
    <Card
      heading={t.heading}
      head={
        hasPermission('write') &&
        !isEditing && (
          <>
            <span class="grow" />
            <Button look="ghost" aria-label={`${texts.edit}: ${t.heading}`} onClick={() => setEditing(true)}>
              {texts.edit}
            </Button>
          </>
        )
      }
    >
      {isEditing ? (
        <AboutForm flag={flag} />
      ) : (
        <div class="body">
          <Facts
            of={{
              [t.owner]: flag.owner ?? texts.none,
              [t.tagsShort]: flag.tags?.join(', ') ?? texts.none,
              [t.lifecycle]:
                flag.lifecycle || flag.expectedUntil ? <Lifecycle flag={flag} stale={undefined} /> : texts.none,
              [t.availableTo]: isForPages(flag) ? t.everywhere : t.servers,
            }}
          />
        </div>
      )}
    </Card>
  )
}

function isForPages({ availableTo }: Flag): boolean {
  return availableTo?.includes('page') ?? true
}

function AboutForm({ flag }: { readonly flag: Flag }) {
  const { description = '', owner = '', tags = [], lifecycle = '', expectedUntil = '' } = flag
  const setTags = (items: readonly string[]) => setMetadata('tags', items.length === 0 ? undefined : items)
  const otherTags = listFilterOptions((one) => one.tags ?? []).filter((tag) => !tags.includes(tag))
  return (
    <div class="body form">
      <Words
        label={t.description}
        value={description}
        onChange={(text) => setMetadata('description', text || undefined)}
      />
      <Words
        label={t.owner}
        value={owner}
        suggestions={listFilterOptions((one) => [one.owner])}
        onChange={(text) => setMetadata('owner', text || undefined)}
      />
      <div class="fields">
        <ListField label={t.tags} items={tags} parse={parseList} format={formatList} onChange={setTags} />
        {otherTags.length > 0 && (
          <select
            class="input"
            aria-label={t.addTag}
            value=""
            onChange={({ currentTarget }) => {
              setTags([...tags, currentTarget.value])
              currentTarget.value = ''
            }}
          >
            <option value="">{t.addTag}</option>
            {otherTags.map((tag) => (
              <option value={tag}>{tag}</option>
            ))}
          </select>
        )}
      </div>
      <div class="fields">
        <SelectField
          label={t.lifecycle}
          value={lifecycle}
          onChoose={(text) => setMetadata('lifecycle', text || undefined)}
        >
          <option value="">{texts.none}</option>
          {lifecycles.map((one) => (
            <option value={one}>{texts.lifecycle[one]}</option>
          ))}
        </SelectField>
        <label class="field">
          <span>{t.until}</span>
          <TextInput
            type="date"
            value={expectedUntil.slice(0, 10)}
            onChange={(date) => setMetadata('expectedUntil', date === '' ? undefined : `${date}T00:00:00Z`)}
          />
        </label>
        <SelectField
          look="medium"
          label={t.availableTo}
          value={isForPages(flag) ? 'page' : 'server'}
          options={{ page: t.everywhere, server: t.servers }}
          onChoose={(value) => setMetadata('availableTo', value === 'page' ? undefined : ['server'])}
        />
      </div>
    </div>
  )
}

interface WordsProps {
  readonly label: string
  readonly value: string
  readonly suggestions?: readonly string[]
  readonly onChange: (text: string) => void
}

function Words({ label, value, suggestions = [], onChange }: WordsProps) {
  const id = useId()
  return (
    <label class="field">
      <span>{label}</span>
      <TextInput dir="auto" list={id} value={value} onChange={(text) => onChange(text.trim())} />
      <Suggestions id={id} values={suggestions} />
    </label>
  )
}

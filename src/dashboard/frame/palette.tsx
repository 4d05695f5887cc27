import { signal } from '@preact/signals'
import { useState } from 'preact/hooks'
import { useLocation } from 'preact-iso/router'
import type { SearchResult } from '../../schemas/overview.ts'
import { Dialog } from '../components/dialog.tsx'
import type { IconName } from '../components/icon.tsx'
import { Icon } from '../components/icon.tsx'
import { ErrorMessage, NotLoaded } from '../components/states.tsx'
import { toggle } from '../flags/switch.tsx'
import { paths } from '../screens/paths.ts'
import { chooseNamespace } from '../state/connection.ts'
import { environment } from '../state/scope.ts'
import { useResponse, useSegments } from '../state/use-response.ts'
import { texts } from '../texts.ts'
import { features } from './lazy-screen.tsx'
import { distantHits, type Hit, searchFlags, searchSegments, userHits } from './palette-hits.ts'

export const isSearching = signal(false)
const t = texts.palette

/** The search dialog (Ctrl-K) for flags, segments and screens. The arrow keys select a result, and Enter opens it. */
export function Palette() {
  return isSearching.value ? <Search /> : null
}

function Search() {
  const { route } = useLocation()
  const [text, setText] = useState('')
  const [chosen, setChosen] = useState(0)
  const { body: segments = [], problem } = useSegments()
  const wanted = text.trim().toLowerCase()
  const found = useResponse<SearchResult>('/search', { text: wanted.slice(0, 200) })
  const groups = [
    { label: t.flags, hits: searchFlags(wanted) },
    { label: texts.screens.segments, hits: searchSegments(wanted, segments) },
    { label: t.go, hits: screenHits(wanted) },
    { label: t.elsewhere, hits: wanted === '' ? [] : distantHits(found.body?.flags ?? []) },
    { label: texts.screens.user, hits: userHits(text) },
  ]
  const hits = groups.flatMap((group) => group.hits)
  const close = () => {
    isSearching.value = false
  }
  const open = ({ path, namespace }: Hit) => {
    close()
    if (namespace !== undefined) void chooseNamespace(namespace)
    route(path)
  }
  function onKey(event: KeyboardEvent): void {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key]
    const hit = hits[chosen]
    if (step) setChosen((chosen + step + hits.length) % Math.max(1, hits.length))
    else if (event.key !== 'Enter' || !hit) return
    else if (!event.ctrlKey && !event.metaKey) open(hit)
    else if (hit.flag) {
      close()
      toggle(hit.flag, environment.peek())
    }
    event.preventDefault()
  }
  return (
    <Dialog heading={t.label} isPalette onClose={close}>
      <div class="q">
        <Icon name="search" />
        <input
          role="combobox"
          aria-label={t.label}
          aria-expanded="true"
          aria-controls="hits"
          aria-activedescendant={hits.length > 0 ? `hit-${chosen}` : undefined}
          placeholder={t.placeholder}
          value={text}
          onKeyDown={onKey}
          onInput={(event) => {
            setText(event.currentTarget.value)
            setChosen(0)
          }}
        />
      </div>
      <div id="hits" role="listbox" aria-label={t.label}>
        {groups.map((group) => (
          <Group {...group} all={hits} chosen={chosen} text={text} onOpen={open} onPoint={setChosen} />
        ))}
      </div>
      {found.problem && <ErrorMessage problem={found.problem} />}
      <NotLoaded what="segments" problem={problem} />
      <footer>
        <span>↑↓ {t.choose}</span>
        <span>Enter {t.open}</span>
        <span>Ctrl Enter {t.flip}</span>
        <span class="grow" />
        <span>Esc {t.close}</span>
      </footer>
    </Dialog>
  )
}

interface GroupProps {
  readonly label: string
  readonly hits: readonly Hit[]
  /** The results of all groups. The selected index refers to this list. */
  readonly all: readonly Hit[]
  readonly chosen: number
  readonly text: string
  readonly onOpen: (hit: Hit) => void
  readonly onPoint: (index: number) => void
}

function Group({ label, hits, all, chosen, text, onOpen, onPoint }: GroupProps) {
  if (hits.length === 0) return null
  const first = all.indexOf(hits[0] as Hit)
  return (
    <fieldset aria-label={label}>
      <span class="group">{label}</span>
      {hits.map((hit, index) => (
        // The search field handles the keys, and keeps the focus.
        <button
          type="button"
          role="option"
          tabIndex={-1}
          id={`hit-${first + index}`}
          aria-selected={first + index === chosen}
          onClick={() => onOpen(hit)}
          onMouseMove={() => onPoint(first + index)}
        >
          <Icon name={hit.icon} />
          <Marked label={hit.label} text={text} />
          <small>{hit.note}</small>
        </button>
      ))}
    </fieldset>
  )
}

/** Shows the label with the search text in bold. */
function Marked({ label, text }: { readonly label: string; readonly text: string }) {
  const at = label.toLowerCase().indexOf(text.trim().toLowerCase())
  const end = at + text.trim().length
  if (at < 0 || end === at) return <span class="hit">{label}</span>
  return (
    <span class="hit">
      {label.slice(0, at)}
      <b>{label.slice(at, end)}</b>
      {label.slice(end)}
    </span>
  )
}

function screenHits(wanted: string): readonly Hit[] {
  const names = Object.keys(paths) as (keyof typeof paths)[]
  const pickIcon = (name: keyof typeof paths): IconName => (name === 'flags' ? 'flag' : name === 'keys' ? 'key' : name)
  const ofCore = names.map((name) => ({ icon: pickIcon(name), label: texts.screens[name], path: paths[name] }))
  return [...ofCore, ...features.screens].filter(({ label }) => label.toLowerCase().includes(wanted))
}

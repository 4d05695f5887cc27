import { signal } from '@preact/signals'
import { awaitsApproval, Problem } from '../api/client.ts'
import { issueWords } from '../changes/issue-words.ts'
import { taskTexts } from '../texts/tasks.ts'
import type { Travel } from './travel.ts'

/** A short message at the bottom of the page. Only one is visible. */
export interface Toast {
  readonly text: string
  /** The propagation of the write, if there was one. */
  readonly travel?: Travel
  readonly undo?: () => void
  /** Stores the reason of a change that was made without one. */
  readonly explain?: (reason: string) => void
  readonly isBad?: boolean
  /** The path of a screen with details, and its label. */
  readonly link?: readonly [path: string, label: string]
}

export const toast = signal<Toast | undefined>(undefined)

const shownMs = 10_000
let timer: ReturnType<typeof setTimeout> | undefined
/** The last message that arrived while the user typed a reason into the current one. */
let later: Toast | undefined

export function show(next: Toast): void {
  const isTyping = document.activeElement?.matches('.toasts input') ?? false
  later = isTyping ? next : undefined
  if (isTyping) return
  toast.value = next
  keep()
  timer = setTimeout(hide, shownMs)
}

const issuesMax = 3

/** Shows why a change failed: the first issues that the node found, or else its message. */
export function showProblem(error: unknown): void {
  if (error instanceof Problem && error.code === awaitsApproval) return
  const issues = error instanceof Problem ? error.faults.slice(0, issuesMax).map(issueWords) : []
  const text = issues.length > 0 ? `${taskTexts.faults.notChanged} ${issues.join('; ')}` : (error as Error).message
  show({ text, isBad: true })
}

/** Keeps the message open while the user reads it. */
export function keep(): void {
  clearTimeout(timer)
}

export function letGo(): void {
  keep()
  timer = setTimeout(hide, shownMs / 2)
}

export function hide(): void {
  toast.value = undefined
  // After the page has removed the field.
  if (later) setTimeout(show, 0, later)
}

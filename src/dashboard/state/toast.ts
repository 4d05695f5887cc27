import { signal } from '@preact/signals'
import { awaitsApproval, Problem } from '../api/client.ts'
import { describeIssue } from '../changes/describe-issue.ts'
import { taskTexts } from '../texts/tasks.ts'
import type { Propagation } from './propagation.ts'

/** A short message at the bottom of the page. Only one is visible. */
export interface Toast {
  readonly text: string
  /** The propagation of the write, if there was one. */
  readonly travel?: Propagation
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

export function showToast(next: Toast): void {
  const isTyping = document.activeElement?.matches('.toasts input') ?? false
  later = isTyping ? next : undefined
  if (isTyping) return
  toast.value = next
  holdToast()
  timer = setTimeout(hideToast, shownMs)
}

const issuesMax = 3

/** Shows why a change failed: the first issues that the node found, or else its message. */
export function showProblem(error: unknown): void {
  if (error instanceof Problem && error.code === awaitsApproval) return
  const issues = error instanceof Problem ? error.faults.slice(0, issuesMax).map(describeIssue) : []
  const text = issues.length > 0 ? `${taskTexts.faults.notChanged} ${issues.join('; ')}` : (error as Error).message
  showToast({ text, isBad: true })
}

/** Keeps the message open while the user reads it. */
export function holdToast(): void {
  clearTimeout(timer)
}

export function releaseToast(): void {
  holdToast()
  timer = setTimeout(hideToast, shownMs / 2)
}

export function hideToast(): void {
  toast.value = undefined
  // After the page has removed the field.
  if (later) setTimeout(showToast, 0, later)
}

import { useState } from 'preact/hooks'
import { texts } from '../texts.ts'

/**
 * Copies text to the clipboard. Pages that are loaded without HTTPS lack the clipboard API, so they copy the selection
 * of a temporary field.
 */
async function copyText(text: string): Promise<void> {
  if (navigator.clipboard) return navigator.clipboard.writeText(text)
  const focused = document.activeElement as HTMLElement | null
  const field = document.createElement('textarea')
  field.value = text
  // Dialogs allow the focus only inside them.
  ;(focused?.parentElement ?? document.body).append(field)
  field.select()
  document.execCommand('copy')
  field.remove()
  focused?.focus()
}

interface CopyButtonProps {
  readonly text: string
  readonly look?: string
  readonly onCopied?: () => void
}

export function CopyButton({ text, look = 'btn', onCopied }: CopyButtonProps) {
  const [copied, setCopied] = useState('')
  async function copy(): Promise<void> {
    await copyText(text)
    setCopied(text)
    onCopied?.()
  }
  return (
    <button type="button" class={look} onClick={() => void copy()}>
      <span role="status">{copied === text ? texts.useIt.copied : texts.useIt.copy}</span>
    </button>
  )
}

export function CodeBlock({ code }: { readonly code: string }) {
  return (
    <div class="codeblock">
      <pre class="code">{code}</pre>
      <CopyButton text={code} />
    </div>
  )
}

import type { Piece } from '../../authoring/description/describe-rule.ts'
import type { FlagDefinition } from '../api/types.ts'
import { Variation } from './variation.tsx'

interface SentenceProps {
  readonly flag: Pick<FlagDefinition, 'variations' | 'offVariation'>
  readonly pieces: readonly Piece[]
}

/** Shows a sentence about a flag, and highlights names, values and variations. */
export function Sentence({ flag, pieces }: SentenceProps) {
  return (
    <span>
      {pieces.map((piece) => (
        <>
          <Word flag={flag} piece={piece} />{' '}
        </>
      ))}
    </span>
  )
}

function Word({ flag, piece: { kind, text } }: { readonly flag: SentenceProps['flag']; readonly piece: Piece }) {
  if (kind === 'variation') return <Variation flag={flag} name={text} />
  if (kind === 'value')
    return (
      <code class="chip" dir="auto">
        {text}
      </code>
    )
  return kind === 'name' ? <b dir="auto">{text}</b> : <span class="kw">{text}</span>
}

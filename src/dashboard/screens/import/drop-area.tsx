import { useState } from 'preact/hooks'
import { type DecodedText, decodeText } from '../../../base/text/decode-text.ts'
import { Icon } from '../../components/icon.tsx'
import { texts } from '../../texts.ts'

const t = texts.import

interface DropAreaProps {
  /** The name of the last file, or ''. */
  readonly fileName: string
  readonly onFile: (name: string, content: DecodedText) => void
}

/** Takes a file from a button or by drag and drop. */
export function DropArea({ fileName, onFile }: DropAreaProps) {
  const [isOver, setOver] = useState(false)
  const read = (file: File | undefined) =>
    void file?.arrayBuffer().then((bytes) => onFile(file.name, decodeText(new Uint8Array(bytes))))
  return (
    <label
      class={isOver ? 'droparea over' : 'droparea'}
      onDragOver={(event) => {
        event.preventDefault()
        setOver(true)
      }}
      onDragLeave={() => setOver(false)}
      onDrop={(event) => {
        event.preventDefault()
        setOver(false)
        read(event.dataTransfer?.files[0])
      }}
    >
      <Icon name="import" size={24} />
      <b>{fileName || t.drop}</b>
      <span class="quiet">{t.formats}</span>
      <span class="btn">{t.choose}</span>
      <input
        class="sr"
        type="file"
        aria-label={t.choose}
        accept=".json,.yaml,.yml"
        onChange={(event) => read(event.currentTarget.files?.[0])}
      />
    </label>
  )
}

import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'

/** The clients that nodes serve as sources. `folder` is the only entry at the top of the archive. */
const archives = [
  { language: 'python', folder: 'flags-mesh', files: ['pyproject.toml', 'README.md', 'src/**/{*.py,py.typed}'] },
  { language: 'go', folder: 'flagsmesh', files: ['README.md', '**/{*.go,go.mod,go.sum}'] },
  { language: 'java', folder: 'flags-mesh-java', files: ['pom.xml', 'README.md', 'src/main/**/*.java'] },
]

const blockBytes = 512

/** Writes `LANGUAGE.tar.gz` for each client. Equal sources have equal archives, for lock files. */
export function writeSourceArchives(root: string, dist: string): void {
  for (const { language, folder, files } of archives) {
    const cwd = join(root, 'clients', language)
    const names = globSync(files, { cwd }).filter((name) => !name.endsWith('_test.go'))
    const entries = [
      ...names.sort().map((name) => tarEntry(`${folder}/${name}`, readFileSync(join(cwd, name)))),
      tarEntry(`${folder}/LICENSE`, readFileSync(join(root, 'LICENSE'))),
    ]
    const archive = Buffer.concat([...entries, Buffer.alloc(2 * blockBytes)])
    writeFileSync(join(dist, `${language}.tar.gz`), gzipSync(archive))
  }
}

/** Returns a file in the format ustar of POSIX. `tar` has no portable options for a fixed time and owner. */
function tarEntry(name: string, content: Buffer): Buffer {
  if (Buffer.byteLength(name) > 100) throw new Error(`The name ${name} is too long for the archive.`)
  const entry = Buffer.alloc(blockBytes * (1 + Math.ceil(content.length / blockBytes)))
  const octal = (value: number, digits: number) => `${value.toString(8).padStart(digits, '0')}\0`
  // Wheels cannot contain files from before 1980.
  const modifiedSeconds = Date.UTC(2000, 0) / 1_000
  entry.write(name)
  // The mode, user, group, size and time, spaces for the checksum, and the type of a regular file.
  const fields = [octal(0o644, 7), octal(0, 7), octal(0, 7), octal(content.length, 11), octal(modifiedSeconds, 11)]
  entry.write(`${fields.join('')}${' '.repeat(8)}0`, 100)
  entry.write(`ustar\0${'00'}`, 257)
  const checksum = entry.reduce((sum, byte) => sum + byte)
  entry.write(octal(checksum, 6), 148)
  content.copy(entry, blockBytes)
  return entry
}

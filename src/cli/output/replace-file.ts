import { randomUUID } from 'node:crypto'
import { createReadStream, type Stats } from 'node:fs'
import { chmod, type FileHandle, open, realpath, rename, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { CommandError } from '../command-error.ts'

type Content = string | AsyncIterable<Uint8Array>

/** A backup never changes the other hard links of its file, which `cp -al` and rsnapshot use for earlier backups. */
interface BackupOptions {
  /** Replaces the permissions of an earlier file. */
  readonly mode: number
  /** Throws to keep the earlier file. */
  verify(newPath: string): Promise<void>
}

/**
 * Writes a file atomically. An existing one is only replaced once the new content is fully on disk, so a full disk or a
 * lost connection never destroys an earlier backup. Throws CommandError.
 */
export async function replaceFile(file: string, content: Content, backup?: BackupOptions): Promise<void> {
  try {
    await replace(file, content, backup)
  } catch (error) {
    throw new CommandError(`${file} cannot be written (${error instanceof Error ? error.message : error}).`)
  }
}

async function replace(file: string, content: Content, backup?: BackupOptions): Promise<void> {
  const mode = backup?.mode
  const earlier = await stat(file).catch(() => undefined)
  // Pipes and devices, such as /dev/stdout, cannot be replaced.
  if (earlier && !earlier.isFile()) return writeFile(file, content)
  // Keeps a symbolic link.
  const path = earlier ? await realpath(file) : file
  if (earlier && mode !== undefined) await chmod(path, mode)
  const hasLinks = earlier !== undefined && earlier.nlink > 1
  // Other hard links would keep the former content.
  let isInPlace = hasLinks && !backup
  let newPath = `${path}.${process.pid}.new`
  const newFile = await open(newPath, 'wx', mode ?? earlier?.mode).catch((error: NodeJS.ErrnoException) => {
    // The user can write the file, but not create others in its folder.
    if (!earlier || (error.code !== 'EACCES' && error.code !== 'EPERM') || (backup && hasLinks)) throw error
    if (!backup) return undefined
    isInPlace = true
    newPath = join(tmpdir(), `flags-${randomUUID()}`)
    return open(newPath, 'wx', mode)
  })
  if (newFile === undefined) return writeFile(path, content)
  try {
    try {
      if (earlier) await keepAccess(newFile, earlier, mode)
      await newFile.writeFile(content)
      await newFile.sync()
    } finally {
      await newFile.close()
    }
    await backup?.verify(newPath)
    if (isInPlace) return await overwrite(path, newPath)
    await rename(newPath, path).catch((error: NodeJS.ErrnoException) => {
      // A container can have the file as a volume, which cannot be replaced.
      if (error.code !== 'EBUSY' || hasLinks) throw error
      return overwrite(path, newPath)
    })
  } finally {
    await rm(newPath, { force: true })
  }
}

/** Gives the new file the owner, group and mode of the earlier one, as far as the user and the file system allow. */
async function keepAccess(file: FileHandle, earlier: Stats, mode = earlier.mode): Promise<void> {
  const sameOwner = -1
  await file.chown(process.getuid?.() === 0 ? earlier.uid : sameOwner, earlier.gid).catch(() => undefined)
  // `open` has applied the umask.
  await file.chmod(mode).catch(() => undefined)
}

function overwrite(path: string, completePath: string): Promise<void> {
  return writeFile(path, createReadStream(completePath), { flush: true })
}

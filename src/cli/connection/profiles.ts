import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { z } from 'zod'
import { CommandError } from '../command-error.ts'

/** A named mesh with its addresses and key. */
const profileSchema = z.strictObject({
  /** URLs of nodes, separated by commas. */
  url: z.string(),
  /** An API key, or the token of a session. */
  apiKey: z.string().optional(),
  session: z.strictObject({ renewal: z.string(), renewAt: z.string() }).optional(),
  namespace: z.string().optional(),
  environment: z.string().optional(),
})
export type Profile = z.infer<typeof profileSchema>

const fileSchema = z.strictObject({
  /** The default profile. */
  current: z.string().optional(),
  profiles: z.record(z.string(), profileSchema),
})
export type Profiles = z.infer<typeof fileSchema>

/** Returns `~/.config/flags-mesh/config`, or the path below XDG_CONFIG_HOME. */
export function profilesFile(env: NodeJS.ProcessEnv): string {
  return join(env.XDG_CONFIG_HOME || join(env.HOME || homedir(), '.config'), 'flags-mesh', 'config')
}

/** Returns an empty list if the file is missing. Throws CommandError if it is invalid. */
export function readProfiles(env: NodeJS.ProcessEnv): Profiles {
  const file = profilesFile(env)
  try {
    return fileSchema.parse(JSON.parse(readFileSync(file, 'utf8')))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return { profiles: {} }
    throw new CommandError(`${file} cannot be read. Fix it, or delete it and run flags-mesh login.`)
  }
}

/** Returns the named or the default profile, or undefined without a login. Throws CommandError for an unknown name. */
export function readProfile(name: string | undefined, env: NodeJS.ProcessEnv): Profile | undefined {
  const { current, profiles } = readProfiles(env)
  if (name === undefined) return current === undefined ? undefined : profiles[current]
  if (Object.hasOwn(profiles, name)) return profiles[name]
  throw new CommandError(profileNotFound(name, profiles))
}

export function profileNotFound(name: string, profiles: Profiles['profiles']): string {
  const names = Object.keys(profiles)
  const others = names.length > 0 ? `, only ${names.join(', ')}` : ''
  return `There is no profile ${name}${others}. Create it with flags-mesh login URL --name ${name}.`
}

/** Replaces the file atomically. It contains API keys, so only the user can read it. */
export function writeProfiles(profiles: Profiles, env: NodeJS.ProcessEnv): void {
  const file = profilesFile(env)
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
  const next = `${file}.${process.pid}`
  writeFileSync(next, `${JSON.stringify(profiles, null, 2)}\n`, { mode: 0o600 })
  renameSync(next, file)
}

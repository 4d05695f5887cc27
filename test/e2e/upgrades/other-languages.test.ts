import { execFile } from 'node:child_process'
import { copyFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, test } from 'vitest'
import { openData } from '../../compatibility/open-data.ts'
import { recordingOf, releasesFolder, releasesWith } from '../../compatibility/recordings.ts'
import { checkOut } from '../../support/check-out.ts'
import { makeDirectory } from '../../support/cluster/node-process.ts'

const run = promisify(execFile)
const currentRoot = join(import.meta.dirname, '../../..')
const unusedUrl = 'http://127.0.0.1:1'

/** Needs the packages that scripts/ci/upgrades.sh installs. */
function runPython(program: string, root: string, args: readonly string[]) {
  return run('python3', ['-B', program, ...args], {
    env: { ...process.env, PYTHONPATH: join(root, 'clients/python/src') },
  })
}

function runGo(program: string, root: string, args: readonly string[]) {
  const cwd = makeDirectory()
  copyFileSync(program, join(cwd, 'main.go'))
  const module = ['module program', 'require flagsmesh v0.0.0', `replace flagsmesh => "${root}/clients/go"`]
  writeFileSync(join(cwd, 'go.mod'), module.join('\n'))
  return run('go', ['run', '-mod=mod', '.', ...args], { cwd })
}

async function runJava(program: string, root: string, args: readonly string[]) {
  const cwd = makeDirectory()
  for (const path of ['pom.xml', 'src/main'])
    cpSync(join(root, 'clients/java', path), join(cwd, path), { recursive: true })
  const listJars = 'org.apache.maven.plugins:maven-dependency-plugin:2.8:build-classpath'
  await run('mvn', ['--batch-mode', '--quiet', 'compile', listJars, '-Dmdep.outputFile=jars'], { cwd })
  const classPath = `target/classes:${readFileSync(join(cwd, 'jars'), 'utf8')}`
  return run('java', ['-cp', classPath, program, ...args], { cwd })
}

describe.each([
  ['program.py', runPython],
  ['program.go', runGo],
  ['Program.java', runJava],
])('%s', (file, runProgram) => {
  test.each(releasesWith(file))(
    'of %s works with its client, and with the current one on the same cache',
    async (release) => {
      const { admin, openedAt } = recordingOf(release)
      const { url } = await openData(release, Date.parse(openedAt))
      const args = [url, admin, join(makeDirectory(), 'cache.json'), unusedUrl]
      for (const root of [checkOut(release), currentRoot]) {
        const { stdout } = await runProgram(join(releasesFolder, release, file), root, args)
        expect(stdout, root).toBe('done\n')
      }
    },
  )
})

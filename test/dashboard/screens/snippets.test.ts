import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { buildSnippets } from '../../../src/dashboard/screens/flag/snippets/snippets.ts'

const use = {
  url: 'http://localhost:8080',
  key: 'new-checkout',
  type: 'boolean',
  namespace: 'default',
  environment: 'default',
  isKeyed: false,
} as const
const codeOf = (options: object) => buildSnippets({ ...use, ...options }).map(({ code }) => code)

test('the first example is the project client, and each example has its install command', () => {
  const all = buildSnippets(use)
  expect(all[0]).toMatchObject({ install: 'curl -fO http://localhost:8080/client.tgz && npm install ./client.tgz' })
  expect(all[0]?.code).toContain("flags.isEnabled('new-checkout', { targetingKey: 'user-7' })")
  expect(all.filter(({ install }) => !install).map(({ name }) => name)).toEqual(['curl'])
  expect(all.map(({ group, name }) => `${group} ${name}`)).toEqual([
    ...new Set(all.map((one) => `${one.group} ${one.name}`)),
  ])
})

test('examples name the key, the namespace and the environment only where the node needs them', () => {
  for (const code of codeOf({})) expect(code).not.toMatch(/api[-_]?key|Authorization|production/i)
  for (const code of codeOf({ isKeyed: true, environment: 'production' })) {
    expect(code).toMatch(/api[-_]?key|Authorization/i)
    expect(code).toContain('production')
  }
})

test('a key with quotes stays text in every language and in the shell', () => {
  for (const code of codeOf({ key: `a'"b`, type: 'string' })) {
    expect(code).not.toContain(`'a'"b`)
    expect(code).not.toContain(`"a'"b`)
  }
  expect(codeOf({ key: "a';reboot;'" }).at(-1)).toContain(String.raw`flags/a'\''%3Breboot%3B'\''/evaluate`)
})

test('the OFREP example for Java has the package versions that run with a node in the conformance tests', () => {
  const pom = readFileSync(new URL('../../conformance/providers/java/pom.xml', import.meta.url), 'utf8')
  const found = [
    ...pom.matchAll(/<groupId>(dev\.\S+)<\/groupId>\s*<artifactId>(\S+)<\/artifactId>\s*<version>(\S+)<\/version>/g),
  ]
  const packages = found.map(([, group, artifact, version]) => `${group}:${artifact}:${version}`)
  const named =
    buildSnippets(use)
      .findLast(({ name }) => name === 'Java')
      ?.install?.split('\n') ?? []
  expect(named.length).toBeGreaterThan(1)
  expect(packages).toEqual(expect.arrayContaining(named))
})

test('examples of our clients name all nodes, and those for OFREP have a timeout', () => {
  const all = buildSnippets({ ...use, otherUrls: ['http://localhost:8081'] })
  const named = all.filter(({ code }) => code.includes('localhost:8081')).map(({ name }) => name)
  expect(named).toEqual(['Node.js', 'Browser', 'Python', 'Go', 'Java', 'Node.js', 'React'])
  expect(all.filter(({ asksOneAddress, code }) => asksOneAddress && /timeout/i.test(code))).toHaveLength(5)
})

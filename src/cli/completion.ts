import type { Command } from 'commander'
import type { Flag } from '../evaluation/model/model.ts'
import { readEnvironmentNames } from './connection/read-environments.ts'
import type { Session } from './connection/session.ts'

/** Bash has this function only with the package bash-completion. */
const withoutPackage = `type _get_comp_words_by_ref >/dev/null 2>&1 || _get_comp_words_by_ref() {
    cur=\${COMP_WORDS[COMP_CWORD]} prev=\${COMP_WORDS[COMP_CWORD-1]} words=("\${COMP_WORDS[@]}") cword=$COMP_CWORD
}
`

/** Adds `completion SHELL`, and `complete`, which shells call. Loads the library only for these. */
export async function addCompletion(
  program: Command,
  [asked, ...words]: readonly string[],
  open: () => Promise<Session>,
): Promise<void> {
  if (asked !== 'completion' && asked !== 'complete') {
    program
      .command('completion')
      .argument('<shell>', 'bash, zsh, fish or powershell')
      .description('print a shell completion script: source <(flags-mesh completion bash)')
    return
  }
  if (asked === 'completion' && words[0] === 'bash') adaptBashScript(program)
  // Without a node, the shell completes only commands and options.
  if (asked === 'complete') await addNames(program, words, open).catch(() => undefined)
  const { default: complete } = await import('@bomb.sh/tab/commander')
  complete(program, { completionCommandName: 'completion' })
}

/** Changes the script that the library prints. Its constants would fail in a shell that reads the script again. */
function adaptBashScript(program: Command): void {
  const { log } = console
  program.hook('preAction', () => {
    console.log = (script: string) => log(withoutPackage + script.replaceAll(/^readonly /gm, ''))
  })
  program.hook('postAction', () => {
    console.log = log
  })
}

/** Arguments that are keys of existing flags. Other commands have keys of segments, or new ones. */
const flagArguments = new Set(['key', 'keys', 'flag'])
const otherKeys = new Set(['create', 'segment', 'segments'])
const offeredMax = '1000'

/** Offers the environments after `-e`, otherwise the flags whose keys begin with the last word. */
async function addNames(program: Command, words: readonly string[], open: () => Promise<Session>): Promise<void> {
  const [before, last = ''] = words.slice(-2)
  if (before === '-e' || before === '--environment') {
    const names = await readEnvironmentNames(await open())
    for (const { options } of listCommands(program))
      options.find(({ long }) => long === '--environment')?.choices([...names])
    return
  }
  // The first word is a command.
  if (last.startsWith('-') || before === '--') return
  const { api, namespace } = await open()
  const query = { namespace, prefix: last, limit: offeredMax }
  const { flags } = (await api.request({ method: 'GET', path: '/flags', query })) as { readonly flags: readonly Flag[] }
  for (const command of listCommands(program))
    if (!otherKeys.has(command.name()))
      for (const argument of command.registeredArguments)
        if (flagArguments.has(argument.name())) argument.choices(flags.map(({ key }) => key))
}

function listCommands(command: Command): readonly Command[] {
  return command.commands.flatMap((one) => [one, ...listCommands(one)])
}

import type { Command } from 'commander'
import { UsageError } from '../config/option-parser.ts'
import type { Terminal } from './output/terminal.ts'

/** A group of commands, which `help TOPIC` shows. No command has the name of a topic. */
export interface Topic {
  readonly topic: string
  readonly heading: string
}

const firstScreen = `Flags, a feature-flag server that needs no database.

Start:
  serve              run a node, with the dashboard at http://127.0.0.1:8080
  login URL          connect to a cluster
  init NAME...       declare the environments, such as staging production
Release:
  create KEY         create a flag, which is off
  list               show who gets each flag
  rule add KEY       serve a flag to some users, and with --only to nobody else
  release KEY        turn it on in steps, and stop if errors increase
  on KEY             turn it on now
  delete KEY         remove a finished flag
In an incident:
  status             show releases, stopped flags, recent changes and nodes
  why KEY --user ID  explain what a user gets
  off KEY            turn a flag off
  undo VERSION       revert a change

-e selects the environment: flags-mesh off checkout -e production
More: flags-mesh help COMMAND, help all, or help with one of these topics:`

const examples = `
Examples:
  $ flags-mesh create checkout
  $ flags-mesh release checkout --steps 5 25 50 100 --every 1h --min-users 100 --guard error -e production
  $ flags-mesh audit --since 1h -e production
`

/** Only `help all` lists these. `environments create`, `segments set`, `audit --key` and `undo` do their tasks. */
const secondWays = ['environment', 'segment', 'history', 'rollback']

/** Replaces the full command list with a short overview, and adds `help`. */
export function addHelp(program: Command, topics: readonly Topic[], terminal: Terminal): void {
  const listAll = program.helpInformation.bind(program)
  const names = topics.map(({ topic }) => topic).join(', ')
  program.helpInformation = () => `${firstScreen}\n  ${names}\n`
  program
    .commandsGroup('Help:')
    .command('help')
    .argument('[command]', `a command, all, or a topic: ${names}`)
    .allowExcessArguments()
    .description('show help for a command or a topic')
    .action((name: string | undefined) => {
      const command = program.commands.find((one) => [one.name(), ...one.aliases()].includes(name ?? ''))
      const topic = topics.find(({ topic }) => topic === name)
      if (command || name === undefined) (command ?? program).outputHelp()
      else if (name === 'all') terminal.out(listAll() + examples)
      else if (topic) terminal.out(listTopic(program, topic))
      else throw new UsageError(`There is no command or topic ${name}. Use all, or one of ${names}.`)
    })
}

function listTopic(program: Command, { heading }: Topic): string {
  const help = program.createHelp()
  const commands = program.commands.filter(
    (one) => one.helpGroup() === `${heading}:` && !secondWays.includes(one.name()),
  )
  const width = Math.max(...commands.map((one) => one.name().length))
  const lines = commands.map((one) => help.formatItem(one.name(), width, help.subcommandDescription(one), help))
  return `${heading}:\n${lines.join('\n')}\n`
}

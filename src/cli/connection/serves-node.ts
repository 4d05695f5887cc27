/** True if the arguments start a node. Others run a command. */
export function servesNode([first = 'serve']: readonly string[]): boolean {
  return first === 'serve' || (first.startsWith('-') && !['--version', '-V', '--help', '-h'].includes(first))
}

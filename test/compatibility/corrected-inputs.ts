/** A wrong result of earlier releases. `input` is a part of its scenario, and `field` a part of the differing path. */
export interface CorrectedInput {
  /** The only release with the wrong result. Default: all. */
  readonly release?: string
  readonly input: string
  readonly field: string | RegExp
  readonly reason: string
}

export const correctedInputs: readonly CorrectedInput[] = [
  ...['flagd.json', 'goff.yaml'].map((file) => ({
    input: file,
    field: /flags\.0\.(rules|fallthrough)/,
    reason: 'The final percentage became a rule for everyone, so later changes to the default rule had no effect.',
  })),
  {
    input: '{"key":"nothing","variations":{"a":1}}',
    field: 'type was "boolean" and is "number"',
    reason: 'A flag without a type was a boolean whatever its values, so the dashboard could not edit them.',
  },
  {
    input: 'stale --json',
    field: /(finished|flags)\.\d+\.removable was true/,
    reason: 'Flags were offered for deletion before their usage had been observed.',
  },
  { input: 'FILES/header.csv', field: 'included', reason: 'The header of a table without rows was a user.' },
  {
    input: 'create c --tag a,b',
    field: 'tags',
    reason: 'Two tags with a comma between them were one. The list finds both forms.',
  },
  {
    input: 'create c --tag a,b',
    field: 'result.flags',
    reason: '1b8a737 did not find the flag with the option that has created it.',
  },
  {
    input: 'create truth --variation a=TRUE b=FALSE',
    field: '',
    reason: '1b8a737 made booleans of the texts that earlier releases have stored.',
  },
  {
    input: 'create historic; off historic',
    field: 'result.versions',
    reason: 'The switch-off of a flag that was off was lost, also if another node had just turned it on.',
  },
  { input: "'beta eq TRUE'", field: 'if.values', reason: 'The condition matches both the text and the boolean.' },
  {
    input: 'flags.yaml',
    field: 'if.values',
    reason: 'A condition with 06 matches both the number 6 and the text "06".',
  },
  {
    input: 'create f --type number',
    field: 'variations',
    reason: 'The values were true and false, for which clients that request a number return their default.',
  },
  {
    input: 'import of flagd.yaml',
    field: '',
    reason: '1b8a737 made texts of the numbers with leading zeros that earlier releases have stored.',
  },
  { input: `FLAGS_ADMIN_KEY="'`, field: 'adminKey', reason: 'The quotes around a value did not belong to it.' },
  {
    input: 'FLAGS_DATA_DIR=~/data',
    field: '',
    reason: 'The data was in a directory with the name "~". The error names it if it exists.',
  },
  {
    release: '8042f97',
    input: '',
    field:
      /environments(\.qa|\.stage)?(\.enabled)? was (false|(\{|"(qa|stage)":|"enabled":false|[},])+) and is undefined$/,
    reason: '`environment NAME` turned off all later flags, also those of later scenarios, unlike in earlier releases.',
  },
]

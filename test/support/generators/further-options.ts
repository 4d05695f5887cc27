import fc from 'fast-check'
import { rulesetCommandLines } from './command-lines.ts'
import { type CommandLine, type Generators, isRequest, type Step } from './steps.ts'

const waiting = ['--wait --timeout 200ms']
const guarding = ['--worse-by 20%', '--better up', '--then pause']

/** The options that the generator of a command does not draw. */
const optionsOf: Readonly<Record<string, readonly string[]>> = {
  create: ['--type string', '--variation on=a off=b', '--owner payments', '--tag web', '--server-only'],
  on: waiting,
  off: waiting,
  set: waiting,
  tag: waiting,
  rollout: ['--variation on', '--algorithm launchdarkly', '--rule 1'],
  release: [
    ...['--every 30m', '--min-users 5', '--next', '--variation on', '--by company', '--algorithm unleash'],
    '--guard crash --min-events 1',
    '--no-stop-if',
    ...guarding.map((option) => `--guard crash ${option}`),
  ],
  'guards add': [...guarding, '--against off'],
  'rule add': ['--id staff', '--first', '--only', '--percentage 25'],
  target: ['--by targetingKey', '--only'],
  hours: ['--days mon-fri', '--time-zone Asia/Tokyo'],
  experiment: ['--control off', '-e staging'],
  'segments promote': ['--overwrite'],
  user: ['--attribute buyer'],
  'environments create': ['--inherit'],
  apply: ['--three-way', '--three-way --prefer file', '--three-way --prefer cluster'],
  import: ['--format flags', '--skip-invalid'],
}

function withOptions(step: Step, options: string): Step {
  if (isRequest(step) || (options === '--overwrite' && !step.argv.includes('promote'))) return step
  if (options === '--only')
    return {
      ...step,
      argv: [...step.argv, options],
      effect: { ...step.effect, targetedUser: step.effect?.users?.[0], users: undefined, settings: undefined },
    }
  const skips = /--skip-invalid|--three-way|--rule|--percentage/.test(options) && step.effect
  return { ...step, argv: [...step.argv, ...options.split(' ')], ...(skips && { effect: { ...skips, result: {} } }) }
}

function readingUsers(...command: readonly string[]): fc.Arbitrary<readonly CommandLine[]> {
  return fc.constantFrom<string[]>([], ['--column', 'company', '--by', 'company'], ['-e', 'staging']).map((options) => [
    {
      caller: 'owner',
      argv: [...command, 'testers', '--users', '{{folder}}/users.csv', ...options, '-n', 'shop'],
      files: { 'users.csv': 'user_id,company\nuser-1,acme\nuser-3,globex\n' },
      effect: { namespace: 'shop', segments: ['testers'], ...(options.includes('-e') && { environment: 'staging' }) },
    },
  ])
}

/** The commands that change flags and segments, each with one of its remaining options. */
export const furtherCommandLines: Generators = {
  ...Object.fromEntries(
    Object.entries(optionsOf).map(([name, all]) => [
      name,
      fc
        .tuple(rulesetCommandLines[name] as Generators[string], fc.constantFrom(...all))
        .map(([steps, options]) => steps.map((step) => withOptions(step, options))),
    ]),
  ),
  segment: readingUsers('segment'),
  'segments set': readingUsers('segments', 'set'),
}

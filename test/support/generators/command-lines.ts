import fc from 'fast-check'
import { caller } from './callers.ts'
import { unleashDocument } from './definitions.ts'
import {
  companyIds,
  countries,
  defined,
  environment,
  flagKey,
  laterTime,
  newFlagKey,
  otherEnvironment,
  percentage,
  removedUser,
  segmentKey,
  sometimes,
  someUsers,
  text,
  variation,
} from './names.ts'
import {
  addKey,
  administrative,
  age,
  algorithm,
  type Common,
  common,
  decider,
  document,
  hookUrl,
  importEffect,
  pattern,
  proposal,
  proposalEffect,
  steps,
  unprotect,
} from './requests.ts'
import type { CommandLine, Effect, Generators, Step } from './steps.ts'
import { vendorFiles } from './vendor-files.ts'

/** Returns an option with its value, or nothing without a value. */
function option(name: string, value: string | undefined): readonly string[] {
  return value === undefined ? [] : [name, value]
}

/** Returns a command in a namespace, with a reason. */
function write({ caller, namespace, reason }: Common, argv: readonly string[], effect?: Effect): CommandLine {
  const all = [...argv, '-n', namespace, ...option('--reason', reason)]
  return defined({ caller, argv: all, effect: effect && { namespace, ...effect } })
}

const inFlag = { ...common, key: flagKey, environment }
type InFlag = Common & { readonly key: string; readonly environment: string }

/** Returns a command that changes settings of a flag in one environment. */
function edit(drawn: InFlag, argv: readonly string[], effect: Effect): CommandLine {
  const { key, environment } = drawn
  const place = environment === 'default' ? [] : ['-e', environment]
  return write(drawn, [...argv, ...place], { flags: [key], environment, ...effect })
}

/** Returns a command that needs its environment, also if that is `default`. */
function guarding(drawn: InFlag, argv: readonly string[], effect: Effect): CommandLine {
  const { key, environment } = drawn
  return write(drawn, [...argv, '-e', environment], { flags: [key], environment, ...effect })
}

function switching(name: 'on' | 'off') {
  return steps({ ...inFlag, other: sometimes(flagKey), at: sometimes(laterTime) }, ({ other, at, ...drawn }) => {
    const flags = other === undefined ? [drawn.key] : [drawn.key, other]
    const effect = {
      flags,
      settings: ['enabled'],
      turnsOff: name === 'off' && !at,
      turnsOn: name === 'on' && !at,
      result: at ? {} : { isOn: name === 'on' },
    }
    return edit(drawn, [name, ...flags, ...option('--at', at)], effect)
  })
}

const conditions = fc.constantFrom(
  'country in DE,FR',
  'country eq US',
  'segment testers',
  `company in ${companyIds[3]}`,
)

const flagCommands: Generators = {
  create: steps({ ...common, key: newFlagKey, isOn: fc.boolean(), description: sometimes(text) }, (drawn) => {
    const argv = ['create', drawn.key, ...(drawn.isOn ? ['--on'] : []), ...option('--description', drawn.description)]
    return write(drawn, argv, { flags: [drawn.key], result: { exists: true } })
  }),
  delete: steps(inFlag, (drawn) =>
    write(drawn, ['delete', drawn.key, '--yes'], { flags: [drawn.key], result: { exists: false } }),
  ),
  restore: steps(inFlag, (drawn) => [
    write(drawn, ['delete', drawn.key, '--yes'], { flags: [drawn.key] }),
    write(drawn, ['restore', drawn.key], { flags: [drawn.key], result: { exists: true } }),
  ]),
  on: switching('on'),
  off: fc.oneof(
    switching('off'),
    steps(inFlag, (drawn) =>
      edit(drawn, ['off', drawn.key, '--hold'], { settings: ['enabled'], turnsOff: true, holds: true }),
    ),
  ),
  set: fc.oneof(
    steps({ ...inFlag, description: text }, (drawn) =>
      write(drawn, ['set', drawn.key, `description=${drawn.description}`]),
    ),
    steps({ ...inFlag, isOn: fc.boolean() }, ({ isOn, ...drawn }) =>
      edit(drawn, ['set', drawn.key, `enabled=${isOn}`], {
        settings: ['enabled'],
        turnsOff: !isOn,
        turnsOn: isOn,
        result: { isOn },
      }),
    ),
    steps({ ...inFlag, variation }, (drawn) =>
      edit(drawn, ['set', drawn.key, `offVariation=${drawn.variation}`], { settings: ['offVariation'] }),
    ),
  ),
  tag: steps({ ...inFlag, change: fc.constantFrom('--add', '--remove') }, (drawn) =>
    write(drawn, ['tag', drawn.key, drawn.change, 'web']),
  ),
  rollout: steps(
    {
      ...inFlag,
      percentage,
      more: fc.oneof(
        fc.constantFrom<string[]>([], ['--by', 'company'], ['--keep-existing'], ['--keep-existing', 'signedUp']),
        laterTime.map((at) => ['--at', at]),
      ),
    },
    (drawn) =>
      edit(drawn, ['rollout', drawn.key, `${drawn.percentage}`, ...drawn.more], {
        settings: ['fallthrough', 'rules'],
        result: drawn.more[0] === '--at' ? {} : { percentage: drawn.percentage },
      }),
  ),
  release: steps(
    { ...inFlag, more: fc.constantFrom<string[]>([], ['--guard', 'error'], ['--steps', '50', '100', '--resume']) },
    ({ more, ...drawn }) =>
      guarding(drawn, ['release', drawn.key, '--yes', ...more], {
        settings: ['enabled', 'fallthrough'],
        turnsOn: true,
        result: { isOn: true },
      }),
  ),
  'guards add': steps({ ...inFlag, event: text }, (drawn) =>
    guarding(drawn, ['guards', 'add', drawn.key, '--event', drawn.event], { settings: ['fallthrough'] }),
  ),
  'guards remove': steps(inFlag, (drawn) =>
    ['add', 'remove'].map((verb) =>
      guarding(drawn, ['guards', verb, drawn.key, '--event', 'error'], { settings: ['fallthrough'] }),
    ),
  ),
  'rule add': steps({ ...inFlag, conditions, variation }, (drawn) =>
    edit(drawn, ['rule', 'add', drawn.key, '--if', drawn.conditions, '--serve', drawn.variation], {
      settings: ['rules'],
    }),
  ),
  'rule remove': steps(inFlag, (drawn) => edit(drawn, ['rule', 'remove', drawn.key, '1'], { settings: ['rules'] })),
  target: steps({ ...inFlag, users: someUsers, variation: fc.option(variation) }, ({ users, variation, ...drawn }) => {
    const change = variation === null ? ['--remove'] : ['--serve', variation]
    return edit(drawn, ['target', drawn.key, ...users, ...change], {
      settings: ['overrides'],
      users,
      result: { target: variation },
    })
  }),
  hours: steps({ ...inFlag, hours: fc.constantFrom('09:00-17:00', '22:00-06:00', '--always') }, (drawn) =>
    edit(drawn, ['hours', drawn.key, drawn.hours], { settings: ['rules'] }),
  ),
  experiment: steps({ ...inFlag, more: fc.constantFrom<string[]>(['--event', 'buy'], ['--end']) }, (drawn) =>
    write(drawn, ['experiment', drawn.key, ...drawn.more]),
  ),
  rename: steps({ ...inFlag, next: newFlagKey }, (drawn) =>
    write(drawn, ['rename', drawn.key, drawn.next], { flags: [], creates: drawn.next }),
  ),
  user: steps({ ...common, user: removedUser }, (drawn) =>
    write(drawn, ['user', drawn.user, '--remove', '--yes'], { users: [drawn.user] }),
  ),
  copy: steps({ ...inFlag, to: environment }, (drawn) =>
    write(drawn, ['copy', drawn.key, '-e', drawn.environment, '--to', drawn.to], {
      flags: [drawn.key],
      environment: drawn.to,
    }),
  ),
  undo: steps({ ...common, age }, (drawn) => write(drawn, ['undo', `{{write:${drawn.namespace}:${drawn.age}}}`], {})),
  rollback: steps({ ...inFlag, age }, ({ key, age, ...drawn }) =>
    write(drawn, ['rollback', key, `{{version:${drawn.namespace}:flags:${key}:${age}}}`], { flags: [key] }),
  ),
}

function creating(...command: readonly string[]) {
  return steps(
    { ...common, environment: otherEnvironment, from: sometimes(environment) },
    ({ environment, from, ...drawn }) =>
      write(drawn, [...command, environment, ...option('--from', from)], { environment }),
  )
}

function settingSegment(...command: readonly string[]) {
  const shape = { ...common, key: segmentKey }
  return fc.oneof(
    steps(
      { ...shape, change: fc.constantFrom('--add', '--remove'), users: someUsers },
      ({ key, change, users, ...drawn }) =>
        write(drawn, [...command, key, change, ...users], { segments: [key], users }),
    ),
    // The SDKs of other servers cannot evaluate a relative date.
    steps(
      { ...shape, condition: fc.constantFrom('country eq DE', 'joined after -30d') },
      ({ key, condition, ...drawn }) => write(drawn, [...command, key, '--if', condition], { segments: [key] }),
    ),
    steps(shape, (drawn) => write(drawn, [...command, drawn.key, '--delete'])),
  )
}

const file = '{{folder}}/flags.json'

const bulkCommands: Generators = {
  'environments create': creating('environments', 'create'),
  environment: creating('environment'),
  'environments copy': steps({ ...common, from: environment, to: environment }, ({ from, to, ...drawn }) =>
    write(drawn, ['environments', 'copy', from, to], { environment: to }),
  ),
  'environments delete': steps({ ...common, environment }, ({ environment, ...drawn }) =>
    write(drawn, ['environments', 'delete', environment, '--yes'], {
      environment,
      result: { environmentExists: false },
    }),
  ),
  'segments set': settingSegment('segments', 'set'),
  segment: settingSegment('segment'),
  'segments promote': steps(
    { ...common, key: segmentKey, environment: otherEnvironment, to: sometimes(otherEnvironment), users: someUsers },
    ({ key, environment, to, users, ...drawn }) => [
      write(drawn, ['segments', 'set', key, '--add', ...users, '-e', environment], {
        segments: [key],
        environment,
        users,
      }),
      write(
        drawn,
        ['segments', 'promote', key, '-e', environment, ...option('--to', to)],
        defined({ segments: [key], environment: to }),
      ),
    ],
  ),
  // A step of a pipeline that fails leaves an empty file, which says nothing about its flags.
  apply: steps(
    {
      ...common,
      document,
      prunes: fc.boolean(),
      keepsUnset: fc.boolean(),
      hasEmptyFile: fc.boolean(),
      turnsOn: fc.constantFrom(false, false, true),
    },
    ({ document, prunes, keepsUnset, hasEmptyFile, turnsOn, ...drawn }) => {
      const options = [
        ...(prunes ? ['--prune'] : []),
        ...(keepsUnset ? ['--keep-unset'] : []),
        ...(turnsOn ? ['--turn-on'] : []),
      ]
      const effect = {
        ...importEffect(drawn.namespace, document, prunes),
        turnsOn,
        ...(hasEmptyFile && { keepsFlags: true }),
      }
      const files = { 'flags.json': document, ...(hasEmptyFile && { 'generated.json': '' }) }
      return { ...write(drawn, ['apply', '-f', '{{folder}}', '--yes', ...options], effect), files }
    },
  ),
  import: fc.oneof(
    steps({ ...common, document, mode: fc.constantFrom('merge', 'replace') }, ({ document, mode, ...drawn }) => {
      const effect = importEffect(drawn.namespace, document, mode === 'replace')
      return { ...write(drawn, ['import', file, '--mode', mode, '--yes'], effect), files: { 'flags.json': document } }
    }),
    steps({ ...common, document: unleashDocument('wallet') }, ({ document, ...drawn }) => {
      return { ...write(drawn, ['import', file], { flags: ['wallet'] }), files: { 'flags.json': document } }
    }),
    steps({ ...common, document, environment: otherEnvironment }, ({ document, environment, ...drawn }) => {
      const effect = { environment, createsFlags: true, keepsFlags: true }
      return { ...write(drawn, ['import', file, '-e', environment], effect), files: { 'flags.json': document } }
    }),
    steps(
      {
        ...inFlag,
        environment: otherEnvironment,
        create: fc.constantFrom(...Object.values(vendorFiles)),
        country: fc.constantFrom(...countries),
        percentage,
      },
      ({ create, country, percentage, ...drawn }) => ({
        ...edit(drawn, ['import', file], {
          creates: drawn.key,
          segments: ['local', `local.${drawn.environment}`],
          keepsFlags: true,
        }),
        files: { 'flags.json': create(drawn.key, country, percentage) },
      }),
    ),
  ),
}

function deciding(verb: string, options: readonly string[], effect?: Effect) {
  return steps({ proposal, caller: decider }, ({ proposal, caller }): readonly Step[] => [
    ...proposal,
    defined({ caller, argv: ['proposals', verb, '{{proposal:0}}', ...options], effect }),
    unprotect,
  ])
}

/** Returns a generator of a command without a namespace, after commands of the owner that create its subject. */
function administering(argv: readonly string[], ...before: readonly Step[]) {
  return steps(administrative, ({ caller }): readonly Step[] => [...before, { caller, argv }])
}

const addHook: CommandLine = { caller: 'owner', argv: ['webhooks', 'add', hookUrl] }
const allow: CommandLine = { caller: 'owner', argv: ['people', 'allow', 'groups=guests', '--role', 'read'] }
const removal = fc.constant(['--remove'])

const policyCommands: Generators = {
  protect: steps({ ...administrative, environment, more: fc.oneof(removal, fc.constant([])) }, (drawn) =>
    write(drawn, ['protect', drawn.environment, ...drawn.more]),
  ),
  freeze: steps(
    {
      ...administrative,
      environment,
      more: fc.oneof(
        removal,
        laterTime.map((until) => ['--until', until]),
      ),
    },
    (drawn) => write(drawn, ['freeze', drawn.environment, ...drawn.more]),
  ),
  'default-algorithm': steps({ ...administrative, algorithm }, (drawn) =>
    write(drawn, ['default-algorithm', drawn.algorithm]),
  ),
  'key-pattern': steps({ ...administrative, argument: fc.oneof(pattern, fc.constant('--remove')) }, (drawn) =>
    write(drawn, ['key-pattern', drawn.argument]),
  ),
  'proposals approve': deciding('approve', [], proposalEffect),
  'proposals decline': deciding('decline', []),
  'proposals apply': deciding('apply', ['--emergency', '--reason', 'incident'], proposalEffect),
  'proposals withdraw': deciding('withdraw', []),
  'keys create': steps({ caller, name: text, environment: sometimes(environment) }, ({ caller, name, environment }) => {
    return { caller, argv: ['keys', 'create', name, '--role', 'read', ...option('--environment', environment)] }
  }),
  'keys revoke': administering(['keys', 'revoke', '{{key}}'], addKey),
  'people allow': administering(allow.argv),
  'people remove': administering(['people', 'remove', '{{grant}}', '--yes'], allow),
  'people end': administering(['people', 'end', 'guest']),
  'webhooks add': administering(addHook.argv),
  'webhooks remove': administering(['webhooks', 'remove', '{{hook}}'], addHook),
  'webhooks test': administering(['webhooks', 'test', '{{hook}}'], addHook),
  'webhooks resend': administering(['webhooks', 'resend', '{{hook}}', 'none']),
  init: administering(['init', 'staging', 'production']),
  'restore-backup': administering(['restore-backup', 'none']),
  forget: administering(['forget', 'none']),
}

/** Generators of the commands that change flags and segments, by their name. */
export const rulesetCommandLines: Generators = { ...flagCommands, ...bulkCommands }

/** Generators of all commands that write. */
export const commandLines: Generators = { ...rulesetCommandLines, ...policyCommands }

/** Commands that show what users have written. */
export const readingCommandLine: fc.Arbitrary<readonly Step[]> = fc
  .record(inFlag)
  .chain(({ caller, namespace, key }) =>
    fc
      .constantFrom(
        ...[['list'], ['get', key], ['history', key], ['rule', 'list', key], ['why', key, '--user', 'user-1']],
        ...[['audit'], ['segments'], ['environments'], ['freeze'], ['protect'], ['key-pattern'], ['proposals']],
        ...[['user', '42'], ['rollouts'], ['guards', key]],
      )
      .map((argv) => [{ caller, argv: [...argv, '-n', namespace] }]),
  )

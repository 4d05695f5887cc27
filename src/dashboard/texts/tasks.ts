import { pluralize } from '../../authoring/description/words.ts'

/** `1 flag`, `12 flags` */
const flagCount = (count: number) => `${count.toLocaleString('en')} flag${count === 1 ? '' : 's'}`
const named = (keys: readonly string[]) => (keys.length === 1 ? (keys[0] as string) : flagCount(keys.length))

const countedKeys = (keys: readonly string[]) => (keys.length > 5 ? flagCount(keys.length) : keys.join(', '))

const round = (percent: number) => Math.round(percent * 100) / 100

/** Texts of the forms and dialogs that create, change and delete flags. They are not part of `texts`. */
export const taskTexts = {
  /** `of` is a number with its noun: `402 flags`. */
  shown: (count: number, of: string) => `${count.toLocaleString('en')} of ${of}`,
  exportFlags: 'Export',
  exported: (file: string) => `${file} is downloaded`,
  newFlag: {
    keySpaced: (better: string) => `Avoid spaces. Try ${better}.`,
    keyTaken: 'This flag already exists',
  },
  remove: {
    action: 'Delete',
    heading: (keys: readonly string[]) => `Delete ${named(keys)}?`,
    text: 'Applications that still evaluate it will get the default value in their code. You can restore it under Deleted flags.',
    done: (keys: readonly string[]) => `Deleted ${named(keys)}`,
  },
  deleted: {
    heading: 'Deleted flags',
    restore: 'Restore',
    restored: (key: string) => `Restored ${key}`,
    none: 'No deleted flags in the audit log.',
  },
  undo: {
    whole: 'Undo all',
    wholeImport: 'Undo import',
    many: (count: number, isCut: boolean) => `${isCut ? 'At least ' : ''}${count} changes in one step`,
    cut: (count: number) => `The list shows only ${count} of them.`,
    heading: 'Undo all of these changes?',
    text: 'Changed flags get their earlier settings back, and new ones are deleted. Flags that have changed since are left alone.',
    deletes: (count: number) =>
      `This deletes ${count === 1 ? 'a flag or segment' : `${count} flags and segments`}. Undo anyway?`,
    done: 'Change undone',
    kept: (count: number) => `Skipped ${flagCount(count)} with newer changes`,
    changedSince: (key = 'This') =>
      `${key} has newer changes to the same settings. Select a version in its history to roll back.`,
  },
  environment: {
    create: 'New environment',
    declare: 'Set up environments',
    declareNow: 'Set up',
    firstVisit: 'Separate testing from production before you create flags.',
    names: 'Environments',
    declareHint:
      'They apply to all namespaces. New flags start out off, and every change must specify its environment.',
    inAllNamespaces: (name: string) => `${name} in all namespaces`,
    createNow: 'Create environment',
    option: 'New environment…',
    name: 'Name',
    hint: 'For example staging or production. Your applications use this name.',
    wrong: 'Use letters, digits and . _ - / :',
    taken: (name: string) => `${name} already exists`,
    start: 'Start with',
    allOff: 'All flags off',
    inheriting: 'Flags that follow default, for a pull request',
    doneInheriting: (name: string) =>
      `Created ${name}. It stays in this list as long as a flag has its own settings there.`,
    copyOf: (name: string) => `The settings of ${name}`,
    done: (name: string) => `Created ${name}`,
    remove: (name: string) => `Delete ${name}…`,
    removeHeading: (name: string) => `Delete the environment ${name}?`,
    removeText: (switched: readonly string[], retargeted: readonly string[]) =>
      [
        'Applications that still use it will get the default settings.',
        ...(switched.length > 0 ? [`This turns ${countedKeys(switched)} on or off for them.`] : []),
        ...(retargeted.length > 0 ? [`This changes the rules or percentages of ${countedKeys(retargeted)}.`] : []),
      ].join(' '),
    deleted: (name: string) => `Deleted ${name}`,
  },
  variations: {
    schema: 'Allowed values (JSON Schema)',
    heading: 'Variations',
    type: 'Type',
    types: { boolean: 'Boolean', string: 'Text', number: 'Number', json: 'JSON' },
    name: 'Variation',
    value: 'Value',
    add: 'Add variation',
    remove: (name: string) => `Remove ${name}`,
    off: (environment: string) => `Off variation in ${environment}`,
    offAtStart: 'Off variation',
    optional: '(optional)',
    notSet: 'Not set',
    usedIn: (environments: readonly string[]) =>
      environments.length > 0 ? `Used in ${environments.join(', ')}` : 'Not used in any environment',
    asJson: 'Edit as JSON',
    asForm: 'Edit as form',
    noName: 'Enter a name',
    sameName: 'Another variation has this name',
    noNumber: 'Enter a number',
    allEqual: 'Enter different values.',
    noBoolean: 'Enter true or false',
  },
  several: {
    turnOn: (environment: string) => `Turn on in ${environment}`,
    turnOff: (environment: string) => `Turn off in ${environment}`,
    more: 'More actions',
    addTag: 'Add tag',
    setOwner: 'Set owner',
    copy: (from: string) => `Copy settings from ${from}`,
    to: 'To',
    tag: 'Tag',
    owner: 'Owner',
    heading: (action: string, count: number) => `${action}: ${flagCount(count)}`,
    done: (action: string, count: number) => `${action}: ${flagCount(count)}`,
  },
  faults: {
    rule: (number: number) => `Rule ${number}`,
    inEnvironment: (name: string) => `in ${name}`,
    sum: (percent: number) =>
      `the percentages add up to ${percent}%. ${percent > 100 ? `Remove ${round(percent - 100)}%` : `Add ${round(100 - percent)}%`}.`,
    noValue: 'enter at least one value',
    notSaved: 'Not saved yet:',
    notChanged: 'Nothing was changed.',
    moreWarnings: (count: number) => `${pluralize(count, 'more warning')}`,
    noSegment: 'enter a segment key',
  },
  prerequisites: {
    add: 'Add prerequisite',
    remove: 'Remove prerequisite',
    flag: 'Flag',
    variation: 'must serve',
  },
  switchSchedule: {
    heading: 'On/off schedule',
    at: 'Time',
    state: 'State',
    on: 'Turn on',
    off: 'Turn off',
    add: 'Add time',
  },
  existingUsers: {
    heading: 'Let existing users keep their variation',
    who: 'Existing users',
    dated: 'Users with an earlier date, such as their sign-up',
    stored: 'Users with a stored variation',
    attribute: 'Attribute with the date',
    keep: 'Keep their variation',
  },
  weeklyHours: {
    only: (hours: string) => `Only ${hours}`,
    add: 'Limit to weekly hours',
    remove: 'Remove weekly hours',
  },
} as const

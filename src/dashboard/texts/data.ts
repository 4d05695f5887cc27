import { counted } from '../../authoring/description/words.ts'

/** Segments, environments and imports. */
export const dataTexts = {
  segments: {
    create: 'New segment',
    segment: 'Segment',
    who: 'Members',
    usedBy: 'Used by',
    included: (count: number) => counted(count, 'included user'),
    excluded: (count: number) => counted(count, 'excluded user'),
    includedLabel: 'Included users (one key per line)',
    excludedLabel: 'Excluded users (one key per line)',
    findUser: 'Find a user',
    noUser: 'Not in this list',
    moreUsers: (count: number) => `and ${count.toLocaleString('en')} more`,
    removeUser: (user: string) => `Remove ${user}`,
    addUsers: 'Add users',
    removeUsers: 'Remove users',
    clear: 'Clear list',
    rounded: (id: string) =>
      `"${id}" is a number that a spreadsheet rounded. Format the column as text, and copy it again.`,
    decimal: (id: string) =>
      `"${id}" has decimals, which is unusual for a user ID. Format the column as text, and copy it again.`,
    joined: (user: string) => `"${user}" is one user. Separate several users with commas or line breaks.`,
    header: (name: string) => `"${name}" looks like a column header. Remove it if it is not a user.`,
    conditionLabel: 'Conditions for all other users',
    noCondition: 'Without a condition, only the included users are members.',
    allConditions: 'Other users are members if they match all of these conditions.',
    save: 'Save segment',
    remove: 'Delete segment',
    saved: (key: string) => `Segment ${key} saved`,
    removed: (key: string) => `Segment ${key} deleted`,
    changedMeanwhile: (name: string) =>
      `${name} changed this segment while you were editing. The form now has both sets of changes. Review them, then save again.`,
    emptyHeading: 'No segments',
    emptyText: 'A segment is a group of users that you can target in several flags.',
  },

  import: {
    into: (namespace: string) => `into ${namespace}`,
    environment: 'Import into',
    fromFile: 'The environments in the file',
    drop: 'Drop a file here',
    formats: 'Flags, flagd, Unleash, GO Feature Flag or LaunchDarkly',
    choose: 'Choose file',
    unreadable: (name: string, issue: string) =>
      `${name} ${issue}. Nothing was imported. Save it as UTF-8, and try again.`,
    reading: 'Reading the file ...',
    importing: 'Importing ...',
    noPreview: 'The changes appear here before you import them.',
    text: 'Or paste JSON or YAML',
    replace: 'Delete flags that are not in the file',
    skipInvalid: 'Skip invalid flags',
    look: 'Preview changes',
    plan: 'Preview',
    read: (format: string) => `Format: ${format}`,
    counts: (created: number, updated: number, unchanged: number, deleted: number) =>
      `${created} created, ${updated} changed, ${unchanged} unchanged, ${deleted} deleted`,
    leftOut: (shown: number, more: number) =>
      `The list shows ${counted(shown, 'change')}. The import makes ${more.toLocaleString('en')} more.`,
    go: 'Import',
    done: (count: number) => `${counted(count, 'change')} imported`,
    changes: { created: 'created', updated: 'changed', deleted: 'deleted' },
  },

  environments: {
    from: 'Compare',
    to: 'with',
    count: (differing: number, of: number) => `${differing.toLocaleString('en')} of ${counted(of, 'flag')} differ`,
    shown: (shown: number, of: number) => `${shown.toLocaleString('en')} of ${counted(of, 'difference')}`,
    differs: 'Differences',
    allDifferences: 'All differences',
    switchOnly: 'On/off only',
    other: 'Other differences',
    copy: 'Copy',
    copyKey: (key: string, to: string) => `Copy ${key} to ${to}`,
    copyTo: (name: string) => `Copy to ${name}`,
    copySelected: (count: number, to: string) => `Copy ${count.toLocaleString('en')} to ${to}…`,
    summary: (on: number, off: number, others: number) =>
      [on > 0 && `${counted(on, 'flag')} turned on`, off > 0 && `${off} turned off`, others > 0 && `${others} changed`]
        .filter(Boolean)
        .join(', '),
    endsRollout: 'Ends a running rollout',
    heading: (name: string, to: string) => `Copy ${name} to ${to}?`,
    text: (from: string) => `Users get the same variations as in ${from}.`,
    copied: (name: string, to: string) => `Copied ${name} to ${to}`,
    same: (from: string, to: string) => `No differences between ${from} and ${to}`,
    sameText: 'All flags have the same settings in both environments.',
    emptyHeading: 'Only one environment',
    emptyText: 'Environments such as staging and production have separate settings for each flag.',
  },
} as const

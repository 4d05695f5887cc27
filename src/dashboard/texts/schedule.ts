/** Scheduled changes of a flag. */
export const scheduleTexts = {
  schedule: {
    heading: 'Upcoming changes',
    plan: 'Schedule a change',
    now: 'now',
    when: 'When',
    who: 'Who gets it',
    audiences: {
      everyone: 'Everyone',
      percentage: 'A percentage of users',
      targeted: 'Only users who match a rule or target',
      off: 'No one: turn the flag off',
    },
    variation: 'Variation',
    percentage: 'Percentage',
    go: 'Schedule',
    done: (key: string, time: string) => `Scheduled a change to ${key} for ${time}`,
    cancel: (time: string) => `Cancel the change on ${time}`,
    withDraft: 'This also saves your other changes to this flag.',
    killed: 'A schedule cannot override the kill switch. Turn the flag on at 0% first, then schedule the launch.',
    past: 'Choose a time in the future.',
    noEffect: 'Users will already get this by then.',
    postpones: (time: string) => `This postpones the change that is scheduled for ${time}.`,
    automatic: 'A release or a bandit is setting the percentages. Pause it first.',
    noDefault: 'First choose a variation for users who match no rule.',
    result: 'Changes to',
  },
} as const

import { joinWithAnd, pluralize } from '../../authoring/description/words.ts'
import type { Load } from '../api/types.ts'

/** The nodes, and where a change has arrived. */
export const meshTexts = {
  arrived: {
    all: (nodes: number) => (nodes === 1 ? 'Saved' : `Saved on ${nodes} nodes`),
    some: (nodes: number, of: number) => `Saved on ${nodes} of ${pluralize(of, 'node')}`,
    down: (names: readonly string[]) =>
      `${names.length > 3 ? pluralize(names.length, 'node') : joinWithAnd(names)} ${names.length === 1 ? 'is' : 'are'} down.`,
  },

  mesh: {
    known: (count: number, name: string) => `${pluralize(count, 'node')}, as seen by ${name}`,
    standing: { agrees: 'Healthy', waits: 'Syncing', suspect: 'Not responding', dead: 'Down' },
    legend: { agrees: 'In sync', waits: 'Syncing', suspect: 'Not responding', dead: 'Down' },
    node: 'Node',
    state: 'State',
    root: 'Ruleset',
    behind: 'Behind',
    clock: 'Clock',
    away: (roundTrip: string) => `${roundTrip} round trip`,
    ownRegion: 'This region',
    otherRegion: (roundTrip: string) => `Another region, ${roundTrip} away`,
    version: 'Version',
    load: 'CPU',
    answers: 'Evaluations/s',
    loadText: ({ cpuPercent, memoryMb, evaluationsPerSecond }: Load) =>
      `${cpuPercent}% of one core, ${memoryMb} MB, ${pluralize(evaluationsPerSecond, 'evaluation')} per second`,
    worthALook: 'Needs attention',
    allWell: 'All nodes are healthy.',
    this: 'this node',
    ring: 'Ring',
    agree: 'in sync',
    haveTheWrite: 'saved the change',
    ringLabel: (agreeing: number, of: number) => `Ring of nodes: ${agreeing} of ${of} in sync`,
    lastWrite: 'Last change',
    slower: (ms: number, times: number) => `${ms} ms, shown ${times}× slower`,
    replay: 'Replay',
    wroteIt: 'this node, received the change',
    deadSince: (time: string) => `down since ${time}`,
    noAnswer: (age: string) => `no response for ${age}`,
    leftHint: (name: string, time: string) => `${name} left at ${time}.`,
    deadHint: (name: string, time: string) => `${name} has been down since ${time}.`,
    deadText: (address: string) => `Last address: ${address}. The node syncs when it reconnects.`,
    suspectHint: (name: string) => `${name} is not responding.`,
    suspectText: 'Other nodes are checking it. If none of them reaches it, its status changes to Down.',
    behindHint: (name: string, age: string) => `${name} has been out of sync for ${age}.`,
    behindText: 'It is syncing with the other nodes.',
    rulesetText: (flags: number, segments: number) => `${pluralize(flags, 'flag')}, ${pluralize(segments, 'segment')}`,
  },
} as const

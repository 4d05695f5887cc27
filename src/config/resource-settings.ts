import { defineSetting } from './option-parser.ts'
import { atLeast, readInteger, readSwitch } from './read-values.ts'

/** Limits for the memory, disk and network that a node uses. */
export const resourceSettings = {
  /**
   * The log also drops entries after `logDays`, so 100,000 entries suffice for 1,100 changes a day. In addition to its
   * share of `logMbMax`, an entry takes about 500 bytes on disk and 1 KB in memory. With different limits, the nodes
   * keep different entries and their roots differ.
   */
  logEntriesMax: defineSetting(
    {
      value: 'NUMBER',
      default: '100000',
      help: 'Maximum number of entries in the audit log; use the same value on all nodes.',
    },
    'a whole number from 1000 to 100000000',
    (text) => atLeast(1_000, readInteger(text, 100_000_000)),
  ),
  /**
   * Size of the compressed entries, in millions of bytes. An entry takes 400 bytes for a flag of 1 KB, and about a
   * fifth of the size of a large flag.
   */
  logMbMax: defineSetting(
    { value: 'MB', default: '100', help: 'Maximum size of the audit log; use the same value on all nodes.' },
    'a whole number from 1 to 100000',
    (text) => atLeast(1, readInteger(text, 100_000)),
  ),
  /** Fewer days would let ended sessions of people return. */
  logDays: defineSetting(
    {
      value: 'DAYS',
      default: '90',
      help: 'How many days the audit log keeps an entry; use the same value on all nodes.',
    },
    'a whole number from 90 to 3650',
    (text) => atLeast(90, readInteger(text, 3_650)),
  ),
  /**
   * Size of the registers, in millions of bytes. Prevents a key with the role write from filling the memory of all
   * nodes. The default allows about 50,000 flags with five environments. A node accepts larger rulesets from its peers.
   */
  rulesetMbMax: defineSetting(
    {
      value: 'MB',
      default: '100',
      help: 'Maximum stored size of all flags and segments. A node needs up to 20 times as much memory, or accepts less.',
    },
    'a whole number from 1 to 100000',
    (text) => atLeast(1, readInteger(text, 100_000)),
  ),
  /**
   * Limits the counts that a node sends and forwards. The node sends every 5 s if the budget allows it, and at least
   * every 60 s. 2 KB/s suffice for 1,000 active flags on 32 nodes once a minute, which is 5 GB a month.
   */
  usageBudget: defineSetting(
    {
      value: 'BYTES',
      default: '2048',
      help: 'Bytes per second for sending evaluation counts to other nodes, which happens every 5 to 60 s.',
    },
    'a whole number from 100 to 100000000',
    (text) => atLeast(100, readInteger(text, 100_000_000)),
  ),
  slowNetwork: defineSetting(
    {
      default: 'false',
      help: 'Send fewer probes, for slow or metered links. Three nodes notice a crash within 15 s, not 7.',
    },
    'true or false',
    readSwitch,
  ),
  /** On ext4, a change takes two flushes because the journal stores its time. With `fdatasync` there are three. */
  saveSeconds: defineSetting(
    {
      value: 'SECONDS',
      default: '0',
      help: "How long to buffer other nodes' changes before saving them, to reduce SD card wear. Local writes never wait.",
    },
    'a whole number from 0 to 3600',
    (text) => readInteger(text, 3_600),
  ),
  /** Counters cause most flushes of a node, which wear SD cards. */
  usageInMemory: defineSetting(
    {
      default: 'false',
      help: 'Keep evaluation counts in memory to reduce SD card wear. A restarted node gets them from its peers.',
    },
    'true or false',
    readSwitch,
  ),
}

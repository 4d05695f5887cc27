import type { Json, Operator, VendorOperator } from '../../src/evaluation/model/model.ts'

/* The values in which languages differ. Rules and contexts draw from the same lists, so that many conditions match. */

export const texts = [
  ...['', 'a', 'A', 'ab', 'pro', 'Pro', 'PRO ', 'DE', '10', '9', 'ann@example.com', 'line\nbreak', 'line\n'],
  // Lower case depends on the position of a sigma, and adds a character to a dotted I.
  ...['straße', 'STRASSE', 'İstanbul', 'i̇stanbul', 'istanbul', 'ΟΔΟΣ', 'οδος', 'οδοσ', 'Σ', 'ΑΣ.Α', 'K', 'k', 'É', 'é'],
  // The first is greater in UTF-16, and the second in UTF-8.
  ...['\uff5e', '😀', 'e\u0301', '日本語'],
]

export const numbers = [
  0,
  1,
  -1,
  2,
  3,
  7,
  -7,
  10,
  21,
  0.5,
  -0.5,
  2.5,
  0.1 + 0.2,
  1e-6,
  1e-7,
  1e21,
  1.5e300,
  2 ** 53 - 1,
]

const numberTexts = [
  ...['21', ' 2.1e1', '21.', '+21', '021', '.5', '-0', '1', '0', '\u00a021\ufeff', '\u008521', '\u001f21', '21\n'],
  ...['0x15', '2_1', '٢١', '1e', '.', '1e999', 'Infinity', 'inf', 'NaN', '9007199254740992', '9007199254740993'],
  ...['true', 'TRUE', 'False', ' true', 'null'],
]

const instants = [
  ...['2026-03-29T01:00:00Z', '2026-03-29T03:00:00+02:00', '2026-03-28t20:30:00-04:30', '2026-03-29 01:00:00.0019z'],
  ...[
    '2026-03-29',
    '2024-02-29',
    '2016-12-31T23:59:60Z',
    '0000-01-01',
    '1969-12-31T23:59:59.9Z',
    '2026-10-25T01:00:00Z',
  ],
  ...[1_774_746_000_000, '1774746000001'],
]

const invalidInstants = [
  ...['2026-02-29', '2026-13-01', '2026-03-00', '2026-03-29T01:00:00', '2026-03-29T24:00:00Z', '2026-03-29T01:00Z'],
  ...['2026-03-29T01:00:00.1234567891Z', '2026-03-29T01:00:00+24:00', '2026-03-29T01:00:00.Z', '2026-03-29\n'],
]

const versions = [
  ...[
    '0.0.0',
    '0.0.3',
    '0.0.4',
    '0.2.3',
    '0.3.0',
    '1.0.0',
    '1.2.3',
    '1.2.10',
    '1.3.0',
    '2.0.0',
    '10.0.0',
    'v1.2',
    'V2',
  ],
  ...[
    '1.2.3+build.5',
    ' 1.2.3 ',
    '1.2.3-alpha',
    '1.2.3-alpha.1',
    '1.2.3-alpha.beta',
    '1.2.3-2',
    '1.2.3-11',
    '1.2.3-0a',
  ],
  ...['1.2.4-alpha', '2.0.0-rc.1', '2-rc.1', '0.0.0-0', '1.2.3--'],
]

const invalidVersions = [
  '01.2.3',
  '1.2.3.4',
  '1.2.3-01',
  '1.2.3-',
  '1.2.3+',
  '1.2.3-a..b',
  '=1.2.3',
  '9007199254740992.0.0',
]

const ranges = [
  ...[
    '^1.2.3',
    '^0.2.3',
    '^0.0.3',
    '^0.0',
    '^0',
    '^1.x',
    '^1.2.3-alpha',
    '~1.2.3',
    '~1.2',
    '~1',
    '~> 1.2.3-2',
    '*',
    'x',
  ],
  ...['1.x', '1.2.*', '1', '=1.2', 'v1.2.3', '>1', '>1.2', '<=1.2', '<2', '>=1.2', '>*', '<=*', '>= 1.0.0  <2.0.0'],
  ...['1.2.3 - 2', '1.2 - 1.2.10', '* - 1.2', '1.2.3-alpha - 2.0.0-rc.1', '<1.0.0 || >=2.0.0-rc.1', '1.2.3-alpha || *'],
  ...['1.2.3+build', '>=0.0.0 <=0.0.0-1', '>1.2.3-alpha <1.3', '1.2.3-alpha ||'],
]

const addresses = [
  ...['10.1.2.3', '192.168.0.1', '0.0.0.0', '::1', '::', '2001:db8::1', '2001:DB8:0:0:0:0:0:1', 'fe80::1%eth0'],
  ...['::ffff:10.1.2.3', '::ffff:a01:203', '::10.1.2.3', '64:ff9b::10.1.2.3'],
]

const invalidAddresses = ['010.1.2.3', '10.1.2', '10.1.2.256', ' 10.1.2.3', '10.1.2.3/8', '1::2::3', 'fe80::1%a-b']

const blocks = ['10.0.0.0/8', '10.9.9.9/08', '0.0.0.0/0', '::/0', '2001:db8::/32', 'fe80::/10', '::ffff:10.0.0.0/104']

const patterns = [
  '^a',
  'o$',
  '^line$',
  '(?m)^break',
  'e.b',
  '^.$',
  '\\d+',
  '^\\w+$',
  '\\pL{3}',
  '(a+)+$',
  '\\bpro\\b',
  'k|é',
  '',
]

const structures: readonly Json[] = [
  ...[[], ['a'], ['a', 'pro'], ['PRO', 'DE'], [1, 21], ['21', 'true'], [true], [null], [['a']], ['1.2.3', '10.1.2.3']],
  ...[{}, { os: 'a' }, { os: 21, tags: ['a'] }, { os: '21', tags: ['a'] }, { os: null }],
  ...[
    [{ os: 'pro' }, { os: 'a' }],
    [{ os: 7 }, 'a'],
    ['2026-03-29', 0],
  ],
]

export const attributeValues: readonly Json[] = [
  ...[null, true, false, ...texts, ...numbers, ...numberTexts, ...instants, ...invalidInstants],
  ...[...versions, ...invalidVersions, ...addresses, ...invalidAddresses, ...structures],
]

/** Both changes of the clocks in Europe, one in America, and the turn of a week. */
export const times = [
  '2026-03-29T01:00:00Z',
  '2026-10-25T01:00:00Z',
  '2026-11-01T06:00:00Z',
  '2026-06-01T00:00:00Z',
].map(Date.parse)

export const timeZones = ['UTC', 'Europe/Berlin', 'America/New_York', 'Asia/Kathmandu', 'Australia/Lord_Howe']

export type OwnOperator = Exclude<Operator, VendorOperator>

/** The values that an operator accepts. An operator has `lists` if the number or order of its values matters. */
export type Operands = { readonly values: readonly Json[] } | { readonly lists: readonly (readonly Json[])[] }

const scalars = { values: [...texts, ...numbers, true, false, '21', 'true'] }
const ofTexts = { values: texts }
const ofNumbers = { values: [...numbers, '21'] }
const ofInstants = { values: [...instants, '-30d', '+1m', '-2h', '+30w'] }
const ofVersions = { values: versions }
const ofBlocks = { values: [...blocks, ...addresses] }
const sizes = { values: [0, 1, 2] }
const pairs = (...flat: number[]) => ({ lists: flat.flatMap((_, i) => (i % 2 === 0 ? [flat.slice(i, i + 2)] : [])) })

export const operands: Readonly<Record<OwnOperator, Operands>> = {
  eq: scalars,
  neq: scalars,
  in: scalars,
  notIn: scalars,
  contains: ofTexts,
  notContains: ofTexts,
  startsWith: ofTexts,
  endsWith: ofTexts,
  matches: { values: patterns },
  lt: ofNumbers,
  lte: ofNumbers,
  gt: ofNumbers,
  gte: ofNumbers,
  between: pairs(1, 21, -7, -0.5, 0, 0),
  modulo: pairs(10, 3, 2, 1, 1, 0.5, 0.1, 0, 7, 0),
  before: ofInstants,
  after: ofInstants,
  semverEq: ofVersions,
  semverNeq: ofVersions,
  semverLt: ofVersions,
  semverLte: ofVersions,
  semverGt: ofVersions,
  semverGte: ofVersions,
  semverRange: { values: ranges },
  cidr: ofBlocks,
  notCidr: ofBlocks,
  exists: { lists: [[]] },
  notExists: { lists: [[]] },
  arrayContainsAny: scalars,
  arrayContainsAll: { values: ['a', 'pro', 'DE', 1, 21, true, '21'] },
  textLt: ofTexts,
  textLte: ofTexts,
  textGt: ofTexts,
  textGte: ofTexts,
  sizeEq: sizes,
  sizeGt: sizes,
  sizeLt: sizes,
  eqJson: { values: [...structures, 'a', 21, true] },
  typeIs: { values: ['string', 'number', 'boolean', 'array', 'object'] },
}

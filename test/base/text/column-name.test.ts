import { expect, test } from 'vitest'
import { findColumnName } from '../../../src/base/text/column-name.ts'

test.each(['email', 'E-Mail', 'Email address', 'user_id', 'userId', 'targetingKey', 'id', 'username', 'Users'])(
  'the header %s is found in a list of users',
  (header) => expect(findColumnName([header, 'ann'])).toBe(header),
)

test.each([[['ann', 'bob@example.com', 'id-7', 'user1', 'keyless']], [['email']], [[]]])(
  'no user of %j is taken for a header',
  (users) => expect(findColumnName(users)).toBeUndefined(),
)

import { expect, test } from 'vitest'
import { rejectionOfDocument } from '../../../src/base/errors.ts'
import { withoutRequestAdvice } from '../../../src/base/text/request-advice.ts'

test.each([
  ['There is no flag "a.b". Create it with POST /flags.', 'There is no flag "a.b".'],
  [
    'Nothing was stored. Delete unused flags (GET /reports/stale), or others.',
    'Nothing was stored. Delete unused flags, or others.',
  ],
  ['Ask Ann. Repeat the request with ?propose=true to propose it.', 'Ask Ann.'],
  [rejectionOfDocument([]).message, 'The document contains errors. Nothing was imported. Correct them.'],
  ['The flag "a" already exists. If-None-Match allows only a new one.', 'The flag "a" already exists.'],
  ['The flag "a" already exists. Change it with PUT or PATCH.', 'The flag "a" already exists.'],
  ['Nothing was changed. Use PATCH with only the properties of your environment.', 'Nothing was changed.'],
  ['Sessions of people continue with POST /sign-in/renew.', 'Sessions of people continue with POST /sign-in/renew.'],
])('%j loses what only programs can do', (detail, shown) => {
  expect(withoutRequestAdvice(detail)).toBe(shown)
})

import { test } from 'vitest'
import { runClientProgram } from '../../compatibility/client-program.ts'
import { checkOut } from '../../support/check-out.ts'
import { testedReleases } from './earlier-programs.ts'

/** The first release has no client. */
const releases = testedReleases.filter((release) => release !== '8c66878')

test.each(releases)('a program of 2e21b59 uses the client of %s', (release) => runClientProgram(checkOut(release)))

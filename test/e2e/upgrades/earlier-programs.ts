import { lastRelease, releases } from '../../compatibility/recordings.ts'
import { checkOut } from '../../support/check-out.ts'
import { programOf } from '../../support/cluster/launch.ts'

/** The last release can itself differ from the last builds of 0.3.0 to 0.5.0, whose scripts must work too. */
export const recentReleases = process.env.CI_SHORT
  ? [lastRelease]
  : [...new Set(['8042f97', 'a274a80', '508efdd', lastRelease])]

/** The releases that join a mesh of current nodes. `.ci/run --all` tests all of them. */
export const testedReleases = process.env.CI_ALL ? releases : recentReleases

/** Returns the path of the server of a release, which it builds from git. */
export function buildRelease(release: string): string {
  return programOf(checkOut(release))
}

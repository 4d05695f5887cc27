import { accessTexts } from './texts/access.ts'
import { changesTexts } from './texts/changes.ts'
import { commonTexts } from './texts/common.ts'
import { dataTexts } from './texts/data.ts'
import { flagTexts } from './texts/flag.ts'
import { flagsTexts } from './texts/flags.ts'
import { frameTexts } from './texts/frame.ts'
import { meshTexts } from './texts/mesh.ts'
import { rulesTexts } from './texts/rules.ts'
import { scheduleTexts } from './texts/schedule.ts'
import { userTexts } from './texts/user.ts'

/**
 * The dashboard's strings, collected for translation. Add new ones to their area's file. Those with variables are
 * functions.
 */
export const texts = {
  ...accessTexts,
  ...changesTexts,
  ...commonTexts,
  ...dataTexts,
  ...flagTexts,
  ...flagsTexts,
  ...frameTexts,
  ...meshTexts,
  ...rulesTexts,
  ...scheduleTexts,
  ...userTexts,
} as const

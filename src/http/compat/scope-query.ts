import { z } from 'zod'
import { key } from '../schemas.ts'

/** The query of the routes for SDKs of other servers. Allows other parameters, which these SDKs send. */
export const vendorQuery = z.looseObject({ namespace: key.optional(), environment: key.optional() })

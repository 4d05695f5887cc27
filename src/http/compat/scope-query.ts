import { z } from 'zod'
import { key } from '../schemas.ts'

/** The query schema for vendor SDK routes. It allows unknown parameters, because these SDKs send their own. */
export const vendorQuery = z.looseObject({ namespace: key.optional(), environment: key.optional() })

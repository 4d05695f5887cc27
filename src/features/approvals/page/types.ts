export type { Proposal } from '../../../dashboard/api/types.ts'

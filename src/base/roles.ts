/** Ordered: each role includes the permissions of the roles before it. */
export const roles = ['evaluate', 'read', 'write', 'admin'] as const
export type Role = (typeof roles)[number]

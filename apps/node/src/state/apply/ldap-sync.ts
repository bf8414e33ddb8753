import type { Handlers } from '../applying.ts'

export const ldapSyncHandlers = {} satisfies Handlers

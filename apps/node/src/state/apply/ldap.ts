import type { Handlers } from '../applying.ts'

export const ldapHandlers = {} satisfies Handlers

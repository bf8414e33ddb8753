import type { Handlers } from '../applying.ts'

export const identityHandlers = {} satisfies Handlers

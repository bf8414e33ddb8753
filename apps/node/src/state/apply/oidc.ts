import type { Handlers } from '../applying.ts'

export const oidcHandlers = {} satisfies Handlers

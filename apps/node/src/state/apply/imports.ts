import type { Handlers } from '../applying.ts'

export const importHandlers = {} satisfies Handlers

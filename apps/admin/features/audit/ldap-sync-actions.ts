import type { ActionWords } from './action-words.ts'

export const ldapSyncActions: Record<string, ActionWords> = {}

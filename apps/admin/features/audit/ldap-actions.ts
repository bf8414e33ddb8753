import type { ActionWords } from './action-words.ts'

export const ldapActions: Record<string, ActionWords> = {}

import type { ActionWords } from './action-words.ts'

export const identityActions: Record<string, ActionWords> = {}

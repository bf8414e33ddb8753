import type { ActionWords } from './action-words.ts'

export const importActions: Record<string, ActionWords> = {}

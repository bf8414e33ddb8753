import type { ActionWords } from './action-words.ts'

export const oidcActions: Record<string, ActionWords> = {}

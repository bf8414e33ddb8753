import type { Part } from '../../data/part.ts'

export const importsPart = (_options: object): Part => ({ name: 'imports' })

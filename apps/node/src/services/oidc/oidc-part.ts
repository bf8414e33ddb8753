import type { Part } from '../../data/part.ts'

export const oidcPart = (_options: object): Part => ({ name: 'oidc' })

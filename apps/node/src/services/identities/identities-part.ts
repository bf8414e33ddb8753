import type { Part } from '../../data/part.ts'

export const identitiesPart = (_options: object): Part => ({ name: 'identities', api: { identities: {} } })

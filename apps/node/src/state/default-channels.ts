import { allowed } from '@holdfast/api/contract/policy'
import type { PersonRecord } from './directory.ts'

/** Programs, service accounts and roles without chat stay out. */
export const joinsDefaultChannels = ({ kind, role }: Pick<PersonRecord, 'kind' | 'role'>): boolean =>
  kind === 'person' && allowed('frame.sync', role)

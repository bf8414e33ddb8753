import { allowed } from '@holdfast/api/contract/policy'
import type { Directory, PersonRecord } from './directory.ts'

/** The setting with the ids of the channels that new people join. */
export const defaultChannelsSetting = 'defaultChannels'

export const defaultChannelIds = (directory: Pick<Directory, 'setting'>): readonly string[] =>
  directory.setting<string[]>(defaultChannelsSetting, [])

/** Programs, service accounts and roles without chat stay out. */
export const joinsDefaultChannels = ({ kind, role }: Pick<PersonRecord, 'kind' | 'role'>): boolean =>
  kind === 'person' && allowed('frame.sync', role)

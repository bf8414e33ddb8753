import type { GroupFacts } from '@holdfast/api/contract/permissions/channels'
import { factsOf } from './conversation.ts'
import type { Directory, PersonRecord } from './directory.ts'
import { facilitySettings } from './facility-settings.ts'

/** A group as the permission rules see it. */
export const groupFactsOf = (
  directory: Directory,
  groupId: string,
  person: Pick<PersonRecord, 'no'>,
): GroupFacts => ({
  channels: directory.channelsWithGroup(groupId).map((channel) => factsOf(channel, person)),
  hasFactorRule: Object.hasOwn(facilitySettings(directory).factorRules, groupId),
})

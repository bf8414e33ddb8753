/** The policy table's rows for channels. Channel roles and the setting `memberChannels` restrict the changes further. */
import { type Rule, talkers } from './policy-rule.ts'

export const channelPolicy = {
  'channels.list': { who: talkers, result: 'shows' },
  'channels.listAll': { who: ['owner', 'security', 'operator'], result: 'shows' },
  'channels.get': { who: talkers, result: 'shows' },
  'channels.membership': { who: talkers, result: 'shows' },
  'channels.members': { who: talkers, result: 'shows' },
  'channels.create': { who: ['owner', 'security', 'operator', 'helpdesk'], result: 'runs' },
  'channels.direct': { who: talkers, result: 'talks' },
  'channels.directGroup': { who: talkers, result: 'talks' },
  'channels.setDefault': { who: ['owner', 'security', 'operator'], result: 'runs' },
  'channels.update': {
    who: ['owner', 'security', 'operator'],
    result: {
      usually: 'runs',
      may: 'erases',
      when: ({ retentionDays, fileRetentionDays }) =>
        retentionDays !== undefined || fileRetentionDays !== undefined,
    },
  },
  'channels.archive': { who: ['owner', 'security', 'operator'], result: 'runs' },
  'channels.unarchive': { who: ['owner', 'security', 'operator'], result: 'runs' },
  'channels.mayCreate': { who: talkers, result: 'shows' },
  'channels.createOwn': { who: talkers, result: 'runs' },
  'channels.setTopic': { who: talkers, result: 'runs' },
  'channels.setArchived': { who: talkers, result: 'runs' },
  'channels.addMembers': { who: talkers, result: 'runs' },
  'channels.removeMembers': { who: talkers, result: 'runs' },
  'channels.setMemberRole': { who: talkers, result: 'runs' },
  'channels.join': { who: talkers, result: 'talks' },
  'channels.leave': { who: talkers, result: 'talks' },
} as const satisfies Record<string, Rule>

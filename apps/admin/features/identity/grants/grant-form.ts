import type { SettingKey, StaffRole } from '@holdfast/api/contract/grant-scopes'
import { type GrantCreate, type GrantPurpose, grantCreate } from '@holdfast/api/contract/grants'
import { retentionDaysSchema } from '@holdfast/api/contract/names'
import { setRoleInput } from '@holdfast/api/contract/people'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { translateText } from '../../../lib/text/translate-text.ts'
import { nobody } from '../pickers/people-field.tsx'
import type { Picked } from '../pickers/person-picker.tsx'

export const grantActions: { value: GrantPurpose['action']; label: string }[] = [
  { value: 'cluster.invite', label: t`Create a join code for a new node` },
  { value: 'cluster.remove', label: t`Remove a node` },
  { value: 'cluster.renewKeys', label: t`Rotate the cluster keys` },
  { value: 'edges.invite', label: t`Allow gateways to join` },
  { value: 'people.setRole', label: t`Assign a role to a person` },
  { value: 'people.erase', label: t`Erase a person` },
  { value: 'scope.settings', label: t`Change settings` },
  { value: 'scope.staff', label: t`Add people and change roles` },
  { value: 'scope.retention', label: t`Set channel retention` },
]

const { uses, days } = grantCreate.shape

const fields = z.object({
  action: z.custom<GrantPurpose['action']>(),
  person: z.array(z.custom<Picked>()),
  role: setRoleInput.shape.role,
  nodeId: z.string(),
  keys: z.array(z.custom<SettingKey>()),
  roles: z.array(z.custom<StaffRole>()),
  /** Empty: every channel. */
  channelId: z.string(),
  minDays: z.custom<number>(),
  uses: uses.unwrap(),
  days: days.unwrap(),
})
export type GrantForm = z.input<typeof fields>

export const noGrant: GrantForm = {
  action: 'cluster.invite',
  person: nobody,
  role: 'member',
  nodeId: '',
  keys: [],
  roles: [],
  channelId: '',
  minDays: 30,
  uses: 1,
  days: 7,
}

/** Only what the chosen action needs has to be filled in. */
export const grantForm = fields
  .superRefine(({ action, person, nodeId, keys, roles, minDays }, context) => {
    const miss = (path: string, message: string) =>
      context.addIssue({ code: 'custom', path: [path], message })
    if (action.startsWith('people.') && person.length === 0) miss('person', t`choose a person`)
    if (action === 'cluster.remove' && nodeId === '') miss('nodeId', t`choose a node`)
    if (action === 'scope.settings' && keys.length === 0) miss('keys', t`choose at least one setting`)
    if (action === 'scope.staff' && roles.length === 0) miss('roles', t`choose at least one role`)
    const fault = action === 'scope.retention' && retentionDaysSchema.safeParse(minDays).error?.issues[0]
    if (fault) miss('minDays', translateText(fault.message))
  })
  .transform((form): GrantCreate => ({ call: callOf(form), uses: form.uses, days: form.days }))

function callOf({ action, person, role, nodeId, keys, roles, channelId, minDays }: GrantForm): GrantPurpose {
  const id = person[0]?.id ?? ''
  switch (action) {
    case 'cluster.invite':
      return { action, input: { minutes: 60 } }
    case 'cluster.remove':
      return { action, input: { nodeId, stolen: false } }
    case 'cluster.renewKeys':
      return { action, input: {} }
    case 'edges.invite':
      return {
        action,
        input: { name: 'gateway', isNumbered: true, channels: null, groups: null, days: null, minutes: 60 },
      }
    case 'people.setRole':
      return { action, input: { id, role } }
    case 'people.erase':
      return { action, input: { id } }
    case 'scope.settings':
      return { action, input: { keys } }
    case 'scope.staff':
      return { action, input: { roles } }
    case 'scope.retention':
      return { action, input: { channels: channelId === '' ? null : [channelId], minDays } }
  }
}

import type { DeviceView } from '@holdfast/api/contract/devices'
import { deviceApprovalRefusal, deviceChangeRefusal } from '@holdfast/api/contract/permissions/accounts'
import { useUser } from '../../../session/use-permissions.ts'
import { useAllowed } from '../../../session/use-session.ts'

type Decision = 'approve' | 'revoke' | 'update' | 'setOfflineAlert'

const holderOf = ({ personId, personName, personRole, isSoleApprover }: DeviceView) => ({
  id: personId,
  name: personName,
  role: personRole,
  isSoleApprover,
})

/** The signed-in person's permissions on a device. */
export function useMayDecide(): Record<Decision, (device: DeviceView) => boolean> {
  const user = useUser()
  const may = useAllowed()
  const mayChange = (decision: Decision) => (device: DeviceView) =>
    may(`devices.${decision}`) && deviceChangeRefusal(user, holderOf(device)) === null
  return {
    approve: (device) => may('devices.approve') && deviceApprovalRefusal(user, holderOf(device)) === null,
    revoke: mayChange('revoke'),
    update: mayChange('update'),
    setOfflineAlert: mayChange('setOfflineAlert'),
  }
}

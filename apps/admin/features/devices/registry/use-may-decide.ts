import type { DeviceView } from '@holdfast/api/contract/devices'
import { allowed, mayDecideDeviceOf } from '@holdfast/api/contract/policy'
import { useSession } from '../../../session/use-session.ts'

/** What the signed-in person may decide about a device, as the node does. */
export function useMayDecide(): Record<'approve' | 'revoke', (device: DeviceView) => boolean> {
  const { personId, role } = useSession()
  const isOwn = (device: DeviceView) => device.personId === personId
  return {
    // An owner may be the only one who can; the node knows.
    approve: (device) =>
      allowed('devices.approve', role) &&
      mayDecideDeviceOf(role, device.personRole) &&
      (!isOwn(device) || role === 'owner'),
    revoke: (device) =>
      allowed('devices.revoke', role) && (isOwn(device) || mayDecideDeviceOf(role, device.personRole)),
  }
}

/** The device whose key signed a sign-in request. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { DeviceRecord, PersonRecord } from '../../state/directory.ts'

export const notYourKey =
  'This key does not belong to any of your devices. Sign in without it and enrol the device.'

export interface ShownDevice {
  device?: DeviceRecord
  refusal?: unknown
}

/** The device that was shown, if it is the person's; a browser may have the key of somebody else who uses it, too. */
export function ownDevice(
  { device, refusal }: ShownDevice,
  { person, isBrowser }: { person: PersonRecord; isBrowser: boolean },
): DeviceRecord | null {
  const isOwn = device?.personId === person.id
  if (isBrowser) return isOwn && device.status !== 'revoked' ? device : null
  if (refusal !== undefined) throw refusal
  if (device === undefined) return null
  if (!isOwn) throw new HoldfastError('proof-invalid', notYourKey)
  if (device.status === 'revoked')
    throw new HoldfastError('device-revoked', `The device ${device.name} was revoked; ask an administrator.`)
  return device
}

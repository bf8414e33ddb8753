/** The device whose key signed a sign-in request. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { DeviceRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import type { DpopVerifier } from '../../../trust/dpop.ts'

export const notYourKey =
  'This key does not belong to any of your devices. Sign in without it and enrol the device.'

export interface ShownDevice {
  device?: DeviceRecord
  refusal?: unknown
}

/** Finds the device whose key signed the DPoP proof. Errors are returned, so that the credential check can come first. */
export async function shownDevice(
  { dpop, directory }: { dpop: DpopVerifier; directory: Directory },
  proof: string | undefined,
  call: string,
): Promise<ShownDevice> {
  if (proof === undefined) return {}
  try {
    const { thumbprint } = await dpop.verify(proof, { method: 'POST', path: `/trpc/${call}` })
    const device = directory.devicesByThumbprint.get(thumbprint)
    return device ? { device } : { refusal: new HoldfastError('proof-invalid', notYourKey) }
  } catch (error) {
    return { refusal: error }
  }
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

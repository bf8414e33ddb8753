/** Why a sign-in fails at an edge node during an outage. None of these means that the password is wrong. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { OfflineSessions } from '../../../../edge/sessions/offline-sessions.ts'

const refusal = (reason: string) =>
  new HoldfastError('no-quorum', `The link to the core is down, and ${reason}`)

/**
 * Checked before the password, so that these attempts neither count as guesses nor reveal anything to a client without the user's
 * device. Null: the password decides.
 */
export function offlineRefusal(
  { leaseMs, isLeaseOver }: Pick<OfflineSessions, 'leaseMs' | 'isLeaseOver'>,
  { hasDevice, hasPassword }: { hasDevice: boolean; hasPassword: boolean },
): HoldfastError | null {
  if (leaseMs === 0) return refusal('offline sign-in is turned off. Try again when the link is restored.')
  if (isLeaseOver)
    return refusal(
      `this site's ${leaseMs / 3_600_000}-hour lease for offline sign-in has ended. Try again when the link is restored.`,
    )
  if (!hasDevice)
    return refusal(
      'this site does not know this device as an approved device of this user. Use one on which you have signed in here before, or wait until the link is restored.',
    )
  return hasPassword
    ? null
    : refusal(
        'this site has no cached password for you, because you have not signed in here with a password since your account last changed. Try again when the link is restored.',
      )
}

export const cachedPasswordDiffers = () =>
  refusal(
    'this password differs from the one that you last used at this site. A password changed during the outage works only when the link is restored.',
  )

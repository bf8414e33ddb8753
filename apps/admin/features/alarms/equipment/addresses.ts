import { networkSchema, overlaps } from '@holdfast/api/contract/networks'
import { addressesRefusal, type Program } from '@holdfast/api/contract/permissions/programs'
import { maxNetworks, type ProgramView } from '@holdfast/api/contract/tokens'
import { t } from '@lingui/core/macro'

type Equipment = Pick<ProgramView, 'displayName' | 'status' | 'can' | 'networks' | 'tokens'>

/** The equipment in service that has this address, or a part of this network. */
export const equipmentAt = <Row extends Equipment>(
  programs: readonly Row[],
  network: string,
): Row | undefined =>
  programs.find(
    ({ can, status, tokens, networks }) =>
      can.includes('device') &&
      status === 'active' &&
      tokens.length > 0 &&
      networks.some((each) => overlaps(each, network)),
  )

export const hasEditableAddresses = (program: Program): boolean => addressesRefusal(program) === null

export const splitAddresses = (text: string): string[] => [...new Set(text.split(/[\s,]+/).filter(Boolean))]

/** A node attributes an address to 1 program, so a second one would never receive an alarm. */
export function addressError(text: string, others: readonly Equipment[]): string | null {
  const networks = splitAddresses(text)
  if (networks.length === 0 || networks.some((each) => !networkSchema.safeParse(each).success))
    return t`Enter an IP address such as 10.0.1.7, or a network such as 10.0.1.0/24.`
  if (networks.length > maxNetworks) return t`Enter at most ${maxNetworks} addresses.`
  for (const address of networks) {
    const name = equipmentAt(others, address)?.displayName
    if (name !== undefined)
      return t`${name} already uses ${address}. Each address can belong to only one source.`
  }
  return null
}

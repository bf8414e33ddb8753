import { isIP } from 'node:net'
import type { DnsRecord, DnsView } from '@holdfast/api/contract/dns'
import { checkHost, hostOf } from '@holdfast/api/contract/domain'
import { lanAddresses } from '../../../platform/addresses.ts'
import type { Directory } from '../../../state/directory.ts'
import { sharedAddressOf } from '../../../state/shared-address.ts'

/**
 * The nodes' names: each by its own, and by the domain itself the shared address or else all of them.
 * @param ownAddresses of this node's machine, best first, for one that no other node has asked for its address
 */
export function dnsRecords(directory: Directory, ownAddresses = lanAddresses()): DnsView {
  const domain = directory.settings.get('domain')
  if (domain === null) return { domain, records: [] }
  const nodes = [...directory.nodes.values()].flatMap(({ name, address }) => {
    const at = address ?? ownAddresses[0]
    return at === undefined ? [] : [{ host: hostOf(name, domain), at }]
  })
  /** Every node answers for these. */
  const shared = [domain, checkHost(domain)]
  const sharedAddress = sharedAddressOf(directory)?.address
  const records = nodes.flatMap(({ host, at }): DnsRecord[] => {
    const type = typeOf(at)
    // A name in the domain says nothing of where it is; another one may be followed.
    if (type === 'CNAME')
      return at === host || at.endsWith(`.${domain}`) ? [] : [{ name: host, type, value: at }]
    return [host, ...(sharedAddress ? [] : shared)].map((name) => ({ name, type, value: at }))
  })
  if (sharedAddress)
    records.push(...shared.map((name): DnsRecord => ({ name, type: 'A', value: sharedAddress })))
  return {
    domain,
    records: records.toSorted((a, b) => shared.indexOf(a.name) - shared.indexOf(b.name)),
  }
}

const typeOf = (address: string): DnsRecord['type'] => {
  const version = isIP(address)
  return version === 0 ? 'CNAME' : version === 4 ? 'A' : 'AAAA'
}

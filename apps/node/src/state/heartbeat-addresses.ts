/**
 * A device with several addresses may be several machines, and one of them can fail while the others keep sending. Each address that is
 * listed by itself therefore has its own heartbeat. A network does not, because the addresses in it may change.
 */
import { addressAlarmKey, heartbeatAlarmKey } from '@holdfast/api/contract/heartbeats'
import type { Directory, PersonRecord } from './directory.ts'
import { coreSupports } from './feature-gates.ts'

type Lookup = Pick<Directory, 'sources' | 'nodes' | 'settings'>

const listed = new WeakMap<PersonRecord, readonly string[]>()

/** In the notation in which a socket reports them. */
function singleAddresses({ can, networks }: PersonRecord): string[] {
  if (!can?.includes('device') || networks.length < 2) return []
  const addresses = networks
    .map((each) => each.replace(each.includes(':') ? /\/128$/ : /\/32$/, ''))
    .filter((each) => !each.includes('/'))
    .map((each) => URL.parse(`http://[${each}]`)?.hostname.slice(1, -1) ?? each)
  return [...new Set(addresses)]
}

/** The addresses of a source that have their own heartbeat. */
export function heartbeatAddresses(directory: Lookup, program: PersonRecord): readonly string[] {
  if (directory.sources.get(program.id).heartbeatEveryMs === null) return []
  const addresses = listed.getOrInsertComputed(program, singleAddresses)
  return addresses.length > 0 && coreSupports(directory, 'addressHeartbeats') ? addresses : []
}

/** The keys of the alarms that the nodes raise when the source, or one of its addresses, is silent. */
export const silenceKeys = (directory: Lookup, program: PersonRecord): string[] =>
  directory.sources.get(program.id).heartbeatEveryMs === null
    ? []
    : [heartbeatAlarmKey, ...heartbeatAddresses(directory, program).map(addressAlarmKey)]

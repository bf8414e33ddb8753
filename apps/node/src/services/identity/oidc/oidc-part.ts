import { HoldfastError } from '@holdfast/api/contract/errors'
import type { OidcApi } from '@holdfast/api/contract/oidc'
import type { Part } from '../../../data/part.ts'
import { randomToken } from '../../../platform/random.ts'
import { keptAuthorities } from '../../../trust/files.ts'
import { FactorKey } from '../factors/factor-key.ts'
import { type FlowOptions, OidcFlows } from './flows.ts'
import { OidcSettings, type SettingsOptions } from './settings.ts'
import { OidcTickets, type TicketOptions } from './tickets.ts'

export type OidcOptions = Omit<SettingsOptions & TicketOptions & FlowOptions, 'key' | 'settings' | 'tickets'>

export function oidcPart(shared: OidcOptions): Part & { api: { oidc: OidcApi } } {
  const { directory, proposer, folder } = shared
  const authorities = () => authoritiesOf(folder.path)
  // Core nodes can open this key, and edge nodes cannot.
  const key = new FactorKey({ directory, proposer, authorities, random: randomToken })
  const settings = new OidcSettings({ ...shared, key })
  const tickets = new OidcTickets({ ...shared, key })
  const flows = new OidcFlows({ ...shared, key, settings, tickets })
  const oidc: OidcApi = {
    get: (origin) => settings.get(origin),
    set: (value, caller, origin) => settings.set(value, caller, origin),
    remove: (value, caller, origin) => settings.remove(value, caller, origin),
    test: (value, origin) => settings.test(value, origin),
    offer: () => settings.offer(),
    begin: (value, origin, caller) => flows.begin(value, origin, caller),
    beginLink: (origin, caller) => flows.beginLink(origin, caller),
    finish: (value, origin, caller) => flows.finish(value, origin, caller),
    login: (value, origin, caller) => tickets.login(value, origin, caller),
    prove: (value, caller) => tickets.prove(value, caller),
  }
  // Terminal requests and failed attempts are in the memory of the `auth` service's process.
  return { name: 'oidc', service: 'auth', api: { oidc } }
}

/** A node receives the CA's key shortly after it becomes a voter. */
function authoritiesOf(dataFolder: string) {
  try {
    return keptAuthorities(dataFolder)
  } catch (error) {
    if (!(error instanceof HoldfastError) || error.code !== 'busy') throw error
    throw new HoldfastError(
      'busy',
      'This node is still joining the cluster and cannot handle single sign-on yet. Try again, or use another node.',
      { retryAfterMs: 1000 },
    )
  }
}

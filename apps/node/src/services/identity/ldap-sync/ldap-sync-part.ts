import type { Part } from '../../../data/part.ts'
import { type LdapSourceOptions, ldapSource } from '../ldap/ldap-source.ts'
import { LdapSync, type LdapSyncOptions } from './ldap-sync.ts'

const tickMs = 5000

export function ldapSyncPart(options: Omit<LdapSyncOptions, 'source'> & LdapSourceOptions): Part {
  const sync = new LdapSync({ ...options, source: ldapSource(options) })
  const tick = () =>
    sync.tick().catch((error) => options.logger.warn({ err: error }, 'the scheduled directory sync failed'))
  let timer: NodeJS.Timeout | undefined
  return {
    name: 'ldap-sync',
    api: { ldapSync: sync },
    start() {
      timer = setInterval(tick, tickMs).unref()
    },
    stop: () => clearInterval(timer),
  }
}

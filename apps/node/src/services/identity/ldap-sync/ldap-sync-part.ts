import type { Part } from '../../../data/part.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { type LdapSourceOptions, ldapSource } from '../ldap/ldap-source.ts'
import { LdapSync, type LdapSyncOptions } from './ldap-sync.ts'

const tickMs = 5000
const stalledAfterMs = 30 * 60_000

export function ldapSyncPart(options: Omit<LdapSyncOptions, 'source'> & LdapSourceOptions): Part {
  const sync = new LdapSync({ ...options, source: ldapSource(options) })
  const job = new Job({ name: 'directory-sync', everyMs: tickMs, stalledAfterMs, run: () => sync.tick() })
  return { name: 'ldap-sync', api: { ldapSync: sync }, jobs: [job] }
}

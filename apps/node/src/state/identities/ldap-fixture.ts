/** Payloads of the commands for the directory connection, for property tests. */
import { ldapConfig, ldapPresets } from '@holdfast/api/contract/ldap'
import * as fc from 'fast-check'

export const sampleLdapConfig = ldapConfig.parse({
  kind: 'openldap',
  ...ldapPresets.openldap,
  urls: ['ldaps://ldap.internal'],
  bindDn: 'cn=reader,dc=internal',
  userBase: 'dc=internal',
})

const version = fc.nat({ max: 2 })
const mappings = fc.subarray([
  { external: 'cn=watch,dc=internal', role: 'operator' },
  { external: 'cn=crew,dc=internal', group: 'missing' },
])

export const ldapPayloads = {
  'ldap.set': fc.record({
    version,
    stored: mappings.map((each) => ({
      config: { ...sampleLdapConfig, mappings: each },
      sealedPassword: 'sealed',
    })),
    caFingerprints: fc.constant([]),
    hasNewPassword: fc.boolean(),
  }),
  'ldap.remove': fc.record({ version }),
}

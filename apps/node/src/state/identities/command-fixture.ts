/** Payloads of the commands for identity providers, for property tests. */
import { identityPayloads } from './identity-fixture.ts'
import { ldapPayloads } from './ldap-fixture.ts'
import { ldapSyncPayloads } from './ldap-sync-fixture.ts'
import { oidcPayloads } from './oidc-fixture.ts'

export const providerPayloads = { ...identityPayloads, ...ldapPayloads, ...ldapSyncPayloads, ...oidcPayloads }

/** Asks a directory as a node would, without starting one. */
import type { LdapConfig } from '@holdfast/api/contract/ldap'
import { diagnose } from '../../src/services/identity/ldap/diagnose.ts'
import { LdapServers } from '../../src/services/identity/ldap/servers.ts'
import type { LdapSession, SessionOptions } from '../../src/services/identity/ldap/session.ts'
import type { TestDirectory } from './test-directory.ts'

/** Hang guards. */
const timeouts = { connectMs: 60_000, requestMs: 60_000 }

export function testSource(
  { config, bindPassword }: Pick<TestDirectory, 'config' | 'bindPassword'>,
  changes: Partial<LdapConfig> = {},
  more: Partial<SessionOptions> = {},
) {
  const options = { config: { ...config, ...changes }, bindPassword, clock: Date, timeouts, ...more }
  const servers = new LdapServers()
  const ask = <T>(work: (session: LdapSession) => Promise<T>) => servers.ask(options, work)
  return {
    options,
    ask,
    authenticate: (name: string, password: string) => ask((session) => session.authenticate(name, password)),
    find: (name: string) => ask((session) => session.find(name)),
    users: () => ask(async (session) => await session.withGroups(await session.userEntries())),
    test: (user?: string) => diagnose(options, user),
  }
}

export const mapped = (...dns: string[]): Pick<LdapConfig, 'mappings'> => ({
  mappings: dns.map((external) => ({ external, role: 'operator' })),
})

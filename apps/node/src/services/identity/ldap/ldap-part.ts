/** The API for the directory connection. */
import type { LdapApi, LdapConfig, LdapSettings } from '@holdfast/api/contract/ldap'
import type { Part } from '../../../data/part.ts'
import { callerActor } from '../../../state/commands.ts'
import { ldapConfigOf } from '../../../state/identities/ldap-settings.ts'
import { caFingerprints } from '../../../trust/certificate-problem.ts'
import { BindPassword } from './bind-password.ts'
import type { LdapSourceOptions } from './ldap-source.ts'
import { LdapServers, readTimeouts } from './servers.ts'

export function ldapPart(options: LdapSourceOptions): Part {
  const { clock, directory, folder, proposer } = options
  const password = new BindPassword(options)
  const servers = new LdapServers()
  const get = (): LdapSettings => ({
    version: directory.settings.version('ldap.config'),
    config: ldapConfigOf(directory),
  })
  const checked = async (draft: Parameters<BindPassword['credentials']>[0]) => {
    const credentials = password.credentials(draft)
    await checkSyntax(credentials.config)
    return { ...credentials, clock, timeouts: readTimeouts }
  }
  const ldap: LdapApi = {
    get,
    async set({ version, ...draft }, caller) {
      const { config, bindPassword } = await checked(draft)
      await proposer.propose('ldap.set', callerActor(caller), {
        version,
        stored: { config, sealedPassword: await password.seal(bindPassword) },
        caFingerprints: caFingerprints(config.ca),
        hasNewPassword: draft.bindPassword !== undefined,
      })
      return get()
    },
    async remove({ version }, caller) {
      await proposer.propose('ldap.remove', callerActor(caller), { version })
      return get()
    },
    async test({ user, ...draft }) {
      const { diagnose } = await import('./diagnose.ts')
      return { node: folder.identity.nodeName, ...(await diagnose(await checked(draft), user)) }
    },
    groups: async ({ text, ...draft }) =>
      await servers.ask(await checked(draft), ({ groups }) => groups.search(text)),
  }
  return { name: 'ldap', api: { ldap } }
}

/** @throws HoldfastError `bad-request` for the faults that the schema cannot detect */
async function checkSyntax(config: LdapConfig): Promise<void> {
  const { configuredFilter } = await import('./filters.ts')
  configuredFilter(config, 'userFilter')
  configuredFilter(config, 'groupFilter')
  caFingerprints(config.ca)
}

/** Accounts from a real directory, a real OpenID provider and a Mattermost export. */
import type { OidcRedirect } from '@holdfast/api/contract/oidc'
import { startOidcProvider } from '../../identity/oidc-provider.ts'
import { startSlapd } from '../../identity/slapd.ts'
import { directoryUsers } from '../../identity/test-directory.ts'
import { ExportBuilder, exportStartsAt } from '../../import/export-builder.ts'
import { importExport } from '../operations.ts'
import { ownerName, type Recording } from './recording.ts'

const portOf = (url = '') => Number(new URL(url).port)

/** Leaves kari with a cached password and a mapped group and role, and åse suspended by the sync. @returns the server's port */
export async function addDirectory(recording: Recording): Promise<number> {
  await using directory = await startSlapd()
  const { id: group } = await recording.mutate('groups.create', { name: 'watch' })
  await recording.addChannel('watch-room', [], { groups: [group] })
  const mappings = [{ external: directory.groupDn('officers'), group, role: 'helpdesk' }]
  const config = { ...directory.config, mappings, createAccounts: true, offlineHours: 96 }
  await recording.mutate('ldap.set', { version: 0, config, bindPassword: directory.bindPassword })
  await recording.mutate('ldapSync.run')
  await directory.setDisabled(directoryUsers.ase.name, true)
  const { hold } = await recording.mutate<{ hold: { confirmation: string } | null }>('ldapSync.run')
  if (hold !== null) await recording.mutate('ldapSync.run', { confirm: hold.confirmation })
  const { name, password } = directoryUsers.kari
  const { person } = await recording.core.signIn({ id: '', name, password })
  recording.accounts.push({ id: person.id, name, password })
  return portOf(config.urls[0])
}

/** Leaves nils linked by a sign-in, and the imported user ivar with a link that awaits one. @returns the provider's port */
export async function addSingleSignOn(recording: Recording): Promise<number> {
  const { core } = recording
  await using provider = await startOidcProvider({ redirectUris: [`${core.url}/sso`] })
  const { id: group } = await recording.mutate('groups.create', { name: 'office' })
  const config = {
    ...provider.settings.config,
    label: 'Kaldvik ID',
    mappings: [{ external: 'everybody', group }],
  }
  await recording.mutate('oidc.set', { version: 0, ...provider.settings, config })
  const { url, flow } = await core.mutate<OidcRedirect>(null, 'oidc.begin', { purpose: 'sign-in' })
  const { query } = await provider.browser().authorize(url, 'nils')
  const { ticket } = await core.mutate<{ ticket: string }>(null, 'oidc.finish', { flow, query })
  await core.mutate(null, 'oidc.login', { ticket })
  await recording.mutate('identities.link', {
    provider: 'oidc',
    people: [{ person: 'ivar', name: 'ivar.aasen' }],
  })
  return portOf(provider.issuer)
}

export async function addImport(recording: Recording): Promise<void> {
  const create_at = exportStartsAt + 1000
  const path = await new ExportBuilder()
    .team()
    .channel('workshop', { type: 'P', header: 'Repairs' })
    .user('ivar', ['!workshop'])
    .user('anna', ['workshop'])
    .user(ownerName, ['workshop'])
    .post('workshop', 'ivar', 'The **winch** is repaired', {
      is_pinned: true,
      replies: [{ user: 'anna', message: 'Thanks', create_at }],
      reactions: [{ user: 'anna', emoji_name: '+1', create_at }],
      attachments: [{ path: 'winch.txt' }, { path: 'missing.txt' }],
    })
    .file('winch.txt', 'Brake replaced\n')
    .directChannel(['ivar', 'anna'])
    .directPost(['ivar', 'anna'], 'ivar', 'An imported direct message')
    .writeZip(recording.paths.chatExport)
  const { state, error } = await importExport(recording.core, await recording.token(ownerName), path)
  if (state !== 'done') throw new Error(`The import failed: ${error}`)
}

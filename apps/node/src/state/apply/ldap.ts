/** The connection to the site's LDAP directory. */
import type { LdapConfig } from '@holdfast/api/contract/ldap'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import { ldapConfigOf } from '../identities/ldap-settings.ts'
import { neverSynced } from '../identities/ldap-sync-state.ts'
import type { Setting } from '../settings/table.ts'
import { storeSetting } from '../store-setting.ts'

type Mapping = LdapConfig['mappings'][number]

/** Keeps the audit event below its size limit. */
const maxAuditedMappings = 20

function checkVersion({ directory }: Applying, version: number): void {
  if (directory.settings.version('ldap.config') !== version)
    refuse('conflict', 'Someone else changed the directory settings; reload them and try again.')
}

function dropCachedPasswords(applying: Applying): void {
  applying.run('UPDATE identity SET cachedHash = NULL WHERE cachedHash NOT NULL')
}

/** The mappings that `others` lacks, those with a role first. */
const difference = (mappings: readonly Mapping[], others: readonly Mapping[]): Mapping[] =>
  mappings
    .filter((a) => !others.some((b) => a.external === b.external && a.group === b.group && a.role === b.role))
    .sort((a, b) => Number(Boolean(b.role)) - Number(Boolean(a.role)))

const set: Handler<{
  version: number
  stored: Setting<'ldap.config'>
  caFingerprints: string[]
  hasNewPassword: boolean
}> = (applying, { version, stored, caFingerprints, hasNewPassword }, actor) => {
  checkVersion(applying, version)
  const { groups } = applying.directory
  const { ca: _, mappings, ...settings } = stored.config
  const previous = ldapConfigOf(applying.directory)?.mappings ?? []
  const added = difference(mappings, previous)
  for (const { external, group } of added)
    if (group && !groups.has(group))
      refuse('not-found', `The group in the mapping for ${external} does not exist.`)
  const describe = (changed: readonly Mapping[]) =>
    changed.slice(0, maxAuditedMappings).map(({ external, group, role }) => {
      const targets = [group && `group ${groups.get(group)?.name ?? group}`, role && `role ${role}`]
      return `${external.slice(0, 256)}: ${targets.filter(Boolean).join(', ')}`
    })
  storeSetting(applying, 'ldap.config', stored)
  if (settings.offlineHours === 0) dropCachedPasswords(applying)
  applying.audit(actor, {
    action: 'directory.configured',
    target: 'facility',
    detail: {
      ...settings,
      caFingerprints,
      hasNewPassword,
      mappings: mappings.length,
      mappingsAdded: describe(added),
      mappingsRemoved: describe(difference(previous, mappings)),
    },
  })
}

/** Accounts keep their identities, so connecting the same directory again restores their sign-in. */
const remove: Handler<{ version: number }> = (applying, { version }, actor) => {
  checkVersion(applying, version)
  const { urls } = ldapConfigOf(applying.directory) ?? refuse('not-found', 'No directory is connected.')
  storeSetting(applying, 'ldap.config', null)
  storeSetting(applying, 'ldap.sync', neverSynced)
  dropCachedPasswords(applying)
  applying.audit(actor, { action: 'directory.removed', target: 'facility', detail: { urls } })
}

export const ldapHandlers = {
  'ldap.set': { apply: set, by: 'person' },
  'ldap.remove': { apply: remove, by: 'person' },
} satisfies Handlers

/** The settings of the directory connection as flags. Each flag changes one setting and keeps the others. */

import {
  keepsBindPassword,
  type LdapConfig,
  type LdapDraft,
  type LdapKind,
  ldapConfig,
  ldapDefaults,
  ldapKinds,
  ldapPresets,
  ldapUrl,
  maxLdapUrls,
} from '@holdfast/api/contract/ldap'
import { maxPushCaBytes } from '@holdfast/api/contract/tokens'
import { type Command, InvalidArgumentError } from 'commander'
import { matching, oneOf } from '../arguments.ts'
import { UsageError } from '../errors.ts'
import { readShortFile } from '../files.ts'
import { readPassword } from '../secrets.ts'
import { durationIn } from '../time-arguments.ts'

export interface ConfigFlags extends Partial<Omit<LdapConfig, 'urls' | 'ca' | 'groupBase' | 'mappings'>> {
  url?: string[]
  ca?: string | false
  groupBase?: string | false
  bindPasswordFile?: string
}

export const notConnected = 'No directory is connected. To connect one, see: holdfast directory set --help'

const { shape } = ldapConfig
const requiredFlags = { kind: '--kind', url: '--url', bindDn: '--bind-dn', userBase: '--user-base' } as const

const presetOptions = [
  ['--user-filter <filter>', 'userFilter', 'LDAP filter for the users who may sign in'],
  ['--id-attribute <name>', 'idAttribute', 'attribute that identifies a user across renames'],
  ['--name-attribute <name>', 'nameAttribute', 'attribute with the sign-in name'],
  ['--display-name-attribute <name>', 'displayNameAttribute', 'attribute with the display name'],
  ['--group-filter <filter>', 'groupFilter', 'LDAP filter for groups'],
  ['--member-attribute <name>', 'memberAttribute', 'attribute with a group’s members'],
] as const

function addUrl(text: string, before: readonly string[] = []): string[] {
  if (before.length === maxLdapUrls) throw new InvalidArgumentError(`Enter at most ${maxLdapUrls} servers.`)
  return [...before, matching(ldapUrl)(text)]
}

export function withConnectionOptions(command: Command): Command {
  command
    .option(
      '--kind <kind>',
      `${ldapKinds.join(' or ')}; presets the filters and attributes`,
      oneOf(ldapKinds),
    )
    .option(
      '--url <url>',
      `ldaps://HOST[:PORT], or ldap://HOST[:PORT] for StartTLS; repeat for up to ${maxLdapUrls} replicas`,
      addUrl,
    )
    .option('--ca <file>', 'PEM file with the directory’s CA')
    .option('--no-ca', 'trust the public and system CAs')
    .option('--bind-dn <dn>', 'DN of a read-only service account', matching(shape.bindDn))
    .option(
      '--bind-password-file <file>',
      'file with its password; - reads standard input; needed for a new server, CA or bind DN',
    )
    .option('--user-base <dn>', 'DN that contains the users', matching(shape.userBase))
    .option('--group-base <dn>', 'DN that contains the groups', matching(shape.userBase))
    .option('--no-group-base', 'search for groups in the user base')
  for (const [flag, field, description] of presetOptions)
    command.option(flag, description, matching(shape[field]))
  return command
}

export function withAccountOptions(command: Command): Command {
  const hours = shape.offlineHours.unwrap()
  const minutes = shape.syncMinutes.unwrap()
  return command
    .option(
      '--offline-hours <hours>',
      `validity of the last sign-in while the directory is unreachable; 0: none; initially ${ldapDefaults.offlineHours}`,
      durationIn('h', 0, hours.maxValue ?? 0),
    )
    .option(
      '--sync-minutes <minutes>',
      `interval of the scheduled sync; 0: only on request; initially ${ldapDefaults.syncMinutes}`,
      durationIn('m', 0, minutes.maxValue ?? 0),
    )
    .option('--create-accounts', 'let the sync create accounts before their first sign-in')
    .option('--no-create-accounts', 'create each account at its first sign-in')
}

/** Another kind brings its own presets. @throws UsageError */
export async function changedConfig(saved: LdapConfig | null, flags: ConfigFlags): Promise<LdapConfig> {
  const missing = Object.entries(requiredFlags).filter(([name]) => !(name in flags))
  if (saved === null && missing.length > 0)
    throw new UsageError(`No directory is connected yet. Add ${missing.map(([, flag]) => flag).join(', ')}.`)
  const { url, ca, groupBase, ...others } = flags
  const preset = (kind: LdapKind | undefined) =>
    kind !== undefined && kind !== saved?.kind && ldapPresets[kind]
  const parsed = ldapConfig.safeParse({
    ...saved,
    ...preset(flags.kind),
    ...others,
    ...(url !== undefined && { urls: url }),
    ...(ca !== undefined && {
      ca: ca === false ? null : await readShortFile(ca, maxPushCaBytes, 'CA certificate'),
    }),
    ...(groupBase !== undefined && { groupBase: groupBase || null }),
  })
  if (parsed.success) return parsed.data
  throw new UsageError(
    parsed.error.issues
      .map(({ path, message }) => `The ${path[0] === 'ca' ? 'CA file' : String(path[0])} ${message}.`)
      .join(' '),
  )
}

/** Asks for the bind password unless the saved one applies. */
export async function readDraft(saved: LdapConfig | null, flags: ConfigFlags): Promise<LdapDraft> {
  const config = await changedConfig(saved, flags)
  if (flags.bindPasswordFile === undefined && keepsBindPassword(saved, config)) return { config }
  const bindPassword = await readPassword({
    file: flags.bindPasswordFile,
    flag: '--bind-password-file',
    prompt: `Password of ${config.bindDn}: `,
    what: 'bind password',
  })
  return { config, bindPassword }
}

/** `holdfast token snmp-user`: sets or removes the SNMPv3 user of a device. */
import {
  type SnmpAuthProtocol,
  type SnmpPrivProtocol,
  type SnmpUser,
  snmpAuthProtocols,
  snmpPrivProtocols,
  snmpUserName,
} from '@holdfast/api/contract/snmp-users'
import type { Command } from 'commander'
import { matching, oneOf } from '../arguments.ts'
import { UsageError } from '../errors.ts'
import { print, printJson } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { readPassword } from '../secrets.ts'

interface SnmpUserFlags extends RemoteFlags {
  auth?: SnmpAuthProtocol
  priv?: SnmpPrivProtocol
  authPasswordFile?: string
  privPasswordFile?: string
  remove?: boolean
}

/** Devices and Net-SNMP write the protocols in capitals. */
const protocol = (known: readonly string[]) => (text: string) => oneOf(known)(text.toLowerCase())

export const snmpUserCommand = (): Command =>
  provenCommand(remoteCommand('snmp-user'))
    .description('Set or remove the SNMPv3 user of a device.')
    .argument('<name>', 'name of the program')
    .argument('[user]', 'the SNMPv3 user name, as configured on the device', matching(snmpUserName))
    .option(
      '--auth <protocol>',
      `authentication: ${snmpAuthProtocols.join(', ')}`,
      protocol(snmpAuthProtocols),
    )
    .option(
      '--auth-password-file <file>',
      'read the authentication password from this file; - is standard input',
    )
    .option(
      '--priv <protocol>',
      `privacy (encryption): ${snmpPrivProtocols.join(', ')}; without it the level is authNoPriv`,
      protocol(snmpPrivProtocols),
    )
    .option('--priv-password-file <file>', 'read the privacy password from this file; - is standard input')
    .option('--remove', 'remove the user')
    .addHelpText(
      'after',
      '\nA program has one user. The command prompts for passwords that no file supplies.',
    )
    .action(setSnmpUser)

async function setSnmpUser(name: string, userName: string | undefined, flags: SnmpUserFlags): Promise<void> {
  if (flags.remove && (userName ?? flags.auth ?? flags.priv) !== undefined)
    throw new UsageError('--remove takes only the name of the program.')
  const user = flags.remove ? null : await readUser(userName, flags)
  await using remote = await openRemote(flags)
  const program = await remote.api.tokens.setSnmpUser.mutate({ program: name, user })
  if (flags.json) return printJson(program)
  if (user === null) return print(`Removed the SNMPv3 user of ${program.name}.`)
  print(
    `${program.name} accepts the SNMPv3 user ${user.name} at the level ${user.priv ? 'authPriv' : 'authNoPriv'}.`,
  )
}

async function readUser(name: string | undefined, flags: SnmpUserFlags): Promise<SnmpUser> {
  const { auth, priv, authPasswordFile, privPasswordFile } = flags
  if (name === undefined || auth === undefined)
    throw new UsageError('Specify the SNMPv3 user name and --auth, or use --remove.')
  if (priv === undefined && privPasswordFile !== undefined)
    throw new UsageError('--priv-password-file needs --priv, such as --priv aes.')
  const password = await readPassword({
    file: authPasswordFile,
    flag: '--auth-password-file',
    prompt: 'Authentication password: ',
    what: 'authentication password',
  })
  const user = { name, auth: { protocol: auth, password } }
  if (priv === undefined) return user
  // Standard input can be read only once.
  const isShared = privPasswordFile === '-' && authPasswordFile === '-'
  const source = { file: privPasswordFile, flag: '--priv-password-file', what: 'privacy password' }
  const privPassword = isShared ? password : await readPassword({ ...source, prompt: 'Privacy password: ' })
  return { ...user, priv: { protocol: priv, password: privPassword } }
}

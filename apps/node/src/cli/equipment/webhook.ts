/** Addresses that take messages by plain requests. */
import { X509Certificate } from 'node:crypto'
import { decodeText } from '@holdfast/api/client/text-file'
import { findByName } from '@holdfast/api/contract/name-text'
import { redactUrl } from '@holdfast/api/contract/redact-url'
import { hookAddress, maxPushCaBytes, pushCaSchema } from '@holdfast/api/contract/tokens'
import { Command } from 'commander'
import { CommandError } from '../errors.ts'
import { readShortBytes } from '../files.ts'
import { print, printJson, printSecret } from '../output.ts'
import { openRemote, provenCommand, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { alarmRuleText } from './alarm-rule.ts'
import { heartbeatOutput } from './heartbeat.ts'
import {
  type CreateFlags,
  channelsOf,
  creating,
  madeFor,
  makingToken,
  settingsOf,
  type TokenFlags,
} from './token.ts'

export function webhookCommand(): Command {
  return new Command('webhook')
    .addCommand(
      makingToken('push', 'Create an outgoing webhook, which sends each new message in a channel to a URL.')
        .argument('<channel>', 'channel name or id')
        .argument('<url>', 'URL that receives each message as a JSON POST request')
        .option(
          '--name <name>',
          "login name of the webhook's program; default: derived from the channel name",
        )
        .option('--ca-file <file>', 'also trust this CA certificate (PEM or DER) for the receiver')
        .addHelpText(
          'after',
          '\nRequests are signed with the token. holdfast token list shows the number of queued messages.',
        )
        .action(push),
    )
    .addCommand(
      creating(
        'create',
        'Create an incoming webhook: a URL that posts the requests it receives to a channel.',
      )
        .argument('<channel>', 'channel name or id')
        .option(
          '--name <name>',
          "login name of the webhook's program; default: derived from the channel name",
        )
        .addHelpText(
          'after',
          '\nAnyone who has the URL can post. Use holdfast token to list, rotate or revoke it.',
        )
        .action((channel, flags) => createWebhook([channel], flags)),
    )
    .addCommand(
      provenCommand(remoteCommand('trust'))
        .description('Set or remove the CA that an outgoing webhook trusts. Its backlog is kept.')
        .argument('<name>', 'name of the program, as shown by holdfast token list')
        .option('--ca-file <file>', 'the CA certificate (PEM or DER)')
        .option('--remove', 'trust only the default CAs')
        .action(trust),
    )
}

/** @param references the URL posts to the first of these channels */
export async function createWebhook(
  references: readonly string[],
  flags: CreateFlags & { name?: string },
): Promise<void> {
  const settings = settingsOf(flags)
  const { alarmRule } = settings
  await using remote = await openRemote(flags)
  const channels = channelsOf(references)
  const [channel = ''] = channels
  const { name = await freeName(remote, `${channel}-webhook`) } = flags
  const { sharedAddress, isSiteName } = await remote.api.setup.state.query()
  const { token, program } = await remote.api.tokens.create.mutate({
    name,
    channels,
    can: ['post'],
    ...settings,
  })
  const { id = channel } =
    program.channels.find((each) => each.id === channel) ?? findByName(program.channels, channel) ?? {}
  const nodes = remote.access.urls
  const shared = sharedAddress ? [Object.assign(new URL(nodes.best), { hostname: sharedAddress }).origin] : []
  const urls = [...new Set([...shared, ...(isSiteName ? [nodes.best] : []), ...nodes.urls])].map((node) =>
    hookAddress(node, id, token),
  )
  const [url = ''] = urls
  const { fields, notes } = await heartbeatOutput(remote, { token, program })
  if (flags.json) return printJson({ url, urls, program, ...fields })
  printSecret(url, {
    before: `Requests to this URL are posted to ${channel} as ${program.name}:`,
    after: [
      `The URL is shown only once. To test it:  curl${isSiteName ? '' : ' --cacert ca.pem'} -d 'Pump 3 is hot' URL`,
      isSiteName
        ? 'The sender must trust your organization’s CA.'
        : 'The CA certificate is at /ca.pem on each node.',
      ...(alarmRule ? [`Requests ask for acknowledgement within ${alarmRuleText(alarmRule)}.`] : []),
      ...notes,
    ],
  })
}

async function push(
  reference: string,
  url: string,
  flags: TokenFlags & { name?: string; caFile?: string },
): Promise<void> {
  const pushCa = flags.caFile === undefined ? undefined : await readCa(flags.caFile)
  await using remote = await openRemote(flags)
  const channel = reference.replace(/^#/, '')
  const { name = await freeName(remote, `${channel}-push`) } = flags
  const made = await remote.api.tokens.create.mutate({
    name,
    channels: [channel],
    can: ['read'],
    pushTo: url,
    pushCa,
    ...madeFor(flags),
  })
  if (flags.json) return printJson(made)
  printSecret(made.token, {
    before: `Each new message in ${channel} is sent to ${redactUrl(url)}. Requests are signed with this token:`,
    after: ['The token is shown only once.'],
  })
}

async function trust(name: string, flags: RemoteFlags & { caFile?: string; remove?: true }): Promise<void> {
  if ((flags.caFile === undefined) === (flags.remove === undefined))
    throw new CommandError('Specify either --ca-file FILE or --remove.')
  const pushCa = flags.caFile === undefined ? null : await readCa(flags.caFile)
  await using remote = await openRemote(flags)
  const program = await remote.api.tokens.setPushCa.mutate({ program: name, pushCa })
  if (flags.json) return printJson(program)
  print(`${program.name} trusts ${pushCa === null ? 'only' : `${flags.caFile} and`} the default CAs.`)
}

/** The file as PEM. It is checked here, so that a private key is never sent. */
async function readCa(path: string): Promise<string> {
  const bytes = await readShortBytes(path, maxPushCaBytes, 'CA certificate')
  const { text } = decodeText(bytes)
  const parsed = pushCaSchema.safeParse(text)
  if (parsed.success) return parsed.data
  try {
    if (!text.includes('-----BEGIN')) return new X509Certificate(bytes).toString()
  } catch {
    // It is not DER either.
  }
  throw new CommandError(`${path} ${parsed.error.issues[0]?.message}.`)
}

/** The first name of this kind that no program has. */
async function freeName({ api }: Remote, wanted: string): Promise<string> {
  const taken = new Set((await api.tokens.list.query()).map(({ name }) => name))
  let name = wanted
  for (let n = 2; taken.has(name); n++) name = `${wanted}-${n}`
  return name
}

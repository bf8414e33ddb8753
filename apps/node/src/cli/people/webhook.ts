/** Addresses that take messages by plain requests. */
import { X509Certificate } from 'node:crypto'
import { decodeText } from '@holdfast/api/client/text-file'
import { hookAddress, maxPushCaBytes, pushCaSchema } from '@holdfast/api/contract/tokens'
import { Command } from 'commander'
import { CommandError } from '../errors.ts'
import { readShortBytes } from '../files.ts'
import { print, printJson, printSecret } from '../output.ts'
import { openRemote, provenCommand, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { madeFor, makingToken, type TokenFlags } from './token.ts'

export function webhookCommand(): Command {
  return new Command('webhook')
    .addCommand(
      makingToken('push', 'Send each new message of a channel to an address.')
        .argument('<channel>', 'a channel by name or id')
        .argument('<url>', 'where it is posted to, as JSON')
        .option('--name <name>', 'login name of the program that reads; made from the channel without it')
        .option('--ca-file <file>', 'also trust this CA certificate (PEM or DER) for the receiver')
        .addHelpText(
          'after',
          '\nThe token is the key of the signature. holdfast token list shows what waits.',
        )
        .action(push),
    )
    .addCommand(
      makingToken('create', 'Make an address that posts into a channel what is sent to it.')
        .argument('<channel>', 'a channel by name or id')
        .option('--name <name>', 'login name of the program that posts; made from the channel without it')
        .option('--display-name <name>', 'name as people see it')
        .addHelpText(
          'after',
          '\nAnyone who has the address can post. holdfast token lists, replaces and revokes it.',
        )
        .action(create),
    )
    .addCommand(
      provenCommand(remoteCommand('trust'))
        .description('Set or remove the CA that an outgoing webhook trusts. Its backlog is kept.')
        .argument('<name>', 'the program, as holdfast token list shows it')
        .option('--ca-file <file>', 'the CA certificate (PEM or DER)')
        .option('--remove', 'trust only the default CAs')
        .action(trust),
    )
}

async function create(
  reference: string,
  flags: TokenFlags & { name?: string; displayName?: string },
): Promise<void> {
  await using remote = await openRemote(flags)
  const channel = reference.replace(/^#/, '')
  const { name = await freeName(remote, `${channel}-webhook`), displayName } = flags
  const { token, program } = await remote.api.tokens.create.mutate({
    name,
    channels: [channel],
    can: ['post'],
    ...madeFor(flags),
    ...(displayName !== undefined && { displayName }),
  })
  const { id = channel } = program.channels[0] ?? {}
  const urls = remote.access.urls.urls.map((node) => hookAddress(node, id, token))
  const [url = ''] = urls
  if (flags.json) return printJson({ url, urls, program })
  printSecret(url, {
    before: `What is sent to this address is posted into ${channel}, by ${program.name}:`,
    after: [
      `It is shown only now. To try it:  curl --cacert ca.pem -d 'Pump 3 is hot' ADDRESS`,
      'The CA is at /ca.pem of each node.',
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
    before: `Each new message of ${channel} is sent to ${url}. Its signature is made with this token:`,
    after: ['It is shown only now.'],
  })
}

async function trust(name: string, flags: RemoteFlags & { caFile?: string; remove?: true }): Promise<void> {
  if ((flags.caFile === undefined) === (flags.remove === undefined))
    throw new CommandError('Give either --ca-file FILE or --remove.')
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

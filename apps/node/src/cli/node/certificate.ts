import { createReadStream } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { buffer } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { decodeText } from '@holdfast/api/client/text-file'
import {
  type AcmeConfig,
  acmeChallenges,
  type CertificateStatus,
  certificateLimits,
  type KeyType,
  keyTypes,
  needsConfirmation,
  siteNameSchema,
} from '@holdfast/api/contract/certificate'
import { Command, InvalidArgumentError, Option } from 'commander'
import { integer } from '../arguments.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note, print, printJson } from '../output.ts'
import { openRemote, provenCommand, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { readPassword } from '../secrets.ts'
import { printRemoved, printStatus } from './certificate-status.ts'

const orderWait = { pollMs: 500, polls: 600 }
const deliveryWait = { pollMs: 250, polls: 12 }

type Flags = RemoteFlags & { edge?: string }

interface ImportFlags extends Flags {
  cert?: string
  key?: string
  chain?: string[]
  pfx?: string
  passphraseFile?: string
  name?: string[]
  confirm?: boolean
}

interface AcmeFlags extends Flags, Pick<AcmeConfig, 'keyType' | 'challenge' | 'httpPort'> {
  directory: string
  ca?: string
  email?: string
  eabKeyId?: string
  eabHmacKeyFile?: string
  confirm?: boolean
}

const targeted = (name: string) =>
  remoteCommand(name).option('--edge <name>', 'the certificate of this edge node instead of the core’s')
const keyTypeOption = () =>
  new Option('--key-type <type>', 'type of the new key').choices(keyTypes).default(keyTypes[0])

function hostNames(name: string, previous: string[] = []): string[] {
  if (siteNameSchema.safeParse(name).success) return [...previous, name]
  throw new InvalidArgumentError(
    'Enter a host name such as chat.example.org, without https://, a port or a wildcard. IP addresses are not supported.',
  )
}

export function certificateCommand(): Command {
  const commands = [
    targeted('status')
      .description('Show the site certificate, its pending request and its ACME settings.')
      .action(status),
    provenCommand(targeted('request'))
      .description('Create a key on the node, and print a certificate signing request (CSR) for your CA.')
      .argument('<name...>', 'host names', hostNames)
      .addOption(keyTypeOption())
      .option('--subject <attributes>', 'subject besides the common name, such as "O=Kaldvik Harbour, C=NO"')
      .option('--out <file>', 'write the CSR to this file')
      .action(request),
    provenCommand(targeted('import'))
      .description('Check a certificate, and serve it at once. Turns ACME off.')
      .option('--cert <file>', 'certificate, optionally with its chain: PEM, DER or P7B')
      .option('--key <file>', 'private key; omit it after certificate request')
      .option('--chain <file...>', 'CA certificates, in any order')
      .addOption(
        new Option('--pfx <file>', 'PKCS #12 file with the certificate and key').conflicts(['cert', 'key']),
      )
      .option(
        '--passphrase-file <file>',
        'file with the passphrase of the PFX file or key; - reads standard input',
      )
      .option(
        '--name <name...>',
        'names to serve; default: the certificate’s names that the facility’s CA does not serve',
        hostNames,
      )
      .option('--confirm', 'accept another trust anchor, or the loss of served names')
      .action(importFiles),
    provenCommand(targeted('acme'))
      .description(
        'Order a certificate from an ACME server, and renew it automatically. Accepts the server’s terms of service.',
      )
      .argument('<name...>', 'host names', hostNames)
      .requiredOption('--directory <url>', 'directory URL of the ACME server')
      .option('--ca <file>', 'PEM file with the ACME server’s CA; default: the public and system CAs')
      .addOption(
        new Option('--challenge <type>', 'validation method')
          .choices(acmeChallenges)
          .default(acmeChallenges[0]),
      )
      .option(
        '--http-port <port>',
        'port that nodes open during an HTTP-01 validation',
        integer(1, 65_535),
        80,
      )
      .addOption(keyTypeOption())
      .option('--email <address>', 'contact address of the account')
      .option('--eab-key-id <id>', 'key ID of the external account binding')
      .option('--eab-hmac-key-file <file>', 'file with its HMAC key; - reads standard input')
      .option('--confirm', 'accept the loss of served names')
      .action(acme),
    targeted('renew').description('Order a new certificate from the ACME server now.').action(renew),
    provenCommand(remoteCommand('accept-ca'))
      .description('Serve the certificates from files or ACME that wait because they come from another CA.')
      .argument('<id>', 'ID of the CA, as shown in the alert site-certificate-anchor')
      .action(acceptCa),
    provenCommand(targeted('remove'))
      .description('Delete the site certificate, its key, its pending request and its ACME settings.')
      .option('--request-only', 'delete only the pending request')
      .action(remove),
  ]
  return commands.reduce((parent, each) => parent.addCommand(each), new Command('certificate'))
}

async function status(flags: Flags): Promise<void> {
  await using remote = await openRemote(flags)
  printStatus(await remote.api.certificate.status.query({ edge: flags.edge }), flags)
}

async function request(
  names: string[],
  flags: Flags & { keyType: KeyType; subject?: string; out?: string },
): Promise<void> {
  const { edge, keyType, subject, out } = flags
  await using remote = await openRemote(flags)
  const created = await remote.api.certificate.request.mutate({ edge, names, keyType, subject })
  if (out !== undefined)
    await writeFile(out, created.csr).catch((cause: Error) => {
      throw new CommandError(`${out} cannot be written: ${cause.message}.`, { cause })
    })
  if (flags.json) return printJson(created)
  if (out === undefined) for (const line of created.csr.trimEnd().split('\n')) print(line)
  const { certificate } = await remote.api.certificate.status.query({ edge })
  const dropped = certificate?.names.filter((name) => !created.names.includes(name)).join(', ')
  if (dropped)
    note(`The request lacks names that are in use: ${dropped}. To keep them, repeat it with all names.`)
  note(
    `Have your CA sign the request, then run: holdfast certificate import --cert FILE${edge ? ` --edge ${edge}` : ''}`,
  )
}

async function importFiles(flags: ImportFlags): Promise<void> {
  const { edge, cert, key, chain = [], pfx, passphraseFile: file, name: names, confirm } = flags
  if (cert === undefined && pfx === undefined) throw new UsageError('Specify --cert FILE or --pfx FILE.')
  const paths = [cert, pfx, key, ...chain].filter((path) => path !== undefined)
  const files = await Promise.all(
    paths.map(async (path) => ({
      name: path.slice(-200),
      data: (await readLimited(path)).toString('base64'),
    })),
  )
  const passphrase =
    file !== undefined || (pfx !== undefined && process.stdin.isTTY)
      ? await readPassword({ file, flag: '--passphrase-file', prompt: 'Passphrase: ', what: 'passphrase' })
      : undefined
  await using remote = await openRemote(flags)
  await printDelivered(
    remote,
    await remote.api.certificate.import
      .mutate({ edge, files, passphrase, names, confirm })
      .catch(suggestConfirm),
    flags,
  )
}

async function acme(names: string[], flags: AcmeFlags): Promise<void> {
  const {
    edge,
    directory: directoryUrl,
    keyType,
    challenge,
    httpPort,
    email,
    eabKeyId,
    eabHmacKeyFile: file,
  } = flags
  const ca = flags.ca === undefined ? null : decodeText(await readLimited(flags.ca)).text
  const eabHmacKey =
    file && (await readPassword({ file, flag: '--eab-hmac-key-file', prompt: '', what: 'HMAC key' }))
  const input = { edge, names, directoryUrl, ca, keyType, challenge, httpPort, email, eabKeyId, eabHmacKey }
  await using remote = await openRemote(flags)
  const started = await remote.api.certificate.setAcme
    .mutate({ ...input, confirm: flags.confirm })
    .catch(suggestConfirm)
  await awaitOrder(remote, started, flags)
}

function suggestConfirm(cause: Error): never {
  throw needsConfirmation(cause)
    ? new CommandError(`${cause.message.slice(0, -1)} with --confirm.`, { cause })
    : cause
}

async function renew(flags: Flags): Promise<void> {
  await using remote = await openRemote(flags)
  await awaitOrder(remote, await remote.api.certificate.renew.mutate({ edge: flags.edge }), flags)
}

async function acceptCa(anchor: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  await remote.api.certificate.acceptCa.mutate({ anchor })
  if (flags.json) printJson({ anchor })
  else
    print(
      'The CA is accepted. A certificate that waits for it is served within seconds; see: holdfast certificate status',
    )
}

async function awaitOrder(remote: Remote, started: CertificateStatus, flags: Flags): Promise<void> {
  let current = started
  for (let poll = 0; current.acme?.isOrdering; poll++) {
    if (poll === orderWait.polls)
      throw new CommandError('The order is still running. Check it with: holdfast certificate status')
    await sleep(orderWait.pollMs)
    current = await remote.api.certificate.status.query({ edge: flags.edge })
  }
  if (current.acme?.isHeld) throw new CommandError(current.acme.error ?? '')
  if (current.acme?.error)
    throw new CommandError(
      `${current.acme.error} The node keeps its previous certificate, and retries the order.`,
    )
  await printDelivered(remote, current, flags)
}

/** Waits briefly, because a connected edge node receives a change at once. */
async function printDelivered({ api }: Remote, changed: CertificateStatus, flags: Flags): Promise<void> {
  let current = changed
  for (let poll = 0; current.isDeliveryPending && poll < deliveryWait.polls; poll++) {
    await sleep(deliveryWait.pollMs)
    current = await api.certificate.status.query({ edge: flags.edge })
  }
  printStatus(current, flags)
}

async function remove(flags: Flags & { requestOnly?: boolean }): Promise<void> {
  const { edge, requestOnly } = flags
  await using remote = await openRemote(flags)
  const before = await remote.api.certificate.status.query({ edge })
  const after = await remote.api.certificate.remove.mutate({ edge, requestOnly })
  await printDelivered(remote, after, flags)
  if (!flags.json && before.certificate && !after.certificate) printRemoved(before.certificate)
}

async function readLimited(path: string): Promise<Buffer> {
  const { fileBytes } = certificateLimits
  const bytes = await buffer(createReadStream(path, { end: fileBytes })).catch((cause: Error) => {
    throw new CommandError(`${path} cannot be read: ${cause.message}.`, { cause })
  })
  if (bytes.length > fileBytes) throw new CommandError(`${path} is larger than ${fileBytes} bytes.`)
  return bytes
}

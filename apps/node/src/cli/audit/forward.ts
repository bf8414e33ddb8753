import {
  type AuditForwardingStatus,
  type ForwardingStart,
  forwardingStarts,
  type LogServer,
  logServer,
  logServerAddress,
  syslogTlsPort,
} from '@holdfast/api/contract/audit-forwarding'
import { maxPushCaBytes } from '@holdfast/api/contract/tokens'
import { Command } from 'commander'
import { oneOf } from '../arguments.ts'
import { CommandError, exitCodes, UsageError } from '../errors.ts'
import { readShortFile } from '../files.ts'
import { count, dateTime, facts, note, print, printJson } from '../output.ts'
import { ownerText } from '../people/ownership.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'

interface ServerFlags extends RemoteFlags {
  ca?: string
  start?: ForwardingStart
}

const serverForm = `HOST or HOST:PORT; the default port is ${syslogTlsPort}`
const notSetUp = 'Audit forwarding is off. To set it up, run: holdfast audit forward set HOST --ca FILE'
const caOption = [
  '--ca <file>',
  'PEM file with the log server’s CA; default: the saved CA, or else the public and system CAs',
] as const

export function forwardCommand(): Command {
  return new Command('forward')
    .description('Forward audit events to a log server, as syslog over TLS.')
    .addCommand(
      provenCommand(remoteCommand('set'))
        .description('Save the log server, start forwarding and test the connection.')
        .argument('<server>', serverForm)
        .option(...caOption)
        .option(
          '--start <point>',
          'now or beginning; default: the current position, or now if forwarding is off',
          oneOf(forwardingStarts),
        )
        .action(set),
    )
    .addCommand(
      remoteCommand('show')
        .description('Show the log server, position, backlog and last error.')
        .action(show),
    )
    .addCommand(
      remoteCommand('test')
        .description('Test the connection from the leader, without sending events. Exits with 1 if it fails.')
        .argument('[server]', 'as for set; default: the saved server')
        .option(...caOption)
        .action(test),
    )
    .addCommand(provenCommand(remoteCommand('remove')).description('Stop forwarding.').action(remove))
}

/** The named server, or else the saved one. `--ca` replaces the saved CA. */
async function readServer(
  text: string | undefined,
  flags: ServerFlags,
  saved: LogServer | null,
): Promise<LogServer> {
  if (text === undefined && saved === null) throw new CommandError(notSetUp)
  const ca =
    flags.ca === undefined ? saved?.ca : await readShortFile(flags.ca, maxPushCaBytes, 'CA certificate')
  const parsed = logServer.safeParse({ ...(text === undefined ? saved : parseAddress(text)), ca })
  if (parsed.success) return parsed.data
  throw new UsageError(
    parsed.error.issues
      .map(({ path, message }) => `The ${path[0] === 'ca' ? 'CA file' : String(path[0])} ${message}.`)
      .join(' '),
  )
}

function parseAddress(text: string): { host: string; port: number } {
  const [, ipv6, name, portText] = /^(?:\[([\da-f:.]+)\]|([^:]+))(?::(\d{1,5}))?$/i.exec(text) ?? []
  const [host, port] = [ipv6 ?? name, Number(portText ?? syslogTlsPort)]
  if (host === undefined || port < 1 || port > 65_535)
    throw new UsageError(
      'Enter the log server as HOST, HOST:PORT or [IPV6]:PORT, with a port from 1 to 65535.',
    )
  return { host, port }
}

async function set(text: string, flags: ServerFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { auditForwarding } = remote.api
  const { version, server: saved } = await auditForwarding.status.query()
  const server = await readServer(text, flags, saved)
  await auditForwarding.set.mutate({ version, server, start: flags.start })
  const { problem } = await auditForwarding.test.mutate({ server })
  printStatus(await auditForwarding.status.query(), flags)
  if (problem !== null) note(`The log server is saved, but the connection test failed. ${problem.message}`)
}

async function show(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  printStatus(await remote.api.auditForwarding.status.query(), flags)
}

async function test(text: string | undefined, flags: ServerFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const server = await readServer(text, flags, (await remote.api.auditForwarding.status.query()).server)
  const result = await remote.api.auditForwarding.test.mutate({ server })
  if (flags.json) printJson(result)
  else print(result.problem?.message ?? `${result.node} connected to ${logServerAddress(server)} over TLS.`)
  if (result.problem !== null) process.exitCode = exitCodes.refused
}

async function remove(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { version } = await remote.api.auditForwarding.status.query()
  printStatus(await remote.api.auditForwarding.set.mutate({ version, server: null }), flags)
}

function printStatus(status: AuditForwardingStatus, { json }: RemoteFlags): void {
  const { server, position, backlog, deliveredAt, failure } = status
  if (json) printJson(status)
  else if (server === null) print(notSetUp)
  else {
    const lines = facts([
      ['Log server', logServerAddress(server)],
      ['Trusted CAs', server.ca === null ? 'public and system CAs' : 'the saved CA'],
      ['Owner', ownerText(status)],
      ['Position', position],
      ['Backlog', count(backlog, 'event')],
      ['Last delivery', deliveredAt === null ? 'never' : dateTime(deliveredAt)],
    ])
    for (const line of lines) print(line)
    if (failure !== null) print(`Failing since ${dateTime(failure.since)}: ${failure.message}`)
  }
}

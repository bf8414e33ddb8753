import { type DnsFormat, dnsFormats, dnsWriters } from '@holdfast/api/contract/dns'
import { Command, Option } from 'commander'
import { CommandError } from '../errors.ts'
import { print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'

interface DnsFlags extends RemoteFlags {
  format: DnsFormat
}

export function discoveryCommand(): Command {
  return new Command('discovery').addCommand(
    remoteCommand('dns')
      .description("Print the DNS records of all nodes, for the site's DNS server.")
      .addOption(
        new Option('--format <server>', 'output format: zone file, dnsmasq or Windows DNS (PowerShell)')
          .choices(dnsFormats)
          .default('zone'),
      )
      .action(dns),
  )
}

async function dns(flags: DnsFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const view = await remote.api.discovery.dns.query()
  if (flags.json) {
    printJson(view)
    return
  }
  if (view.domain === null)
    throw new CommandError('This facility has no domain yet. Set one: holdfast ca replace --domain NAME')
  for (const line of dnsWriters[flags.format].lines(view.domain, view.records)) print(line)
}

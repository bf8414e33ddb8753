import { Command } from 'commander'
import { age, printRows } from '../output.ts'
import { durationIn } from '../time-arguments.ts'

interface DiscoverFlags {
  timeout: number
  host?: string[]
  interface?: string[]
  json?: boolean
}

const timeoutSeconds = 2

export function discoverCommand(): Command {
  return new Command('discover')
    .option('--timeout <seconds>', 'how long to listen', durationIn('s', 1, 60), timeoutSeconds)
    .option('--host <address...>', 'also query these addresses, for nodes outside the LAN')
    .option('--interface <name...>', 'query only these interfaces; default: all LAN interfaces')
    .option('--json', 'print JSON, one value per line')
    .addHelpText(
      'after',
      '\n"verified" means that the node signed its response with its key. To confirm that a node belongs to your facility,\ncompare its CA fingerprint with the one on the console.\nExits with 1 if no node is found.',
    )
    .action(discover)
}

async function discover(flags: DiscoverFlags): Promise<void> {
  const { discover: find } = await import('../../services/network/discovery/discover.ts')
  const peers = await find({
    timeoutMs: flags.timeout * 1000,
    ...(flags.host === undefined ? {} : { hosts: flags.host }),
    ...(flags.interface === undefined ? {} : { interfaces: flags.interface }),
  })
  printRows(peers, {
    json: flags.json,
    empty:
      'No nodes responded. Check that discovery is enabled on them and that UDP ports 7447 and 5353 are open.',
    columns: [
      { title: 'facility', value: (row) => row.facility ?? null },
      { title: 'node', value: (row) => row.nodeName ?? null },
      { title: 'address', value: (row) => addressOf(row) },
      { title: 'found by', value: (row) => row.origins.join(', ') },
      { title: 'verified', value: (row) => (row.contested ? 'CONTESTED' : row.verified ? 'yes' : 'no') },
      { title: 'last seen', value: (row) => age(row.lastSeenAt), right: true },
      { title: 'ca fingerprint', value: (row) => colons(row.caFingerprint) },
    ],
  })
  if (peers.length === 0) process.exitCode = 1
}

function addressOf(peer: { addresses: string[]; port: number; seenFrom: string | null }): string | null {
  const host = peer.addresses[0] ?? peer.seenFrom
  if (host === undefined || host === null) return null
  return `https://${host.includes(':') ? `[${host}]` : host}:${peer.port}`
}

/** A fingerprint as the console shows it, so that people can compare the two. */
export function colons(hex: string | null | undefined): string | null {
  return hex?.toUpperCase().match(/../g)?.join(':') ?? null
}

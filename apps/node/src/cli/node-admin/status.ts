import type { Command } from 'commander'
import { age, bytes, dateTime, facts, print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'

export function nodeStatusCommand(): Command {
  return remoteCommand('status')
    .description("Show a node's role, version, disk use and disk health.")
    .option('--node <name>', 'node name or id; default: the node that answers')
    .action(show)
}

async function show(flags: RemoteFlags & { node?: string }): Promise<void> {
  await using remote = await openRemote(flags)
  const view = await remote.api.nodeStatus.get.query({ node: flags.node })
  if (flags.json) return printJson(view)
  const { status, disk } = view
  const { isReadOnly, writeError, flushMs, ioErrors, fileSystemErrors } = disk.health
  const used = Object.entries(disk.usage ?? {}).map(([kind, size]) => `${kind} ${bytes(size)}`)
  const lines = facts([
    ['Node', `${status.nodeName}, version ${status.version}`],
    ['Role', view.role],
    ['Uptime', age(status.startedAt, status.now)],
    ['Addresses', status.addresses.join(' ')],
    ['Certificate', `valid until ${dateTime(status.certificateExpiresAt)}`],
    ['Disk', `${bytes(status.diskFreeBytes)} of ${bytes(status.diskTotalBytes)} free`],
    ['Disk use', used.join(', ')],
    ['File system', isReadOnly ? 'read-only' : writeError ? `write failed (${writeError})` : 'writable'],
    ['Flush latency', flushMs === null ? null : `${flushMs.toFixed(1)} ms`],
    ['I/O errors', ioErrors],
    ['File system errors', fileSystemErrors],
  ])
  for (const line of lines) print(line)
}

import { oneLine } from '@holdfast/api/contract/printable'
import type { Command } from 'commander'
import { dateTime, note, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'

export function alertsCommand(): Command {
  return remoteCommand('alerts').action(listAlerts)
}

async function listAlerts(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { alerts, unknownNodes } = await remote.api.alerts.list.query()
  printRows(alerts, {
    json: flags.json,
    empty: 'No open alerts.',
    columns: [
      { title: 'level', value: (row) => row.level },
      { title: 'node', value: (row) => row.node },
      { title: 'code', value: (row) => row.code },
      { title: 'since', value: (row) => dateTime(row.since) },
      { title: 'muted until', value: (row) => (row.mutedUntil === null ? null : dateTime(row.mutedUntil)) },
      { title: 'message', value: (row) => oneLine(row.message) },
    ],
  })
  if (unknownNodes.length > 0) note(`These nodes did not report their alerts: ${unknownNodes.join(', ')}.`)
}

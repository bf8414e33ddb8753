import type { Api } from '@holdfast/api/client/api'
import type { AuditFilter, AuditView } from '@holdfast/api/contract/audit'
import { Command } from 'commander'
import { integer, oneOf, rows as rowCount } from '../arguments.ts'
import { nodeCommand } from '../cluster/common.ts'
import { UsageError } from '../errors.ts'
import { writeNewFile } from '../files.ts'
import { count, dateTime, note, print, printExact, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { demandRange, lastMoment, moment } from '../time-arguments.ts'
import { forwardCommand } from './forward.ts'
import { checkProofFile, checkpoint, keys, prove } from './proof.ts'
import { verify } from './verify.ts'

const limitDefault = 50
/** Events in one answer of the export. */
const exportPage = 5000

const withFilters = (command: Command): Command =>
  command
    .option('--text <text>', 'only events that contain all these words')
    .option('--action <action>', 'only this action; a trailing dot matches a prefix')
    .option('--actor <name>', 'only events by this person')
    .option('--target <id>', 'only events with this target')
    .option(
      '--from <moment>',
      'start of the range: 2026-03-01, 2026-03-01T14:00, or an age such as 12h',
      moment,
    )
    .option('--to <moment>', 'end of the range; a date includes the whole day', lastMoment)
    .option('--people-only', 'omit events that nodes write by themselves')

export function auditCommand(): Command {
  return new Command('audit')
    .addCommand(
      nodeCommand('verify')
        .description(
          'Verify that nothing in the audit log was changed, removed or reordered. Exits with 1 if verification fails.',
        )
        .option(
          '--data <dir>',
          'verify the data folder of a stopped node on this machine, without signing in',
        )
        .option(
          '--against <source>',
          'also compare the log with a checkpoint: a file, or the address of another cluster node (https://NODE:7443)',
        )
        .action(verify),
    )
    .addCommand(
      remoteCommand('checkpoint')
        .description('Print the latest signed checkpoint. Store it elsewhere for use with verify --against.')
        .option('--new', 'create a checkpoint first, if there are newer events')
        .action(checkpoint),
    )
    .addCommand(
      remoteCommand('keys')
        .description("Print the public keys that verify the nodes' signatures, one per line.")
        .action(keys),
    )
    .addCommand(
      remoteCommand('prove')
        .description('Print an inclusion proof for an event, as JSON that can be verified offline.')
        .argument('<seq>', 'sequence number of the event', integer(1, 0xffff_ffff))
        .option('--out <file>', 'write to a new file instead of standard output')
        .action(prove),
    )
    .addCommand(
      new Command('check-proof')
        .description('Verify a proof from holdfast audit prove offline. Exits with 1 if it is invalid.')
        .argument('<file>', 'proof file')
        .option(
          '--keys <file>',
          'file with trusted keys from holdfast audit keys; default: the keys in the proof',
        )
        .option('--json', 'print JSON')
        .action(checkProofFile),
    )
    .addCommand(
      withFilters(remoteCommand('search'))
        .description('Search events, newest first.')
        .option('--limit <n>', 'maximum number of results', rowCount, limitDefault)
        .action(search),
    )
    .addCommand(
      withFilters(remoteCommand('export'))
        .description(
          'Export the audit log as JSON lines, exactly as in the segment files, or as CSV. Filters need --format csv.',
        )
        .option('--format <format>', 'jsonl or csv', oneOf(['jsonl', 'csv']), 'jsonl')
        .option('--out <file>', 'write to a new file instead of standard output')
        .option('--from-seq <seq>', 'start at this event', integer(1, 0xffff_ffff), 1)
        .action(exportLog),
    )
    .addCommand(forwardCommand())
}

interface SearchFlags extends RemoteFlags, AuditFilter {
  limit: number
}

interface ExportFlags extends RemoteFlags, AuditFilter {
  format: 'jsonl' | 'csv'
  out?: string
  fromSeq: number
}

type Write = (text: string) => Promise<void> | void

async function search(flags: SearchFlags): Promise<void> {
  demandRange(flags)
  await using remote = await openRemote(flags)
  const { profile: _, json, ...query } = flags
  const { rows, total } = await remote.api.audit.search.query(query)
  printRows(rows, {
    json,
    empty:
      flags.action === undefined
        ? 'No events match.'
        : `No events match. Check that ${flags.action} is an action name. To match a prefix, end it with a dot, as in "person."`,
    columns: [
      { title: 'seq', value: (row) => row.seq, right: true },
      { title: 'time', value: (row) => dateTime(row.at) },
      { title: 'actor', value: (row) => row.actorName || row.actor },
      { title: 'action', value: (row) => row.action },
      { title: 'target', value: (row) => row.target },
      { title: 'outcome', value: (row) => row.outcome },
      { title: 'detail', value: detailText },
    ],
  })
  if (total > rows.length) note(`Showing ${rows.length} of ${total}. Raise --limit or narrow the search.`)
}

function detailText(row: AuditView): string {
  return Object.entries(row.detail)
    .map(([name, value]) => `${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`)
    .join(' ')
}

async function exportLog(flags: ExportFlags): Promise<void> {
  const { profile: _, json, format, out, fromSeq, ...filter } = flags
  if (format !== 'csv' && Object.keys(filter).length > 0)
    throw new UsageError('Filters need --format csv, because the default format is an unbroken hash chain.')
  demandRange(filter)
  await using remote = await openRemote(flags)
  const exportTo = (write: Write) =>
    format === 'csv'
      ? exportCsv(remote.api, { ...filter, fromSeq }, write)
      : exportLines(remote.api, fromSeq, write)
  if (out === undefined) {
    await exportTo(printExact)
    return
  }
  const events = await writeNewFile(out, (file) => exportTo((text) => file.writeFile(text)))
  if (json) printJson({ events, file: out })
  else print(`${count(events, 'event')} written to ${out}.`)
}

/** @returns the number of events */
async function exportCsv(api: Api, filter: AuditFilter & { fromSeq: number }, write: Write): Promise<number> {
  const { auditCsv } = await import('@holdfast/api/client/audit-csv')
  let events = 0
  for await (const page of auditCsv(api, filter)) {
    events += page.events
    await write(page.text)
  }
  return events
}

/** @returns how many events there were */
async function exportLines(api: Api, fromSeq: number, write: Write): Promise<number> {
  let events = 0
  for (let seq: number | null = fromSeq; seq !== null;) {
    const page: { lines: string; nextSeq: number | null } = await api.audit.export.query({
      fromSeq: seq,
      limit: exportPage,
    })
    const lines = page.lines === '' || page.lines.endsWith('\n') ? page.lines : `${page.lines}\n`
    events += lines.split('\n').length - 1
    await write(lines)
    seq = page.nextSeq
  }
  return events
}

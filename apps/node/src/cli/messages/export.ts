import { byteOrderMark } from '@holdfast/api/client/byte-order-mark'
import { type ExportFormat, exportFormats, exportMessages } from '@holdfast/api/client/export-messages'
import type { Command } from 'commander'
import { oneOf } from '../arguments.ts'
import { writeNewFile } from '../files.ts'
import { count, note, print, printExact, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { demandRange, lastMoment, moment } from '../time-arguments.ts'
import { missingText } from './conversation.ts'

interface ExportFlags extends RemoteFlags {
  channel: string
  from?: number
  to?: number
  format?: ExportFormat
  out?: string
  bom?: boolean
}

export function exportCommand(): Command {
  return remoteCommand('export')
    .description(
      'Export the messages of a channel that you are a member of. The export is recorded in the audit log.',
    )
    .requiredOption('--channel <channel>', 'channel name or id')
    .option(
      '--from <moment>',
      'start of the range: 2026-03-01, 2026-03-01T14:00, or an age such as 12h',
      moment,
    )
    .option('--to <moment>', 'end of the range; a date includes the whole day', lastMoment)
    .option('--format <format>', `${exportFormats.join(', ')}; default: csv`, oneOf(exportFormats))
    .option('--out <file>', 'write to a new file instead of standard output')
    .option('--bom', 'start CSV with a byte order mark, for spreadsheets')
    .option('--no-bom', 'omit the byte order mark (the default)')
    .action(run)
}

async function run({ channel, from, to, out, json, ...flags }: ExportFlags): Promise<void> {
  const { format = json && out === undefined ? 'jsonl' : 'csv', bom = false } = flags
  demandRange({ from, to })
  await using remote = await openRemote(flags)
  const wanted = {
    channel: channel.replace(/^#/, ''),
    format,
    ...(from !== undefined && { from }),
    ...(to !== undefined && { to }),
  }
  const onMissing = (range: { from: number; to: number }) => {
    note(`holdfast: ${missingText(channel, range)}`)
    process.exitCode = 1
  }
  const write = async (put: (text: string) => Promise<void> | void) => {
    let messages = 0
    let start = bom && format === 'csv' ? byteOrderMark : ''
    for await (const part of exportMessages(remote.api, wanted, onMissing)) {
      await put(start + part.text)
      start = ''
      messages += part.messages
    }
    return messages
  }
  if (out === undefined) return void (await write(printExact))
  const messages = await writeNewFile(out, (file) => write((text) => file.writeFile(text)))
  if (json) printJson({ messages, file: out })
  else print(`${count(messages, 'message')} written to ${out}.`)
}

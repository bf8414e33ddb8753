/**
 * Reads an export into the staging database: 1. index the archive · 2. convert each line · 3. name the people and
 * channels · 4. sort the entries by time. A fault of the file stops the import; a fault of one record becomes a note.
 */
import { HoldfastError } from '@holdfast/api/contract/errors'
import type * as z from 'zod'
import { diskSpace } from '../../../../platform/disk.ts'
import type { StageOptions } from '../staged-export.ts'
import { badExport } from './export-limits.ts'
import { type ExportSource, openSource } from './export-source.ts'
import { type JsonLine, JsonLines } from './json-lines.ts'
import { stagePost } from './posts.ts'
import {
  botRecord,
  channelRecord,
  directChannelRecord,
  directPostRecord,
  postRecord,
  teamRecord,
  userRecord,
} from './records.ts'
import { Roster } from './roster.ts'
import { oneLine } from './source-names.ts'
import { stampOf } from './staging-database.ts'
import { StagingWriter } from './staging-writer.ts'

/** An upper estimate of the staging database's size, relative to the JSONL file. */
const stagingSizeFactor = 2
const progressStepBytes = 1024 * 1024

type Fields = Record<string, unknown>
interface Reading {
  staging: StagingWriter
  roster: Roster
  source: ExportSource
}

export async function readExport({
  file,
  folder,
  onProgress,
  signal,
}: Required<StageOptions>): Promise<void> {
  const stamp = stampOf(file)
  using staging = new StagingWriter(folder)
  const source = await openSource(file, staging, signal)
  await demandRoom(folder, source.bytes * stagingSizeFactor)
  const reading = { staging, source, roster: new Roster(staging) }
  let hasVersion = false
  const lines = new JsonLines((line) => {
    if (hasVersion) readLine(reading, line)
    else demandVersion(line)
    hasVersion = true
  })
  let [readBytes, reportedBytes] = [0, -Infinity]
  for await (const chunk of source.chunks()) {
    signal.throwIfAborted()
    lines.push(chunk)
    readBytes += chunk.length
    if (readBytes - reportedBytes < progressStepBytes) continue
    reportedBytes = readBytes
    onProgress({ phase: 'reading', readBytes, totalBytes: source.bytes })
  }
  lines.end()
  if (!hasVersion) throw badExport('The export is empty.')
  onProgress({ phase: 'sorting', readBytes, totalBytes: source.bytes })
  staging.finish(stamp, reading.roster.finish())
}

async function demandRoom(folder: string, bytes: number): Promise<void> {
  if ((await diskSpace(folder)).freeBytes >= bytes) return
  throw new HoldfastError(
    'disk-full',
    `Reading the export needs ${Math.ceil(bytes / 2 ** 20)} MB of free space in the node's data folder. Free some space, then start the import again.`,
  )
}

const fieldsOf = (value: unknown): Fields =>
  typeof value === 'object' && value !== null ? (value as Fields) : {}

function demandVersion(line: JsonLine): void {
  const { type, version } = fieldsOf('value' in line ? line.value : null)
  if (type !== 'version')
    throw badExport(
      'The file is not a Mattermost bulk export. An export has one JSON object per line, and the first is {"type":"version","version":1}.',
    )
  if (version !== 1)
    throw badExport(
      `The export has format version ${oneLine(JSON.stringify(version ?? null), 20)}. Only version 1 can be imported.`,
    )
}

function readLine({ staging, roster, source }: Reading, jsonLine: JsonLine): void {
  const line = jsonLine.number
  const fields = fieldsOf('value' in jsonLine ? jsonLine.value : null)
  const { type } = fields
  if ('fault' in jsonLine) staging.note(jsonLine.fault, line, 'record')
  else if (typeof type !== 'string') staging.note('invalid-field', line, 'record, field type')
  else if (type === 'version') demandVersion(jsonLine)
  else if (Object.hasOwn(readers, type))
    readers[type]?.({ staging, roster, source, line, type, value: fields[type] })
  else staging.tally('unsupported-type', line, `records of type ${oneLine(type, 64)}`)
}

type RecordContext = Reading & { line: number; type: string; value: unknown }

const reader =
  <T>(schema: z.ZodType<T>, use: (record: T, context: RecordContext) => void) =>
  (context: RecordContext): void => {
    const record = context.staging.parse(schema, context.value, context.line, context.type)
    if (record !== undefined) use(record, context)
  }

/** By the type of the line. */
const readers: Record<string, (context: RecordContext) => void> = {
  team: reader(teamRecord, (team, { roster }) => roster.addTeam(team)),
  channel: reader(channelRecord, (channel, { roster, line }) => roster.addChannel(channel, line)),
  user: reader(userRecord, (user, { roster }) => roster.addUser(user)),
  bot: reader(botRecord, (bot, { roster }) => roster.addBot(bot)),
  direct_channel: reader(directChannelRecord, (members, { roster }) => {
    // A user's conversation with themselves becomes a channel, so it is created only for a post.
    if (new Set(members).size > 1) roster.direct(members)
  }),
  post: reader(postRecord, ({ team, channel: name, replies }, { staging, roster, source, line, value }) => {
    const channel = roster.channel(team, name)
    if (channel !== undefined) stagePost({ staging, roster, source, channel, line }, value, replies)
    else staging.tally('unknown-channel', line, `messages in ${team}/${name}`, 1 + replies.length)
  }),
  direct_post: reader(
    directPostRecord,
    ({ channel_members: members, replies }, { staging, roster, source, line, value }) => {
      if (members.length > 0)
        stagePost({ staging, roster, source, channel: roster.direct(members), line }, value, replies)
      else staging.tally('no-participants', line, 'direct messages', 1 + replies.length)
    },
  ),
}

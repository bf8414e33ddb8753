/** The messages of a channel as a file for other programs. */
import type { Entry } from '../contract/frames.ts'
import { limits } from '../contract/limits.ts'
import type { MessagesExport } from '../contract/messages.ts'
import { printable, printableJson } from '../contract/printable.ts'
import type { Api } from './api.ts'
import { csvLines } from './csv-lines.ts'

export const exportFormats = ['csv', 'jsonl'] as const
export type ExportFormat = (typeof exportFormats)[number]

/** Scripts read these by position, so a new one goes last. */
const columns = [
  'seq',
  'at',
  'from',
  'text',
  'priority',
  'answers',
  'files',
  'lostNode',
  'forwardedFrom',
] as const

/**
 * The parts of the file, oldest message first; what was deleted or only changes another message is left out.
 * Without `people`, authors who left the channel appear by id.
 * @param onMissing told of each range of entries that the node should have and does not; the export continues after it
 * @throws HoldfastError `not-member`, `forbidden`
 */
export async function* exportMessages(
  { messages, people }: Pick<Api, 'messages'> & Partial<Pick<Api, 'people'>>,
  wanted: MessagesExport & { format: ExportFormat },
  onMissing: (range: { from: number; to: number }) => void = () => {},
): AsyncGenerator<{ text: string; messages: number }> {
  const { channel, first, last } = await messages.export.mutate(wanted)
  const members = await messages.marks.query({ channel })
  const names = new Map(members.map(({ person, name }) => [person, name]))
  let everyone: ReadonlyMap<string, string> | undefined
  const isTable = wanted.format === 'csv'
  if (isTable) yield { text: `${columns.join(',')}\r\n`, messages: 0 }
  for (let after = first - 1; after < last;) {
    const page = await messages.page.query({ channel, after, limit: limits.pageEntries })
    let next = Math.max(after + 1, page.floor)
    for (const seq of page.entries.length > 0 ? page.entries.map((entry) => entry.seq) : [page.head + 1]) {
      const to = Math.min(seq - 1, last)
      if (next <= to) onMissing({ from: next, to })
      next = seq + 1
    }
    const entries = page.entries.filter(
      ({ seq, kind, deleted }) => seq <= last && kind === 'text' && !deleted,
    )
    for (const { from } of entries) {
      if (names.has(from) || people === undefined) continue
      everyone ??= await displayNames(people)
      names.set(from, everyone.get(from) ?? 'Erased person')
    }
    const rows = entries.map((entry) => rowOf(entry, names))
    const lines = isTable
      ? tableOf(rows)
      : rows.map((row) => `${printableJson(JSON.stringify(row))}\n`).join('')
    if (rows.length > 0) yield { text: lines, messages: rows.length }
    after = page.entries.at(-1)?.seq ?? last
  }
}

/** By id, for everyone who is not erased. */
async function displayNames(people: Api['people']): Promise<Map<string, string>> {
  const names = new Map<string, string>()
  for (let offset = 0; ; offset += limits.listRows) {
    const { rows, total } = await people.list.query({ offset, limit: limits.listRows })
    for (const { id, displayName } of rows) names.set(id, displayName)
    if (offset + limits.listRows >= total) return names
  }
}

const rowOf = (
  { seq, at, from, body, priority = 'normal', target, files = [], lostNode, writtenAt = at, data }: Entry,
  names: ReadonlyMap<string, string>,
) => ({
  seq,
  at: new Date(data?.imported ? writtenAt : at).toISOString(),
  from: names.get(from) ?? from,
  text: body,
  priority,
  answers: target ?? null,
  files: files.map(({ name }) => name),
  /** The edge node that it came through after that was lost: it is not certain who wrote it. */
  lostNode: lostNode ?? null,
  imported: data?.imported === true,
  /** The author of a forward's quote. A text can only claim one. */
  forwardedFrom: data?.forwarded?.author ?? null,
})

const tableOf = (rows: readonly ReturnType<typeof rowOf>[]): string =>
  csvLines(
    rows
      .map((row) => ({
        ...row,
        files: row.files.join('; '),
        text: printable(row.text.replaceAll('\r\n', '\n')),
      }))
      .map((row) => columns.map((column) => row[column])),
  )

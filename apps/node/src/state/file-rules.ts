/** Which files people may add, how much of them a person, a channel and the facility may have, and for how long. */
import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { FacilitySettings } from '@holdfast/api/contract/settings'
import { certainTime } from './agreed-time.ts'
import type { ChannelRecord, Directory } from './directory.ts'
import { facilitySettings } from './facility-settings.ts'

export type FileRules = Pick<
  FacilitySettings,
  'largestFileMb' | 'personFilesGb' | 'channelFilesGb' | 'facilityFilesGb' | 'refusedFileTypes'
>

const mb = 1024 ** 2
const gb = 1024 ** 3
const dayMs = 86_400_000

/** Reads one number of the database. */
export type Sum = (sql: string, ...args: unknown[]) => number

const ownSql = 'SELECT coalesce(sum(bytes), 0) FROM file_sum WHERE personNo = ?'

interface NewFile {
  name: string
  size: number
  personNo: number
}

/** @throws HoldfastError when this person may not add such a file. 0 as a limit is none. */
export function admitFile(rules: FileRules, { name, size, personNo }: NewFile, sum: Sum): void {
  const refuse = (code: ErrorCode, text: NodeText) => {
    throw new HoldfastError(code, text)
  }
  const { largestFileMb, personFilesGb, facilityFilesGb, refusedFileTypes } = rules
  const ending = name.toLowerCase().split('.').slice(1).at(-1)
  if (ending !== undefined && refusedFileTypes.split(' ').includes(ending))
    refuse('forbidden', msg`Files of type ${ending} are not allowed.`)
  if (size > largestFileMb * mb) refuse('too-large', msg`The file exceeds the limit of ${largestFileMb} MB.`)
  if (personFilesGb > 0 && sum(ownSql, personNo) + size > personFilesGb * gb)
    refuse(
      'too-many',
      msg`This file would exceed your file quota of ${personFilesGb} GB; delete files that you no longer need.`,
    )
  const all = () => sum('SELECT coalesce(sum(bytes), 0) FROM file_sum')
  if (facilityFilesGb > 0 && all() + size > facilityFilesGb * gb)
    refuse('too-many', msg`This file would exceed the facility's file quota of ${facilityFilesGb} GB.`)
}

/** What a file takes besides its content: a block, a row, and an inode, of which ext4 has one for every 16 KB. */
const overheadBytes = 16 * 1024
const ownRoomSql = `SELECT coalesce(sum(bytes + files * ${overheadBytes}), 0) FROM file_sum WHERE personNo = ?`

/**
 * `admitFile`, and the overhead of the files that the person has. The state machine checks only `admitFile`.
 * @throws HoldfastError when this person may not begin to upload such a file
 */
export function admitUpload(rules: FileRules, file: NewFile, sum: Sum): void {
  admitFile(rules, file, sum)
  const { personFilesGb } = rules
  if (personFilesGb > 0 && sum(ownRoomSql, file.personNo) + file.size > personFilesGb * gb)
    throw new HoldfastError(
      'too-many',
      msg`This file would exceed your file quota of ${personFilesGb} GB (each file counts ${overheadBytes / 1024} KB extra); delete files that you no longer need.`,
    )
}

/**
 * Uploads that are not finished take room too. With them a person may have twice their quota, so that one which broke off hinders no second try.
 * @throws HoldfastError `too-many`
 */
export function admitComing(
  { personFilesGb }: FileRules,
  { comingBytes, personNo }: { comingBytes: number; personNo: number },
  sum: Sum,
): void {
  if (personFilesGb > 0 && sum(ownSql, personNo) + comingBytes > 2 * personFilesGb * gb)
    throw new HoldfastError(
      'too-many',
      msg`Your files and unfinished uploads would exceed twice your file quota of ${personFilesGb} GB; finish or cancel an upload, or wait 1 day.`,
    )
}

/** Why a message with files of so many bytes cannot go to the channel whose keys these are. */
export function channelFault(
  { channelFilesGb }: FileRules,
  size: number,
  [from, to]: readonly [number, number],
  sum: Sum,
): NodeText | null {
  const used = () =>
    sum(
      'SELECT coalesce(sum(size), 0) FROM file WHERE id IN (SELECT fileId FROM file_use WHERE key >= ? AND key < ?)',
      from,
      to,
    )
  if (channelFilesGb === 0 || used() + size <= channelFilesGb * gb) return null
  return msg`These files would exceed the channel's file quota of ${channelFilesGb} GB.`
}

/** Messages of the channel from before this time lose their files. */
export function filesKeptFrom(
  directory: Pick<Directory, 'settings' | 'nodes'>,
  channel: Pick<ChannelRecord, 'fileRetentionDays'>,
): number {
  const { fileRetentionDays: longest } = facilitySettings(directory)
  const days = Math.min(
    longest ?? Number.POSITIVE_INFINITY,
    channel.fileRetentionDays ?? Number.POSITIVE_INFINITY,
  )
  return (certainTime(directory) ?? 0) - days * dayMs
}

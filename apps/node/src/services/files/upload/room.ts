import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { diskLevel, isShortOfFiles, localDiskSpace } from '../../../platform/disk.ts'

const keptForMessages = msg`the remaining space is reserved for messages`

/** @param reason why there is none */
export const noRoom = (reason = keptForMessages) =>
  new HoldfastError(
    'disk-full',
    msg`This node does not have enough disk space for the file: ${reason}. Delete unneeded files or ask an administrator for more space, then resume the upload.`,
  )

/**
 * Messages need the disk more than files do: files are not taken while it is low, or would become so.
 * @param path of the data folder
 * @param size bytes that are still to come
 * @param reason why there is no room for them
 * @throws HoldfastError `disk-full`
 */
export function demandRoom(path: string, size = 0, reason = keptForMessages): void {
  const space = localDiskSpace(path)
  const left = { ...space, freeBytes: space.freeBytes - size }
  if (diskLevel(left, 'ok') === 'ok') return
  throw noRoom(isShortOfFiles(left) ? msg`the remaining inodes are reserved for messages` : reason)
}

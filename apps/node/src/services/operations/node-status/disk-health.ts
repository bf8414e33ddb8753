/** Signs of a failing disk that Linux shows to an unprivileged process. SMART needs root and the raw device. */
import { access, constants, readdir, readFile, realpath, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import type { DiskHealth } from '@holdfast/api/contract/node-status'

type Counters = Pick<DiskHealth, 'device' | 'ioErrors' | 'fileSystemErrors'>

export async function readDiskHealth(path: string): Promise<Counters & Pick<DiskHealth, 'isReadOnly'>> {
  const isReadOnly = await access(path, constants.W_OK).then(
    () => false,
    (error: NodeJS.ErrnoException) => error.code === 'EROFS',
  )
  return { isReadOnly, ...(await readErrorCounters('/sys', (await stat(path)).dev)) }
}

/** @param dev a device number in the encoding of makedev(3) */
export async function readErrorCounters(sys: string, dev: number): Promise<Counters> {
  const major = (dev >>> 8) & 0xfff
  const minor = (dev & 0xff) | ((dev >>> 12) & 0xfff00)
  const folder = await realpath(join(sys, 'dev/block', `${major}:${minor}`)).catch(() => null)
  if (folder === null) return { device: null, ioErrors: null, fileSystemErrors: null }
  const device = basename(folder)
  return {
    device,
    ioErrors: await ioErrorsOf(folder),
    fileSystemErrors: await readCounter(join(sys, 'fs/ext4', device, 'errors_count')),
  }
}

/** The counter belongs to the physical disk: a partition's parent, or the disks under RAID, LVM and encryption. */
async function ioErrorsOf(folder: string): Promise<number | null> {
  const isPartition = (await readCounter(join(folder, 'partition'))) !== null
  const disk = isPartition ? dirname(folder) : folder
  const counts = [await readCounter(join(disk, 'device/ioerr_cnt'))]
  for (const name of await readdir(join(disk, 'slaves')).catch(() => []))
    counts.push(await realpath(join(disk, 'slaves', name)).then(ioErrorsOf, () => null))
  const known = counts.filter((count) => count !== null)
  return known.length === 0 ? null : known.reduce((sum, count) => sum + count)
}

/** Decimal, or hexadecimal with 0x. */
async function readCounter(file: string): Promise<number | null> {
  const text = (await readFile(file, 'utf8').catch(() => '')).trim()
  return /^(\d+|0x[\da-f]+)$/.test(text) ? Number(text) : null
}

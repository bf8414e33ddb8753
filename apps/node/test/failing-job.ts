import { mkdirSync, renameSync, rmdirSync, symlinkSync, unlinkSync } from 'node:fs'
import { join } from 'node:path'

/**
 * Makes the `disk-space` job of a running node fail with EISDIR, and returns the function that repairs it.
 * A link to a folder replaces the disk reserve in 1 rename, because the job recreates a missing reserve.
 */
export function breakDiskSpaceJob(dataDir: string): () => void {
  const reserve = join(dataDir, 'ballast')
  const folder = `${reserve}.folder`
  const link = `${reserve}.link`
  mkdirSync(folder)
  symlinkSync(folder, link)
  renameSync(link, reserve)
  return () => {
    unlinkSync(reserve)
    rmdirSync(folder)
  }
}

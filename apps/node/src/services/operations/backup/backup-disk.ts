import { statSync } from 'node:fs'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { NodeValues } from '../../../data/node-values.ts'

/** Row of node_setting: the folder of backups, once it was on another disk than the data. */
const key = 'backupDisk'

/**
 * Notices that the disk of the backups is not mounted. Its folder is there all the same, and what is written to it goes to the disk
 * of the data, with which it would be lost.
 */
export class BackupDisk {
  readonly #values: Pick<NodeValues, 'read' | 'note'>
  readonly #backups: string
  readonly #data: string
  readonly #diskOf: (path: string) => number

  constructor(
    values: Pick<NodeValues, 'read' | 'note'>,
    folders: { backups: string; data: string },
    diskOf: (path: string) => number = (path) => statSync(path).dev,
  ) {
    this.#values = values
    this.#backups = folders.backups
    this.#data = folders.data
    this.#diskOf = diskOf
  }

  /** After a backup was written. In one line; null: it is where it was to go. */
  get missing(): NodeText | null {
    const isKnown = this.#values.read(key)?.value === this.#backups
    if (this.#diskOf(this.#backups) === this.#diskOf(this.#data))
      return isKnown
        ? msg`The latest backup is on the same disk as the data, because the disk for ${this.#backups} is not mounted. Mount it and create a new backup. If the disk was permanently removed, set backupDir to another folder.`
        : null
    if (!isKnown) this.#values.note(key, this.#backups)
    return null
  }
}

/** The changes of a real run: commands, repeated while the log is unavailable, and attachments. */
import { setTimeout as sleep } from 'node:timers/promises'
import { HoldfastError, isTransient } from '@holdfast/api/contract/errors'
import { plainFileName } from '@holdfast/api/contract/file-name'
import { mediaTypeOf } from '@holdfast/api/contract/file-types'
import type { Proposer } from '../../../log/proposer.ts'
import { newId } from '../../../platform/random.ts'
import type { Actor } from '../../../state/commands.ts'
import type { ImportedFile } from '../../../state/imports/import-entries.ts'
import type { Files } from '../../files/files.ts'
import { inParts } from '../../files/upload/parts.ts'
import type { ImportWriter } from './import-run.ts'
import type { StagedAttachment, StagedExport } from './staged-export.ts'

/** Outlasts a leader election or a restart of the other nodes. */
const retries = 120
const retryMs = 1000

export type ImportFiles = Pick<Files, 'store' | 'keys' | 'reasonToHold' | 'copies'>

export interface WriterOptions {
  proposer: Pick<Proposer, 'propose'>
  actor: Actor
  files: ImportFiles
  staged: Pick<StagedExport, 'openAttachment'>
  signal: AbortSignal
  /** @throws HoldfastError `disk-full` */
  demandRoom: (bytes: number) => void
}

export function importWriter(options: WriterOptions): ImportWriter {
  const { proposer, actor, signal, demandRoom } = options
  return {
    async propose(name, payload) {
      for (let attempt = 0; ; attempt++) {
        signal.throwIfAborted()
        demandRoom(0)
        try {
          return await proposer.propose(name, actor, payload)
        } catch (error) {
          if (!(error instanceof HoldfastError && isTransient(error.code)) || attempt === retries) throw error
          await sleep(retryMs, undefined, { signal })
        }
      }
    },
    storeFile: (attachment) => storeFile(options, attachment),
    async replicate(files) {
      signal.throwIfAborted()
      await options.files.copies?.spread(files.map(({ id }) => id))
    },
  }
}

/** The file's row is written with its message. If that never happens, the clean-up of files removes the content. */
async function storeFile(options: WriterOptions, attachment: StagedAttachment): Promise<ImportedFile | null> {
  const { store, keys } = options.files
  const [id, size, name] = [newId('f'), attachment.bytes, plainFileName(attachment.name)]
  options.demandRoom(size)
  const recipients = await keys.orNew()
  if ((await store.ask('create', { id, recipients })) === 'full') throw diskFull()
  let file: ImportedFile | null = null
  try {
    if (!(await copyContent(options, attachment, id))) return null
    const digest = await store.ask('finish', { id, size, recipients })
    await keys.catchUp(id, recipients)
    const held = await options.files.reasonToHold(id, size)
    file = { id, size, digest, name, type: mediaTypeOf(name), ...(held !== null && { held }) }
    return file
  } finally {
    if (file === null) await store.ask('remove', { ids: [id] })
  }
}

/** @returns false if the archive's data is damaged */
async function copyContent(
  { files, staged, signal }: WriterOptions,
  { id: attachmentId, bytes: size }: StagedAttachment,
  id: string,
): Promise<boolean> {
  const source = await staged.openAttachment(attachmentId).catch(() => null)
  if (source === null) return false
  const parts = inParts(source, size + 1)
  try {
    for (let from = 0; ;) {
      signal.throwIfAborted()
      const part = await parts.next().catch(() => null)
      if (part === null || part.done) return part !== null && from === size
      if (from + part.value.length > size) return false
      const stored = await files.store.ask('append', { id, size, from, bytes: part.value })
      if ('refused' in stored) throw stored.refused === 'full' ? diskFull() : new Error('the upload was lost')
      from = stored.offset
    }
  } finally {
    await parts.return(undefined)
    source.destroy()
  }
}

const diskFull = () => new HoldfastError('disk-full', 'The disk of the node is full.')

/** Explains why a restore would lack attached files. Each problem is one sentence for the operator. */
import { existsSync } from 'node:fs'
import { filesFolder, filesOf } from '../../services/operations/backup/backup-files.ts'
import type { About } from '../../services/operations/backup/format.ts'
import type { BackupHead } from '../../services/operations/backup/read-backup.ts'
import type { LostFiles } from '../../services/operations/backup/restore-files.ts'
import { excludesFiles } from '../../services/operations/backup/test-result.ts'
import { contentSize } from '../../trust/age-format.ts'
import { count } from '../output.ts'

type Made = Pick<About, 'files' | 'filesOmitted'>

/** After a restore or trial restore. @param made the signed manifest */
export function fileProblems(
  path: string,
  head: BackupHead,
  made: Made,
  lost: readonly LostFiles[],
): string[] {
  if (excludesFiles(made)) return []
  return lost.map(({ cause, count: total, files }) => {
    const named = files.map(({ id, name }) => `${name} (${id})`).join(', ')
    const list = total > files.length ? `${named} and ${total - files.length} more` : named
    if (cause === 'damaged') return `${count(total, 'file')} damaged: ${list}.`
    if (cause === 'missing')
      return [`${count(total, 'file')} missing: ${list}.`, ...whyMissing(path, head, made)].join(' ')
    return `${count(total, 'file')} encrypted for other keys: ${list}. They were rewritten when both the file key and the backup key were replaced. Use a later backup, or a copy made before the keys were replaced.`
  })
}

/** Without the recovery key, only the number and the total size of the files can be compared with the header. */
export async function outerFileProblems(path: string, head: BackupHead): Promise<string[]> {
  const { about } = head
  const problems = whyMissing(path, head, about)
  const locations = about.files == null ? null : await filesOf(path, head)
  if (about.files == null || locations === null) return problems
  const bytes = [...locations.values()].reduce((sum, place) => sum + contentSize(place.bytes), 0)
  if (locations.size < about.files.count)
    problems.push(`${about.files.count - locations.size} of ${count(about.files.count, 'file')} missing.`)
  else if (locations.size === about.files.count && bytes !== about.files.bytes)
    problems.push('At least 1 file is damaged: the total size differs from the header.')
  return problems
}

function whyMissing(path: string, { filesIndex }: BackupHead, { files, filesOmitted }: Made): string[] {
  if (filesOmitted !== undefined) return ['The backup disk had no space for the attached files.']
  if (files == null) return []
  const reasons: string[] = []
  if (files.count > 0 && filesIndex === null && !existsSync(filesFolder(path)))
    reasons.push(
      `The folder ${filesFolder(path)} is missing: the backup was copied or downloaded without its ${count(files.count, 'file')}.`,
    )
  if (files.missing > 0)
    reasons.push(`The node lacked ${count(files.missing, 'file')} when it created the backup.`)
  return reasons
}

'use client'
import type { FileView } from '@holdfast/api/contract/files'
import { paths } from '../../../lib/paths.ts'
import { MessageFiles } from '../../files/attachments/message-files.tsx'
import css from './alarms.module.css'

/** By a link in the document, so that `interceptFileLinks` sees the click. */
function openFile(id: string): void {
  const link = Object.assign(document.createElement('a'), {
    href: paths.file(id),
    target: '_blank',
    rel: 'noopener',
  })
  document.body.append(link)
  link.click()
  link.remove()
}

/** An alarm's photos, voice notes and other files. A file opens in a new tab, because the banner would cover the viewer. */
export function AlarmFiles({ files }: { files: readonly FileView[] }) {
  return (
    <div className={css.files}>
      <MessageFiles files={files} tabIndex={0} onOpen={({ id }) => openFile(id)} />
    </div>
  )
}

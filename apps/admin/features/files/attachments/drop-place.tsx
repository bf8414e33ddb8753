'use client'
import { Trans } from '@lingui/react/macro'
import css from './files.module.css'
import { useCheckedFiles } from './use-checked-files.tsx'
import { useIncomingFiles } from './use-incoming-files.ts'

interface DropPlaceProps {
  /** Name of the channel that gets the files. */
  title: string
  isThread: boolean
  /** Null: nothing can be attached now. */
  onFiles: ((files: File[]) => void) | null
}

/** Takes files that are dropped or pasted, and says so while they are held over the page. */
export function DropPlace({ title, isThread, onFiles }: DropPlaceProps) {
  const attach = useCheckedFiles(onFiles)
  const isOver = useIncomingFiles(onFiles && attach, isThread)
  return isOver ? (
    <div className={css.drop}>
      <Trans>Drop files to send them to {title}</Trans>
    </div>
  ) : null
}

'use client'
import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import { fileNames } from '@holdfast/api/contract/file-name'
import { lazy, Suspense } from 'react'

/** The console's pages load the file components only for an alarm that has files. Without a connection, the names remain. */
const AlarmFiles = lazy(() =>
  import('./alarm-files.tsx').then(
    (module) => ({ default: module.AlarmFiles }),
    () => ({ default: Names }),
  ),
)

const Names = ({ files }: { files: readonly NonNullable<AlarmView['files']>[number][] }) => (
  <p dir="auto">📎 {fileNames(files)}</p>
)

export function Attachments({ alarm: { files } }: { alarm: AlarmView }) {
  if (files === undefined) return null
  return (
    <Suspense fallback={<Names files={files} />}>
      <AlarmFiles files={files} />
    </Suspense>
  )
}

'use client'

import type { HeldDecision, HeldFile } from '@holdfast/api/contract/stored-files'
import { plural, t } from '@lingui/core/macro'
import { Card, CardBody, CardHeader, CardTitle } from '@patternfly/react-core'
import { useState } from 'react'
import type { BulkAction } from '../../../components/bulk/bulk.ts'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { Ellipsis } from '../../../components/ellipsis.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { type Column, DataTable } from '../../../components/tables/data-table.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'

const columns: Column<HeldFile>[] = [
  {
    key: 'name',
    title: t`File`,
    cell: (row) => <Ellipsis text={row.name} />,
    modifier: 'truncate',
    width: 30,
  },
  {
    key: 'held',
    title: t`Reason`,
    cell: (row) => <Ellipsis text={row.held} />,
    modifier: 'truncate',
    width: 30,
  },
  {
    key: 'person',
    title: t`Sent by`,
    cell: (row) => <Ellipsis text={row.personName} />,
    modifier: 'truncate',
    width: 20,
  },
  { key: 'at', title: t`Uploaded`, cell: (row) => <RelativeTime at={row.at} />, modifier: 'nowrap' },
]

interface Question {
  title: (name: string) => string
  confirm: string
  text: string
}

const questions: Record<HeldDecision['decision'], Question> = {
  release: {
    title: (name) => t`Release “${name}”?`,
    confirm: t`Release`,
    text: t`Everyone who can read a message with this file will be able to open it. If it is malware, it can harm their computers.`,
  },
  delete: {
    title: (name) => t`Delete “${name}”?`,
    confirm: t`Delete`,
    text: t`The file is permanently deleted from every node. Its messages remain and show that they had a file.`,
  },
}

const refresh = () => queryClient.invalidateQueries(trpc.storedFiles.pathFilter())

/** Releasing has no bulk action, because each file needs its own review. */
const deleteAll: BulkAction<HeldFile> = {
  key: 'delete',
  title: t`Delete`,
  question: (count) => plural(count, { one: 'Delete # file?', other: 'Delete # files?' }),
  body: <p>{t`The files are permanently deleted from every node. Their messages remain.`}</p>,
  isDanger: true,
  run: ({ id }) => api.storedFiles.decide.mutate({ id, decision: 'delete' }),
}

interface HeldFilesProps {
  files: HeldFile[]
  onOpen: (file: HeldFile) => void
}

/** Files that may hold malware and wait for a decision, above everything else. */
export function HeldFiles({ files, onOpen }: HeldFilesProps) {
  const [asked, setAsked] = useState<{ file: HeldFile; decision: HeldDecision['decision'] } | null>(null)
  const [hadFiles, setHadFiles] = useState(false)
  if (files.length > 0 && !hadFiles) setHadFiles(true)
  // The card stays after its last file is gone, so that the results of a bulk action remain open.
  if (!hadFiles) return null
  const question = asked && questions[asked.decision]
  return (
    <Card isCompact>
      <CardHeader>
        <CardTitle component="h2">
          {plural({ count: files.length }, { one: '# quarantined file', other: '# quarantined files' })}
        </CardTitle>
      </CardHeader>
      <CardBody>
        <DataTable
          label={t`Quarantined files`}
          columns={columns}
          rows={files}
          rowKey={(row) => row.id}
          onOpen={onOpen}
          bulk={{ actions: [deleteAll], nameOf: (row) => row.name, onDone: refresh }}
          actions={(file) => [
            { title: t`Release…`, onClick: () => setAsked({ file, decision: 'release' }) },
            { title: t`Delete…`, isDanger: true, onClick: () => setAsked({ file, decision: 'delete' }) },
          ]}
          empty={{ title: t`No quarantined files`, body: t`Files that may contain malware are listed here.` }}
        />
      </CardBody>
      {asked !== null && question && (
        <ConfirmDialog
          isDanger
          title={question.title(asked.file.name)}
          confirm={question.confirm}
          run={async () => {
            await api.storedFiles.decide.mutate({ id: asked.file.id, decision: asked.decision })
            await refresh()
          }}
          onClose={() => setAsked(null)}
        >
          {question.text}
        </ConfirmDialog>
      )}
    </Card>
  )
}

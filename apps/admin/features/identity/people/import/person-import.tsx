'use client'

import { checkPeople, importPeople } from '@holdfast/api/client/import-people'
import {
  type PeopleFile,
  passwordSheet,
  type ReadOptions,
  readPeopleFile,
} from '@holdfast/api/client/people-file'
import { checkFileSize, openPeopleSource, type PeopleSource } from '@holdfast/api/client/people-import/source'
import { UnreadableFileError } from '@holdfast/api/client/people-import/table'
import { limits } from '@holdfast/api/contract/limits'
import { roles } from '@holdfast/api/contract/policy'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Content, FileUpload, FormGroup, Progress } from '@patternfly/react-core'
import { DownloadIcon } from '@patternfly/react-icons/dist/esm/icons/download-icon'
import { useMutation } from '@tanstack/react-query'
import { useEffect, useId, useMemo, useState } from 'react'
import { ActionDialog } from '../../../../components/dialogs/action-dialog.tsx'
import { useSettled } from '../../../../components/hooks/use-settled.ts'
import { api } from '../../../../lib/api.ts'
import { downloadText } from '../../../../lib/download.ts'
import { failureOf } from '../../../../lib/errors.ts'
import { formatBytes } from '../../../../lib/format.ts'
import { translateText } from '../../../../lib/text/translate-text.ts'
import { ImportMapping } from './import-mapping.tsx'
import { csvType, ImportOutcome, type Outcome } from './import-outcome.tsx'
import { type Check, ImportPreview, ImportSummary } from './import-preview.tsx'

const template = [
  'name,displayName,role,password',
  'ana.keller,Ana Keller,member,',
  'ben,"Ben Osei, shift leader",helpdesk,',
  '',
].join('\r\n')

const isUnanswered = (error: unknown): boolean => failureOf(error).code === 'unreachable'

/** A chosen file; it has neither `source` nor `fault` while it is being read. */
interface Upload {
  file: File
  source?: PeopleSource
  fault?: string
}

/** Many people at once from a spreadsheet, after a preview of the result. */
export function PersonImport({ onClose }: { onClose: () => void }) {
  const id = useId()
  const [upload, setUpload] = useState<Upload | null>(null)
  const [pasted, setPasted] = useState('')
  const [options, setOptions] = useState<ReadOptions>({})
  const [done, setDone] = useState(0)
  const source = upload === null ? pasted || undefined : upload.source
  const file = useMemo(
    () => (source === undefined ? null : readPeopleFile(source, options)),
    [source, options],
  )
  const check = useCheck(file)
  const run = useMutation({
    // The result has passwords.
    gcTime: 0,
    mutationFn: async ({ people, refused: invalid, skipped }: PeopleFile): Promise<Outcome> => {
      setDone(0)
      // Checked again, because the preview may be old or may have failed. A refused person may have an account with another password.
      const { added: accepted, refused: rejected } = await checkPeople(api, people)
      const hasMade = accepted.some(({ isMade }) => isMade)
      // First: a password that only this page knows would be lost with it.
      if (hasMade) downloadText('holdfast-passwords.csv', passwordSheet(accepted), csvType)
      const { added, refused } = await importPeople(api, accepted, setDone, isUnanswered)
      return {
        added,
        refused: [...invalid, ...rejected, ...refused].toSorted((a, b) => a.line - b.line),
        skipped,
        isSheetWrong: hasMade && refused.length > 0,
      }
    },
  })
  const replace = (next: Upload | null) => {
    setUpload(next)
    setPasted('')
    setOptions({})
    run.reset()
  }
  const choose = async (chosen: File) => {
    replace({ file: chosen })
    const opened = await open(chosen)
    setUpload((current) => (current?.file === chosen ? opened : current))
  }

  if (run.data !== undefined) return <ImportOutcome {...run.data} onClose={onClose} />
  const total = (check?.result?.added ?? file?.people ?? []).length
  const isReady = file !== null && check !== null && total > 0
  return (
    <ActionDialog
      title={t`Import people`}
      confirm={t`Import`}
      variant="medium"
      isReady={isReady}
      isPending={run.isPending}
      error={run.error}
      onSubmit={(event) => {
        event.preventDefault()
        if (isReady && !run.isPending) run.mutate(file)
      }}
      onClose={onClose}
    >
      {upload === null && <Introduction />}
      <FormGroup label={t`File`} fieldId={id}>
        <FileUpload
          id={id}
          type={upload === null ? 'text' : undefined}
          value={pasted}
          filename={upload?.file.name ?? ''}
          filenamePlaceholder={t`Choose a file, drop it here, or paste below`}
          browseButtonText={t`Choose…`}
          aria-label="CSV"
          allowEditingUploadedText
          hideDefaultPreview={upload !== null}
          isDisabled={run.isPending}
          onFileInputChange={(_event, chosen) => void choose(chosen)}
          onTextChange={(_event, text) => {
            setPasted(text)
            setOptions({})
          }}
          onClearClick={() => replace(null)}
        />
      </FormGroup>
      {upload?.fault !== undefined && (
        <Alert variant="danger" isInline title={t`This file cannot be imported`} role="alert">
          {upload.fault}
        </Alert>
      )}
      {file !== null && run.isPending && (
        <Progress
          aria-label={t`Import`}
          title={t`Importing`}
          value={(100 * done) / total}
          label={t`${done} of ${{ total }}`}
        />
      )}
      {file !== null && source !== undefined && !run.isPending && (
        <>
          <ImportSummary file={file} source={source} check={check} />
          <ImportMapping file={file} source={source} options={options} onChange={setOptions} />
          {!file.isRejected && <ImportPreview file={file} check={check} />}
        </>
      )}
    </ActionDialog>
  )
}

function Introduction() {
  return (
    <div>
      <Content component="p">
        {t`Choose an Excel workbook (.xlsx) or CSV file of up to ${{ size: formatBytes(limits.importFileBytes) }}, with a login name and optionally a display name, role (${{ roles: roles.join(', ') }}) and password. You see a preview before anyone is added.`}
      </Content>
      <Button
        variant="link"
        isInline
        icon={<DownloadIcon />}
        onClick={() => downloadText('holdfast-people.csv', template, csvType)}
      >
        <Trans>Download a template</Trans>
      </Button>
    </div>
  )
}

async function open(file: File): Promise<Upload> {
  try {
    checkFileSize(file.size)
    return { file, source: await openPeopleSource(new Uint8Array(await file.arrayBuffer())) }
  } catch (error) {
    const isKnown = error instanceof UnreadableFileError
    return {
      file,
      fault: isKnown
        ? translateText(error.message)
        : t`The file could not be read. Clear it and choose it again.`,
    }
  }
}

/** The node's dry run of `file`; null while it is pending. */
function useCheck(file: PeopleFile | null): Check | null {
  const settled = useSettled(file)
  const [last, setLast] = useState<(Check & { file: PeopleFile }) | null>(null)
  useEffect(() => {
    if (settled === null) return
    const outdated = new AbortController()
    const keep = (check: Check) => outdated.signal.aborted || setLast({ ...check, file: settled })
    checkPeople(api, settled.people, outdated.signal).then(
      (result) => keep({ result }),
      (error: unknown) => keep({ error }),
    )
    return () => outdated.abort()
  }, [settled])
  return last?.file === file ? last : null
}
